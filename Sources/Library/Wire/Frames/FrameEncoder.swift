import Raft
import RaftReplica

/// Writes frames into a buffer that the caller provides, after querying the required size.
///
/// ```swift
/// buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: FrameEncoder.size(of: envelope)) {
///   FrameEncoder.write(envelope, group: group, to: $0)
/// }
/// ```
///
/// Encoding messages and client requests and replies does not allocate, and payloads are copied once, directly into the
/// send buffer. A buffer that is too small causes a trap.
package enum FrameEncoder {
  /// The size in bytes of a message's frame, including the header.
  package static func size(of envelope: Envelope) -> Int { FrameHeader.size + envelope.encodedSize }

  /// The same for a client's request.
  @inline(__always)
  package static func size(of request: ReplicaRequest<some WireState>) -> Int { FrameHeader.size + request.wireSize }

  /// The same for a reply to a client.
  @inline(__always)
  package static func size(of reply: ReplicaReply<some WireState>) -> Int { FrameHeader.size + reply.wireSize }

  /// Writes the frame that carries a message, and returns its size.
  @discardableResult
  package static func write(_ envelope: Envelope, group: GroupID, to buffer: UnsafeMutableRawBufferPointer) -> Int {
    var writer = WireWriter(buffer)
    let fieldsSize = envelope.message.fieldsSize
    let entries = envelope.message.entries
    let entriesSize = entries.map(EntriesSection.size(of:)) ?? 0
    writeHead(of: envelope, fieldsSize: fieldsSize + entriesSize, group: group, to: &writer)
    if let entries { EntriesSection.write(entries, size: entriesSize, to: &writer) }
    return writer.offset
  }

  /// Writes the part of a message's frame that precedes the entries section.
  @inline(__always)
  static func writeHead(of envelope: Envelope, fieldsSize: Int, group: GroupID, to writer: inout WireWriter) {
    writeHeader(envelope.message.kind, bodySize: Envelope.headSize + fieldsSize, group: group, to: &writer)
    envelope.writeFields(to: &writer)
  }

  @inline(__always)
  private static func writeHeader(_ kind: FrameKind, bodySize: Int, group: GroupID, to writer: inout WireWriter) {
    FrameHeader(bodySize: bodySize, kind: kind, group: group).write(to: &writer)
  }

  /// The size in bytes of any frame, including the header.
  package static func size(of frame: WireFrame<some WireState>) -> Int { FrameHeader.size + bodySize(of: frame) }

  /// Writes a frame of any kind, and returns its size.
  @discardableResult
  package static func write(
    _ frame: WireFrame<some WireState>, group: GroupID, to buffer: UnsafeMutableRawBufferPointer
  ) -> Int {
    if case .message(let envelope) = frame { return write(envelope, group: group, to: buffer) }
    // The header is written once the body's length is known: some bodies must be encoded to be measured.
    var writer = WireWriter(UnsafeMutableRawBufferPointer(rebasing: buffer[FrameHeader.size...]))
    switch frame {
    case .hello(let body): body.write(to: &writer)
    case .helloReply(let body): body.write(to: &writer)
    case .ping(let body): body.write(to: &writer)
    case .pong(let body): body.write(to: &writer)
    case .rest(let body): body.write(to: &writer)
    case .message: break
    case .clientRequest(let body): body.write(to: &writer)
    case .shardRequest(let body): body.write(to: &writer)
    case .clientReply(let body): body.write(to: &writer)
    case .adminRequest(let body): body.write(to: &writer)
    case .adminReply(let body): body.write(to: &writer)
    }
    var header = WireWriter(buffer)
    writeHeader(frame.kind, bodySize: writer.offset, group: group, to: &header)
    return FrameHeader.size + writer.offset
  }

  private static func bodySize(of frame: WireFrame<some WireState>) -> Int {
    switch frame {
    case .hello(let body): body.encodedSize
    case .helloReply(let body): body.encodedSize
    case .ping: Ping.encodedSize
    case .pong: Pong.encodedSize
    case .rest: QuiescenceNotice.encodedSize
    case .message(let envelope): envelope.encodedSize
    case .clientRequest(let body): body.wireSize
    case .shardRequest(let body): body.wireSize
    case .clientReply(let body): body.wireSize
    case .adminRequest(let body): body.encodedSize
    case .adminReply(let body): body.encodedSize
    }
  }
}

extension WireFrame {
  package var kind: FrameKind {
    switch self {
    case .hello: .hello
    case .helloReply: .helloReply
    case .ping: .ping
    case .pong: .pong
    case .rest: .rest
    case .message(let envelope): envelope.message.kind
    case .clientRequest: .clientRequest
    case .shardRequest: .shardRequest
    case .clientReply: .clientReply
    case .adminRequest: .adminRequest
    case .adminReply: .adminReply
    }
  }
}

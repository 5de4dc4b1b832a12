import Raft
import RaftReplica

/// Turns frames into values, and believes no byte of them.
///
/// Whatever the bytes are, it returns or throws, and takes no more memory than ``FrameLimits`` say. What it lets pass is
/// a message of the right form; whether its numbers make sense is for the node to judge, which drops a message that does
/// not. Bytes after the fields that this version knows are fields of a later one: they are skipped.
package struct FrameDecoder: Sendable {
  /// What is taken at most.
  package let limits: FrameLimits

  /// Makes a decoder that takes what the limits allow.
  package init(limits: FrameLimits = FrameLimits()) { self.limits = limits }

  /// Decodes a message of the protocol; nil for a frame of another kind.
  ///
  /// Each payload is copied once, so that nothing decoded holds on to the memory that the frame lies in.
  package func envelope(_ frame: RawFrame) throws(WireError) -> Envelope? {
    var reader = WireReader(frame.body, limits: limits)
    return try envelope(frame.header.kind, from: &reader)
  }

  @inline(__always)
  private func envelope(_ kind: FrameKind, from reader: inout WireReader) throws(WireError) -> Envelope? {
    guard kind.isMessage else { return nil }
    try reader.need(Envelope.headSize, .fields)
    let head = EnvelopeHead(from: &reader)
    guard let message = try Message(kind, from: &reader) else { return nil }
    return head.envelope(message)
  }

  /// Decodes a frame that is neither from nor for a client.
  package func controlFrame(_ frame: RawFrame) throws(WireError) -> ControlFrame { try self.frame(frame, of: MachineState.self) }

  /// Decodes a frame of any kind.
  package func frame<State: WireState>(_ frame: RawFrame, of state: State.Type) throws(WireError) -> WireFrame<State> {
    var reader = WireReader(frame.body, limits: limits)
    switch frame.header.kind {
    case .hello: return .hello(try Hello(from: &reader))
    case .helloReply: return .helloReply(try HelloReply(from: &reader))
    case .ping: return .ping(try Ping(from: &reader))
    case .pong: return .pong(try Pong(from: &reader))
    case .rest: return .rest(try Rest(from: &reader))
    case .clientRequest: return .clientRequest(try ReplicaRequest(from: &reader))
    case .shardRequest: return .shardRequest(try State.ShardInput(from: &reader))
    case .clientReply: return .clientReply(try ReplicaReply(from: &reader))
    case .adminRequest: return .adminRequest(try AdminRequest(from: &reader))
    case .adminReply: return .adminReply(try AdminReply(from: &reader))
    default:
      guard let envelope = try envelope(frame.header.kind, from: &reader) else {
        throw WireError(offset: 4, problem: .unknownValue(.kind, found: UInt64(frame.header.kind.rawValue)))
      }
      return .message(envelope)
    }
  }
}

import Raft
import RaftKeyValue
import RaftTraces
import RaftWire

/// Decodes eraft's frames from a capture: packets in, rows of `wire.csv` out.
///
/// It keeps only frames in flight and segments that wait behind holes, both bounded, rather than the whole capture.
struct MessageReader {
  private let timeline: SwitchTimeline
  private var conversations: [Key: TCPStream] = [:]
  private var roles = SenderRoles()
  private var queue = WireRowQueue()
  private var lines: [TallyKey: (frames: Int, bytes: Int)] = [:]
  private var streams = MessageTally.Streams()
  /// The protocol version of a handshake, if it is not this program's. Other frames would then be misread.
  private(set) var otherVersion: UInt16?

  /// A direction of a connection.
  private struct Key: Hashable {
    var source: UInt32
    var target: UInt32
    var ports: UInt32

    init(_ headers: PacketHeaders, _ tcp: TCPHeader) {
      source = headers.source
      target = headers.target
      ports = UInt32(tcp.sourcePort) << 16 | UInt32(tcp.targetPort)
    }

    /// The other direction.
    var reversed: Key {
      var key = self
      (key.source, key.target, key.ports) = (target, source, ports << 16 | ports >> 16)
      return key
    }
  }

  private struct TallyKey: Hashable {
    var role: String
    var message: String
  }

  /// Creates a reader; the timeline maps addresses to hosts.
  init(_ timeline: SwitchTimeline) { self.timeline = timeline }

  /// Adds the next packet of the capture.
  mutating func add(_ packet: CapturedPacket, _ headers: PacketHeaders) {
    guard let tcp = headers.tcp, HostAddress.number(of: headers.source) != nil,
      HostAddress.number(of: headers.target) != nil
    else { return }
    let key = Key(headers, tcp)
    switch headers.direction {
    case .entry: send(packet, headers, tcp, key)
    case .exit:
      let time = timeline.instant(of: packet.time)
      conversations[key]?.arrive(tcp.sequence, length: tcp.payloadLength) { queue.recordArrival($0, arrived: time) }
    }
  }

  private mutating func send(_ packet: CapturedPacket, _ headers: PacketHeaders, _ tcp: TCPHeader, _ key: Key) {
    if tcp.isFirst {
      // A retransmitted handshake does not start a new connection.
      guard conversations[key]?.assembly.end != Int64(tcp.sequence &+ 1) else { return }
      end(key)
      conversations[key] = TCPStream(beginning: tcp.sequence)
    }
    if tcp.hasAcknowledgement, let other = conversations[key.reversed] {
      other.acknowledge(tcp.acknowledgement) { queue.recordArrival($0, arrived: nil) }
      read(other, from: headers.target, to: headers.source) { assembly, take in
        assembly.acknowledge(tcp.acknowledgement, take)
      }
    }
    if tcp.payloadLength > 0 {
      let conversation = conversations[key] ?? TCPStream(beginning: nil)
      conversations[key] = conversation
      let kept = UnsafeRawBufferPointer(rebasing: packet.bytes[min(headers.headersSize, packet.bytes.count)...])
      let payload = UnsafeRawBufferPointer(rebasing: kept.prefix(tcp.payloadLength))
      read(conversation, from: headers.source, to: headers.target) { assembly, take in
        assembly.add(tcp.sequence, payload, length: tcp.payloadLength, at: packet.time, take)
      }
    }
    if tcp.isReset {
      end(key)
      end(key.reversed)
    }
  }

  /// Applies `change` to the stream's reassembly, and decodes the frames in the bytes that it releases.
  private mutating func read(
    _ conversation: TCPStream, from source: UInt32, to target: UInt32,
    _ change: (inout StreamAssembly, (StreamAssembly.Piece) -> Void) -> Void
  ) {
    var found: [(header: FrameHeader, frame: Frame?, end: Int64, time: Int64)] = []
    change(&conversation.assembly) { piece in
      switch piece {
      case .hole(let count): conversation.frames.skip(count)
      case .bytes(let bytes):
        conversation.frames.add(bytes.content) { header, frame, behind in
          found.append((header, frame, bytes.end - Int64(behind), bytes.time))
        }
      }
    }
    otherVersion = otherVersion ?? conversation.frames.otherVersion
    for one in found {
      let (from, to) = (timeline.name(of: source, at: one.time), timeline.name(of: target, at: one.time))
      let row = queue.append(
        describeFrame(one.header, one.frame, from: from, to: to, at: timeline.instant(of: one.time)))
      if !conversation.expect(end: one.end, row: row) { queue.recordArrival(row, arrived: nil) }
    }
  }

  private mutating func describeFrame(
    _ header: FrameHeader, _ frame: Frame?, from: String, to: String, at time: Instant
  ) -> WireRow {
    if let frame { roles.learn(frame, group: header.group, from: from) } else { streams.undecodable += 1 }
    let summary = FrameSummary(frame)
    let size = FrameHeader.size + header.bodySize
    let message = header.kind.word
    let line = TallyKey(role: roles.role(of: from, group: header.group), message: message)
    lines[line, default: (0, 0)].frames += 1
    lines[line, default: (0, 0)].bytes += size
    return WireRow(
      sent: time, arrived: nil, from: from, to: to, group: header.kind.concernsConnection ? nil : "\(header.group)",
      message: message, term: summary.term, round: summary.round, first: summary.first, last: summary.last,
      commit: summary.commit, bytes: size)
  }

  /// Ends a direction of a connection: what has not arrived never will.
  private mutating func end(_ key: Key) {
    guard let conversation = conversations.removeValue(forKey: key) else { return }
    conversation.abandon { queue.recordArrival($0, arrived: nil) }
    streams.count(conversation.frames)
  }

  /// The next row; nil when it waits for a frame to arrive.
  mutating func next(atEnd: Bool = false) -> WireRow? { queue.next(atEnd: atEnd) }

  /// Ends the capture and returns its tally. Drain the remaining rows with ``next(atEnd:)`` first.
  mutating func finish() -> MessageTally {
    for key in Array(conversations.keys) { end(key) }
    var tally = MessageTally()
    tally.streams = streams
    tally.unarrived = queue.unarrived
    tally.lines = lines.map {
      MessageTally.Line(role: $0.key.role, message: $0.key.message, frames: $0.value.frames, bytes: $0.value.bytes)
    }.sorted { ($0.role, $1.bytes, $0.message) < ($1.role, $0.bytes, $1.message) }
    return tally
  }
}

extension MessageTally.Streams {
  /// Adds a stream's outcome to the counts.
  fileprivate mutating func count(_ frames: borrowing FrameStream) {
    if frames.wasRead {
      read += 1
      recoveries += frames.recoveries
      skippedBytes += Int(clamping: frames.skippedBytes)
    } else if frames.condition == .encrypted {
      encrypted += 1
    } else if frames.condition != .beginning {
      unreadable += 1
    }
  }
}

extension FrameKind {
  /// Whether the frame belongs to the connection itself rather than to a group.
  fileprivate var concernsConnection: Bool {
    switch self {
    case .hello, .helloReply, .ping, .pong: true
    default: false
    }
  }
}

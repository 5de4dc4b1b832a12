import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica
@testable import RaftWire

@Suite("Frame round trips") struct RoundTripTests {
  @Test("Frames with random contents round-trip", arguments: FrameKind.allCases)
  func roundTrip(kind: FrameKind) throws {
    var frames = RandomFrames(seed: UInt64(kind.rawValue))
    for _ in 0..<300 {
      let frame = frames.frame(kind)
      #expect(frame.kind == kind)
      let bytes = FrameEncoder.bytes(of: frame, group: GroupID(0x0102))
      #expect(bytes.count == FrameEncoder.size(of: frame))
      #expect(Array(bytes[4..<8]) == [kind.rawValue, 1, 0x02, 0x01])
      #expect(try decode(bytes) == frame)
    }
  }

  @Test("The sizes that the simulator charges are those of the bytes", arguments: FrameKind.allCases)
  func chargedSize(kind: FrameKind) {
    var frames = RandomFrames(seed: UInt64(kind.rawValue))
    for _ in 0..<300 {
      let frame = frames.frame(kind)
      let charged =
        switch frame {
        case .message(let envelope): FrameEncoder.size(of: envelope)
        case .clientRequest(let request): FrameEncoder.size(ofRequest: request)
        case .clientReply(let reply): FrameEncoder.size(ofReply: RoutedReply(to: ClientAddress(0), reply: reply))
        default: FrameEncoder.size(of: frame)
        }
      let written = [UInt8](unsafeUninitializedCapacity: 2 * charged + 4_096) { buffer, count in
        count = FrameEncoder.write(frame, group: .first, to: UnsafeMutableRawBufferPointer(buffer))
      }
      #expect(charged == written.count)
    }
  }

  @Test("A message is written the same way with and without a frame around it")
  func envelopes() throws {
    var frames = RandomFrames(seed: 1)
    for kind in FrameKind.allCases where kind.isMessage {
      guard case .message(let envelope) = frames.frame(kind) else { continue }
      var bytes = [UInt8](repeating: 0, count: FrameEncoder.size(of: envelope))
      let size = bytes.withUnsafeMutableBytes { FrameEncoder.write(envelope, group: GroupID(5), to: $0) }
      #expect(size == bytes.count)
      #expect(bytes == FrameEncoder.bytes(of: .message(envelope), group: GroupID(5)))
    }
  }

  @Test("Entries that several messages share are written as if each had its own")
  func batches() throws {
    var frames = RandomFrames(seed: 2)
    var encoder = BatchEncoder()
    for _ in 0..<200 {
      let batches = [frames.entries(), frames.entries()]
      for _ in 0..<6 {
        let entries = batches[frames.below(10) / 9]
        let append = AppendEntries(
          term: frames.term(), round: frames.round(), previous: frames.position(), commit: frames.index(),
          entries: entries)
        let messages: [Message] = [
          .appendEntries(append), .heartbeat(Heartbeat(term: .zero, round: .zero, commit: .zero)),
          .relayAppend(
            RelayAppend(
              append: append, incarnation: Incarnation(3), assignment: 4,
              targets: [RelayTarget(node: NodeID(1), next: LogIndex(2))])),
          .feedEntries(
            FeedEntries(
              stream: FeedStream(1), term: Term(2), previous: .zero, entries: entries, leader: nil)),
        ]
        let envelope = frames.envelope(messages[frames.below(4)])
        var bytes = [UInt8](repeating: 0, count: encoder.size(of: envelope))
        let size = bytes.withUnsafeMutableBytes { encoder.write(envelope, group: GroupID(5), to: $0) }
        #expect(size == bytes.count)
        #expect(bytes == FrameEncoder.bytes(of: .message(envelope), group: GroupID(5)))
        if frames.below(20) == 0 { encoder.forget() }
      }
    }
  }
}

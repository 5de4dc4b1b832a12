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

  @Test("Fields of a later version are skipped", arguments: FrameKind.allCases)
  func laterFields(kind: FrameKind) throws {
    var frames = RandomFrames(seed: UInt64(kind.rawValue))
    for _ in 0..<50 {
      var frame = frames.frame(kind)
      if case .message(var envelope) = frame {
        envelope.message = withOptionalFields(envelope.message, flags: 1 + frames.below(3))
        frame = .message(envelope)
      }
      if case .adminRequest(let request) = frame, case .change(let change, nil) = request.order {
        frame = .adminRequest(AdminRequest(id: request.id, order: .change(change, expecting: frames.configuration())))
      }
      if case .adminReply(let reply) = frame, case .status(var status) = reply.answer {
        status.priority = status.priority ?? 1
        for place in status.members.indices {
          status.members[place].silence = place == 1 ? nil : .milliseconds(Int64(place))
        }
        frame = .adminReply(AdminReply(id: reply.id, answer: .status(status)))
      }
      // What follows `busy` is a known field, the retry hint.
      if case .clientReply(let reply) = frame, reply.outcome == .busy { continue }
      let later: [UInt8] = [9, 8, 7, 6, 5].dropLast(frames.below(5)) + [1]
      let bytes = (FrameEncoder.bytes(of: frame, group: .first) + later).resized
      #expect(try decode(bytes) == frame)
    }
  }

  /// Sets a message's optional fields, since trailing bytes would otherwise be decoded as those fields.
  private func withOptionalFields(_ message: Message, flags: Int) -> Message {
    switch message {
    case .heartbeatResponse(var response):
      (response.isStorageSlow, response.isLeaving) = (flags != 2, flags != 1)
      if flags != 1 {
        (response.storageDelay, response.received, response.isEjected) = (.seconds(1), LogIndex(7), true)
      }
      return .heartbeatResponse(response)
    case .installSnapshot(var chunk):
      chunk.delegate = NodeID(UInt32(flags))
      return .installSnapshot(chunk)
    case .snapshotReceived(var response):
      response.isDelegated = true
      return .snapshotReceived(response)
    case .feedRequest(var request):
      request.conditions = FeedConditions(mostFeeds: 1, depth: 2, acceptsLeader: flags != 1, needsSnapshot: flags != 2)
      return .feedRequest(request)
    case .feedEntries(var entries):
      entries.progress = FeedProgress(depth: 1, isCatchingUp: flags == 1)
      return .feedEntries(entries)
    case .relayAppend(var batch):
      batch.leader = NodeID(UInt32(flags))
      return .relayAppend(batch)
    case .feedRefusal(var refusal):
      refusal.load = SourceLoad(feeds: 1, depth: 2, isBusy: flags != 1, isSaturated: flags != 2)
      return .feedRefusal(refusal)
    default: return message
    }
  }

  @Test("Fields of a later version within a carried response and a change are skipped")
  func laterFieldsWithin() throws {
    let response = Envelope(
      from: NodeID(1), to: NodeID(2),
      message: .appendAccepted(AppendAccepted(term: Term(3), round: Round(4), match: LogIndex(5))))
    let carried = Frame.message(
      Envelope(
        from: NodeID(7), to: NodeID(2), message: .carriedResponses(CarriedResponses(envelopes: [response, response]))))
    var bytes = FrameEncoder.bytes(of: carried, group: .first)
    // The first response begins after the envelope's head and the number of responses.
    let start = FrameHeader.size + 12 + 4
    bytes[start] += 2
    bytes.insert(contentsOf: [0xAA, 0xBB], at: start + 4 + Int(bytes[start]) - 2)
    #expect(try decode(bytes.resized) == carried)

    let change = Entry(term: Term(1), payload: .configuration(ConfigurationChange([.addVoter(NodeID(3))])))
    let append = Frame.message(
      Envelope(
        from: NodeID(7), to: NodeID(2),
        message: .appendEntries(
          AppendEntries(term: Term(1), round: Round(1), previous: .zero, commit: .zero, entries: [change]))))
    bytes = FrameEncoder.bytes(of: append, group: .first)
    let section = FrameHeader.size + 12 + AppendEntries.headSize
    bytes[section + 4] += 4
    bytes[section + 8 + 8] += 4
    #expect(try decode((bytes + [1, 2, 3, 4]).resized) == append)
  }
}

import Raft
import Testing

@testable import RaftWire

/// The optional fields of transfers and read leases follow the released ones, so that earlier versions skip them.
@Suite struct TransferFieldTests {
  /// Messages without and with the fields, and how many bytes those take.
  private static var pairs: [(plain: Message, extended: Message, bytes: Int)] {
    let description = SnapshotDescription(last: .zero, configuration: Configuration(voters: [NodeID(1)]))
    let request = FeedRequest(stream: FeedStream(1), want: .entries(after: .zero, window: 9))
    let entries = FeedEntries(
      stream: FeedStream(1), term: Term(2), previous: .zero, entries: [Entry(term: Term(1), payload: .command([7]))],
      leader: nil)
    let refusal = FeedRefusal(stream: FeedStream(1))
    let chunk = InstallSnapshot(
      term: Term(2), round: Round(3), snapshot: description, offset: 0, bytes: [1], isLast: false)
    let ack = SnapshotReceived(term: Term(2), round: Round(3), last: LogIndex(4), progress: .wanted(offset: 5))
    var (conditional, progressing, loaded, offered, delegated) = (request, entries, refusal, chunk, ack)
    conditional.conditions = FeedConditions(mostFeeds: 300, depth: 3, acceptsLeader: false, needsSnapshot: true)
    progressing.progress = FeedProgress(depth: 2, isCatchingUp: true)
    loaded.load = SourceLoad(feeds: 258, depth: 1, isBusy: false, isSaturated: true)
    (offered.delegate, offered.retainedEntries) = (NodeID(6), 5_000)
    delegated.isDelegated = true
    let heartbeat = Heartbeat(term: Term(2), round: Round(3), commit: LogIndex(9))
    var retaining = heartbeat
    retaining.firstNeeded = LogIndex(7)
    var (delegating, fetching) = (heartbeat, conditional)
    delegating.backlogSource = NodeID(0)
    fetching.conditions?.needsEntries = true
    let response = HeartbeatResponse(term: Term(2), round: Round(3))
    var (behind, live) = (response, response)
    (behind.fetch, live.fetch) = (.catchingUp, .live)
    var redirecting = progressing
    redirecting.progress?.mergesReads = true
    redirecting.progress?.sibling = NodeID(40_000)
    let batch = RelayAppend(
      append: AppendEntries(term: Term(2), round: Round(3), previous: .zero, commit: .zero, entries: entries.entries),
      incarnation: Incarnation(5), assignment: 1,
      targets: [4, 5].map { RelayTarget(node: NodeID($0), next: LogIndex(1)) })
    var (branching, passedOn) = (batch, batch)
    (branching.targets[0].descendants, passedOn.leader) = (1, NodeID(0))
    return [
      (.feedEntries(entries), .feedEntries(redirecting), 6), (.relayAppend(batch), .relayAppend(branching), 8),
      (.relayAppend(batch), .relayAppend(passedOn), 8),
      (.feedRequest(request), .feedRequest(conditional), 4), (.feedEntries(entries), .feedEntries(progressing), 2),
      (.feedRefusal(refusal), .feedRefusal(loaded), 4), (.installSnapshot(chunk), .installSnapshot(offered), 6),
      (.snapshotReceived(ack), .snapshotReceived(delegated), 1), (.heartbeat(heartbeat), .heartbeat(retaining), 8),
      (.heartbeat(heartbeat), .heartbeat(delegating), 12), (.feedRequest(request), .feedRequest(fetching), 4),
      (.heartbeatResponse(response), .heartbeatResponse(behind), 1),
      (.heartbeatResponse(response), .heartbeatResponse(live), 1),
    ] + leasePairs
  }

  private static var leasePairs: [(plain: Message, extended: Message, bytes: Int)] {
    let (term, holder, time, index) = (Term(2), Incarnation(.max - 1), Instant(nanoseconds: -5), LogIndex(9))
    var keys = Raft.Footprint()
    var everything = keys
    for key: UInt16 in [0, 258, .max] { keys.insert(key) }
    everything.insertEverything()
    let requests: [HolderMessage] = [
      .request(holder, sent: time), .ack(holder, covered: index), .release(holder, through: time),
    ]
    let responses: [(GrantorMessage, Int)] = [
      (.grant(holder, requested: time, span: .seconds(1), floor: index), 33), (.recall, 1),
      (.invalidation(after: LogIndex(7), through: index, keys), 25),
      (.invalidation(after: .zero, through: index, everything), 19),
    ]
    let request = Message.readIndexRequest(ReadIndexRequest(term: term, id: .lease))
    let response = Message.readIndexResponse(ReadIndexResponse(term: term, id: .lease, index: nil))
    return requests.map { (request, .readIndexRequest(ReadIndexRequest(term: term, $0)), 17) }
      + responses.map { (response, .readIndexResponse(ReadIndexResponse(term: term, $0)), $1) }
  }

  private func envelope(_ message: Message) -> Envelope { Envelope(from: NodeID(1), to: NodeID(2), message: message) }

  private func body(_ message: Message, by encoder: inout BatchEncoder) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: encoder.size(of: envelope(message)))
    let written = bytes.withUnsafeMutableBytes { encoder.write(envelope(message), group: .first, to: $0) }
    #expect(written == bytes.count && written == FrameEncoder.size(of: envelope(message)))
    return bytes
  }

  @Test func theyAreAppendedAndReadBack() throws {
    var encoder = BatchEncoder()
    // Three times, because the encoder reuses the entries of a message that it has seen twice.
    for (plain, extended, count) in Self.pairs + Self.pairs + Self.pairs {
      let (short, long) = (body(plain, by: &encoder), body(extended, by: &encoder))
      #expect(long.dropFirst(FrameHeader.size).dropLast(count) == short.dropFirst(FrameHeader.size))
      for (bytes, message) in [(short, plain), (long, extended)] {
        let decoded = try bytes.withUnsafeBytes { chunk in
          var splitter = FrameSplitter(limits: FrameLimits())
          var cursor = 0
          return try splitter.next(in: chunk, from: &cursor).flatMap {
            try FrameDecoder(limits: FrameLimits()).envelope($0)
          }
        }
        #expect(decoded == envelope(message))
      }
    }
  }
}

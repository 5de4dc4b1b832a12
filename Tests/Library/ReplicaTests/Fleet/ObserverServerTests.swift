import Raft
import Testing

@testable import RaftKeyValue
@testable import RaftReplica

/// An observer as a host runs it, with the test acting as its source and its leader.
@Suite("Observer server") struct ObserverServerTests {
  static let id = NodeID(100)
  static let source = NodeID(0)
  let key = Key("k")

  /// An observer that was fed `values` of the key, in term 1 whose leader is its source.
  struct Fed {
    var server: ObserverServer
    var now = Instant.zero + .seconds(1)
    var sent: [Envelope] = []
    var replies: [ClientReply] = []
    var observed: [LogPosition] = []
    var index = LogIndex.zero

    init(_ settings: ServerSettings = ServerSettings(), fed values: [UInt8] = [1], seed: UInt64 = 1) {
      server = ObserverServer(
        id: ObserverServerTests.id, incarnation: Incarnation(7), observer: ObserverSettings(), settings: settings,
        sources: [ObserverServerTests.source], random: RandomSource(seed: seed), now: now)
      server.advance(to: now)
      settle()
      for value in values { feed(value) }
    }

    mutating func settle() {
      server.endTurn(at: now)
      sent += server.effects.messages
      replies += server.effects.replies.map(\.reply)
      observed += server.effects.observed.map(\.position)
      server.effects.removeAll()
    }

    mutating func hear(_ message: Message, from node: NodeID = ObserverServerTests.source) {
      server.receive(Envelope(from: node, to: ObserverServerTests.id, message: message), at: now)
      settle()
    }

    /// The stream that the observer asked for last.
    var stream: FeedStream {
      for envelope in sent.reversed() {
        if case .feedRequest(let request) = envelope.message { return request.stream }
      }
      return FeedStream(0)
    }

    /// Feeds the next entry, which sets the key to `value`.
    mutating func feed(_ value: UInt8) {
      let command = Command(
        client: ClientID(9), sequence: SequenceNumber(index.rawValue + 1), operation: .put(Key("k"), [value]))
      let previous = LogPosition(index: index, term: index == .zero ? .zero : Term(1))
      index = index.next
      hear(
        .feedEntries(
          FeedEntries(
            stream: stream, term: Term(1), previous: previous,
            entries: [Entry(term: Term(1), payload: .command(command.encoded()))], leader: ObserverServerTests.source)))
    }

    mutating func ask(_ sequence: UInt64, _ consistency: ReadConsistency, _ operation: Operation = .get(Key("k"))) {
      server.receive(
        ClientRequest(
          client: ClientID(1), sequence: SequenceNumber(sequence), operation: operation, consistency: consistency),
        from: ClientAddress(1), at: now)
    }

    /// The read index requests sent so far.
    var questions: [ReadID] {
      sent.compactMap { if case .readIndexRequest(let request) = $0.message { request.id } else { nil } }
    }

    mutating func answer(_ id: ReadID, _ index: LogIndex?) {
      hear(.readIndexResponse(ReadIndexResponse(term: Term(1), id: id, index: index)))
    }
  }

  @Test("An observer redirects writes, and also reads while it has no state") func redirects() {
    var blank = Fed(fed: [])
    blank.ask(1, .local)
    blank.settle()
    #expect(blank.replies.map(\.outcome) == [.redirect(to: nil)])
    var fed = Fed()
    fed.ask(1, .linearizable, .put(key, [5]))
    fed.settle()
    #expect(fed.replies.map(\.outcome) == [.redirect(to: Self.source)])
    #expect(fed.replies[0].role == .observer && fed.questions.isEmpty)
  }

  @Test("An observer is blocked on I/O while reads wait for their index") func isBlockedOnIO() {
    func awaits(_ fed: Fed) -> Bool {
      let process = ServerProcess.observer(fed.server)
      defer { process.deallocate() }
      return process.isBlockedOnIO
    }
    var fed = Fed()
    fed.ask(1, .linearizable)
    fed.settle()
    #expect(awaits(fed))
    fed.answer(fed.questions[0], fed.index)
    #expect(!awaits(fed))
  }

  @Test("Applied commands are reported only on request") func reports() {
    for reports in [false, true] {
      var settings = ServerSettings()
      settings.reportsObserved = reports
      // The setting for members is independent.
      settings.reportsApplied = !reports
      let fed = Fed(settings, fed: [1, 2])
      let positions = [1, 2].map { LogPosition(index: LogIndex($0), term: Term(1)) }
      #expect(fed.server.applied == positions[1])
      #expect(fed.observed == (reports ? positions : []))
    }
  }

  @Test("A snapshot whose stream was abandoned in the same turn changes nothing, and the observer continues")
  func snapshotGivenUp() {
    let other = NodeID(1)
    for isOvertaken in [true, false] {
      var fed = Fed(fed: [1, 2])
      let kept = LogPosition(index: LogIndex(1), term: Term(1))
      let last = LogPosition(index: LogIndex(3), term: Term(1))
      var store = Store()
      _ = store.apply(
        Command(client: ClientID(9), sequence: SequenceNumber(3), operation: .put(Key("k"), [3])), at: LogIndex(3))
      let description = SnapshotDescription(last: last, configuration: Configuration(voters: [Self.source, other]))
      let snapshot = FeedSnapshot(
        stream: fed.stream, snapshot: description, offset: 0, bytes: store.snapshot().flatMap { $0 }, isLast: true)
      // All of it in one turn: the snapshot, the loss of its source, and the entries of another one.
      fed.server.receive(Envelope(from: Self.source, to: Self.id, message: .feedSnapshot(snapshot)), at: fed.now)
      fed.server.setCandidates([FeedCandidate(node: other, distance: 0, kind: .member)])
      fed.server.advance(to: fed.now)
      let entries = [2, 3, 4, 5].map { value in
        Entry(
          term: Term(1),
          payload: .command(
            Command(
              client: ClientID(9), sequence: SequenceNumber(UInt64(value)), operation: .put(Key("k"), [UInt8(value)])
            ).encoded()))
      }
      let feed = Message.feedEntries(
        FeedEntries(stream: fed.stream, term: Term(1), previous: kept, entries: entries, leader: Self.source))
      if isOvertaken { fed.server.receive(Envelope(from: other, to: Self.id, message: feed), at: fed.now) }
      fed.settle()
      fed.hear(feed, from: other)
      #expect(fed.server.applied == LogPosition(index: LogIndex(5), term: Term(1)))
      fed.ask(1, .local)
      fed.settle()
      #expect(fed.replies.last?.outcome == .done(.value([5])))
    }
  }

  @Test("A snapshot with one byte too many is rejected", arguments: [0, 1]) func snapshotTooLarge(excess: Int) {
    var store = Store()
    _ = store.apply(
      Command(client: ClientID(9), sequence: SequenceNumber(3), operation: .put(key, [3])), at: LogIndex(3))
    let bytes = store.snapshot().flatMap { $0 }
    var settings = ServerSettings()
    settings.maximumSnapshotBytes = bytes.count - excess
    var fed = Fed(settings, fed: [1])
    let description = SnapshotDescription(
      last: LogPosition(index: LogIndex(3), term: Term(1)), configuration: Configuration(voters: [Self.source]))
    let stream = fed.stream
    for part in [0..<10, 10..<bytes.count] {
      let chunk = FeedSnapshot(
        stream: stream, snapshot: description, offset: part.lowerBound, bytes: Array(bytes[part]),
        isLast: part.upperBound == bytes.count)
      fed.hear(.feedSnapshot(chunk))
    }
    #expect(fed.server.applied.index == LogIndex(excess == 0 ? 3 : 1))
  }

  @Test("Local reads are served immediately, without messages") func local() {
    var fed = Fed(fed: [1, 2])
    fed.ask(1, .local)
    fed.settle()
    #expect(fed.replies.map(\.outcome) == [.done(.value([2]))])
    #expect(fed.questions.isEmpty)
  }

  @Test("A linearizable read waits for its index, and then for that index to be applied") func linearizable() {
    var fed = Fed()
    fed.ask(1, .linearizable)
    fed.settle()
    #expect(fed.questions.count == 1 && fed.replies.isEmpty)
    fed.answer(fed.questions[0], LogIndex(2))
    #expect(fed.replies.isEmpty, "the entry that it must see is not here")
    fed.feed(2)
    #expect(fed.replies.map(\.outcome) == [.done(.value([2]))])
  }

  @Test("Reads that time out are blamed on the source only if they waited for its entries", arguments: [true, false])
  func blame(hasEntries: Bool) {
    var settings = ServerSettings()
    settings.operationsPerTurn = 8
    var fed = Fed(settings)
    for sequence in 1...5 as ClosedRange<UInt64> { fed.ask(sequence, .linearizable) }
    fed.settle()
    fed.answer(fed.questions[0], hasEntries ? fed.index : fed.index.next)
    #expect(fed.replies.count == (hasEntries ? 1 : 0))
    fed.now = fed.now + settings.readTimeout
    for _ in 1...5 {
      fed.server.advance(to: fed.now)
      fed.settle()
    }
    #expect(fed.replies.count == 5)
    #expect(fed.server.node.leader == (hasEntries ? Self.source : nil))
  }

  @Test("Reads that arrive within the interval share the next request") func batches() {
    var fed = Fed()
    for sequence in 1...50 as ClosedRange<UInt64> {
      fed.ask(sequence, .linearizable)
      if sequence % 10 == 0 { fed.settle() }
    }
    #expect(fed.questions.count == 1)
    fed.answer(fed.questions[0], LogIndex(1))
    #expect(fed.replies.count == 10, "an index is never given to what came after it was asked for")
    #expect(fed.questions.count == 2)
    fed.answer(fed.questions[1], LogIndex(1))
    #expect(fed.replies.count == 50 && fed.questions.count == 2)
    #expect(Set(fed.questions).count == 2)
  }

  @Test("Requests for an index are pipelined, one for each interval") func pipelining() {
    var fed = Fed()
    let (start, interval) = (fed.now, ServerSettings().readIndexInterval)
    for sequence in 1...5 as ClosedRange<UInt64> {
      fed.ask(sequence, .linearizable)
      fed.settle()
    }
    #expect(fed.questions.count == 1 && fed.server.nextDeadline == start + interval)
    fed.now = start + interval
    fed.server.advance(to: fed.now)
    fed.settle()
    #expect(fed.questions.count == 2 && fed.replies.isEmpty)
    fed.answer(fed.questions[0], LogIndex(1))
    #expect(fed.replies.count == 1)
    fed.answer(fed.questions[1], LogIndex(1))
    #expect(fed.replies.count == 5)
  }

  @Test("Bounded reads are served immediately while the last read index is recent") func bounded() {
    var settings = ServerSettings()
    settings.boundedAge = .milliseconds(300)
    var fed = Fed(settings)
    fed.ask(1, .bounded)
    fed.settle()
    #expect(fed.replies.isEmpty, "nothing is known of how fresh the state is")
    let asked = fed.now
    // The response is slow: the age counts from the request.
    fed.now = asked + .milliseconds(200)
    fed.answer(fed.questions[0], LogIndex(1))
    #expect(fed.replies.count == 1)
    fed.now = asked + .milliseconds(300) - .nanoseconds(1)
    fed.ask(2, .bounded)
    fed.settle()
    #expect(fed.replies.count == 2 && fed.questions.count == 2, "it is served, and renews the index")
    fed.now = asked + .milliseconds(300)
    fed.ask(3, .bounded)
    fed.settle()
    #expect(fed.replies.count == 2, "the renewal is still unanswered")
  }

  @Test("Reads are rejected if the leader was deposed or is silent") func refusals() {
    var fed = Fed()
    fed.ask(1, .linearizable)
    fed.settle()
    fed.answer(fed.questions[0], nil)
    #expect(fed.replies.map(\.outcome) == [.redirect(to: nil)])
    fed.feed(2)
    fed.ask(2, .linearizable)
    fed.settle()
    #expect(fed.questions.count == 2)
    let end = fed.now + ServerSettings().readTimeout
    #expect(fed.server.nextDeadline <= end)
    fed.now = end
    fed.server.advance(to: end)
    fed.settle()
    #expect(fed.replies.last?.outcome == .redirect(to: nil), "it is not taken for the leader any more")
    // The late response matches no read.
    fed.ask(3, .linearizable)
    fed.answer(fed.questions[1], LogIndex(2))
    #expect(fed.replies.count == 3)
  }

  @Test("A steady stream of bounded reads waits for only its first read index", arguments: [100, 700] as [Int64])
  func steadyBoundedReads(roundTrip: Int64) {
    var (fed, inFlight, waited) = (Fed(), [(id: ReadID, due: Instant)](), 0)
    for sequence in 1...1_000 as ClosedRange<UInt64> {
      fed.now = fed.now + .milliseconds(10)
      while let first = inFlight.first, first.due <= fed.now { fed.answer(inFlight.removeFirst().id, fed.index) }
      let asked = fed.questions.count
      fed.ask(sequence, .bounded)
      fed.settle()
      inFlight += fed.questions[asked...].map { ($0, fed.now + .milliseconds(roundTrip)) }
      if fed.replies.last?.sequence != SequenceNumber(sequence) { waited += 1 }
    }
    #expect(waited == roundTrip / 10 && fed.replies.count == 1_000)
    #expect(fed.questions.count <= waited + 40, "one renewal per quarter of the bound")
  }

  @Test("Reads beyond the queue limit are rejected as busy") func busy() {
    var settings = ServerSettings()
    settings.maximumPendingReads = 2
    var fed = Fed(settings)
    for sequence in 1...3 as ClosedRange<UInt64> { fed.ask(sequence, .linearizable) }
    fed.settle()
    #expect(fed.replies.map(\.outcome) == [.busy] && fed.replies[0].sequence == SequenceNumber(3))
  }

  @Test("A late reply to an earlier process of the same incarnation serves no read", arguments: [1, 2] as [UInt64])
  func restart(seed: UInt64) {
    var earlier = Fed(seed: 1)
    earlier.ask(1, .linearizable)
    earlier.settle()
    var later = Fed(seed: seed)
    later.ask(2, .linearizable)
    later.settle()
    later.answer(earlier.questions[0], earlier.index)
    // With the same seed the IDs repeat, and the read misses every write since the earlier request.
    #expect(later.replies.count == (seed == 1 ? 1 : 0))
  }
}

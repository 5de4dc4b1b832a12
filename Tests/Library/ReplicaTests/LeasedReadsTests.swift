import Testing

@testable import Raft
@testable import RaftKeyValue
@testable import RaftReplica

/// Which reads of the key-value store wait under a lease.
@Suite struct LeasedReadsTests {
  private let leader = NodeID(0)
  private var now = Instant.zero + .seconds(1)
  private var leased: LeasedReads<Store>
  private var reads = PendingReads<Query>(firstID: 0)
  private var store = Store(StoreSetup())
  private var sequence = UInt64(0)

  init() throws {
    var settings = Settings()
    settings.readLeases = ReadLeaseSettings(clockDriftPartsPerMillion: 0)
    leased = try #require(LeasedReads<Store>(id: NodeID(1), incarnation: Incarnation(1), settings, now: .zero))
    grant()
  }

  private static func transaction(_ command: DataCommand, _ arguments: String...) -> RaftKeyValue.Operation {
    .transaction(Transaction(Transaction.Call(command, arguments.map { Array($0.utf8) }), seed: 0))
  }

  private mutating func receive(_ message: some PeerMessage) {
    leased.holder.receive(Envelope(from: leader, to: NodeID(1), message: message.wrapped), at: now)
  }

  private mutating func grant() {
    receive(
      LeaseGrant(term: Term(1), incarnation: leased.holder.incarnation, requested: now, span: .seconds(1), floor: .zero)
    )
  }

  private mutating func announce(_ operation: RaftKeyValue.Operation) {
    var footprint = Footprint()
    footprint.insert(changesOf: operation, in: store)
    let last = leased.holder.covered
    receive(Invalidation(term: Term(1), previous: last, last: last.next, footprint: footprint))
  }

  private mutating func read(_ operation: RaftKeyValue.Operation, connection: UInt32 = 0) throws {
    sequence += 1
    let address = ClientAddress(connection: connection, ticket: RequestID(UInt32(sequence)))
    reads.append(
      .init(
        address: address, client: .sessionless, sequence: SequenceNumber(sequence), query: try #require(operation.query)
      ))
    leased.holder.recordRead(at: now)
    leased.route(&reads, of: store, applied: .zero, leader: leader, in: Term(1), at: now)
  }

  /// The numbers of all reads that are served once an entry is applied.
  private mutating func served(by applied: UInt64) -> [UInt64] {
    leased.collect(applied: LogIndex(applied))
    return leased.ready.map(\.sequence.rawValue)
  }

  @Test(
    arguments: [
      (.put(Key("a"), []), .get(Key("b")), false), (.put(Key("a"), []), .get(Key("a")), true),
      (.put(Key("a"), []), .barrier, true),
      (.put(Key("a"), []), transaction(.dbsize), true), (.put(Key("a"), []), transaction(.sunion, "b", "a"), true),
      (transaction(.flushall), .get(Key("b")), true), (transaction(.rename, "a", "b"), .length(Key("b")), true),
      (transaction(.hset, "a", "b", "c"), .get(Key("b")), false),
      (transaction(.hset, "a", "b", "c"), .get(Key("expiring")), true),
    ] as [(RaftKeyValue.Operation, RaftKeyValue.Operation, Bool)])
  mutating func aReadWaitsOnlyForAConflict(write: RaftKeyValue.Operation, query: RaftKeyValue.Operation, waits: Bool)
    throws
  {
    _ = store.execute(Self.transaction(.setex, "expiring", "10", "v"))
    announce(write)
    try read(query)
    let (before, after) = (served(by: 0), served(by: 1))
    #expect(before.isEmpty == waits && after == [1])
  }

  @Test mutating func aReadWaitsForTheExpiryThatAnUnappliedEntrySets() throws {
    announce(Self.transaction(.psetex, "a", "1", "v"))
    announce(.transaction(.passing(to: 2)))
    try read(.get(Key("a")))
    let order = [served(by: 1), served(by: 2)]
    #expect(order == [[], [1]])
  }

  @Test mutating func aWaitingReadDelaysOnlyItsOwnConnection() throws {
    announce(.put(Key("a"), []))
    try read(.get(Key("a")))
    try read(.get(Key("b")))
    try read(.get(Key("b")), connection: 1)
    let order = [served(by: 0), served(by: 1)]
    #expect(order == [[3], [3, 1, 2]] && leased.counts.served == 3 && leased.counts.conflicts == 2)
  }

  @Test(arguments: [false, true])
  mutating func readsFallBackInOrderAfterExpiryOrLag(isRenewed: Bool) throws {
    announce(.put(Key("a"), []))
    try read(.get(Key("a")))
    now = now + .seconds(isRenewed ? 2 : 1)
    if isRenewed { grant() }
    try read(.get(Key("b")))
    try #require(leased.ready.isEmpty && leased.count == 0 && reads.unasked == 2)
    let first = reads.removeFirst()
    #expect(first.sequence == SequenceNumber(1))
  }

  @Test mutating func aReplicaThatLagsTakesNoReadBack() throws {
    announce(.put(Key("a"), []))
    for _ in 0..<10 {
      try read(.get(Key("a")))
      #expect(!leased.holder.isValid(at: now) || sequence == 1)
      now = now + .seconds(3)
    }
    // The ack, one request and its release.
    #expect(reads.count == 10 && leased.holder.messages.count == 3)
  }

  @Test mutating func boundedReadsAreAsFreshAsTheLastAnnouncementThatIsApplied() throws {
    announce(.put(Key("a"), []))
    try read(.get(Key("b")))
    for applied: UInt64 in [0, 1] {
      leased.route(&reads, of: store, applied: LogIndex(applied), leader: leader, in: Term(1), at: now)
      let isFresh = reads.mayServeAtOnce(.bounded, boundedAge: .seconds(1), at: now)
      #expect(isFresh == (applied == 1))
    }
  }
}

import Testing

@testable import Raft

/// The rules for holders that fail, which the fuzzer's safety checks cannot see. Leases last 1 s.
@Suite struct LeaseGrantorTests {
  private var grantor = LeaseGrantor(
    ReadLeaseSettings(clockDriftPartsPerMillion: 0), term: Term(1), interval: .milliseconds(150))

  private func time(_ milliseconds: Int64) -> Instant { .zero + .milliseconds(milliseconds) }

  private mutating func request(at now: Int64, life: UInt64 = 1, ackAfter delay: Int64? = 0, covered: UInt64 = 0) {
    grantor.receive(
      LeaseRequest(term: Term(1), incarnation: Incarnation(life), sent: time(now)), from: NodeID(1),
      limit: .distantFuture, at: time(now))
    guard let delay else { return }
    grantor.receive(
      InvalidationAck(term: Term(1), incarnation: Incarnation(life), covered: LogIndex(covered)), from: NodeID(1),
      limit: .distantFuture, at: time(now + delay)
    )
  }

  @Test(arguments: [(nil, 0), (499, 1), (500, 0)] as [(Int64?, Int)])
  mutating func aNewLeaseNeedsAPromptAck(delay: Int64?, leases: Int) {
    request(at: 0, ackAfter: delay)
    #expect(grantor.leases.count == leases)
  }

  @Test mutating func aHolderThatRenewsWithoutAckingBlocksAWriteForOneDuration() {
    request(at: 0)
    grantor.announce(through: LogIndex(1), at: time(100))
    for now in stride(from: Int64(150), to: 1_100, by: 150) { request(at: now, ackAfter: nil) }
    #expect(grantor.commitLimit == .zero && grantor.latestEnd == time(1_100))
  }

  @Test mutating func aNewProcessNeitherEndsNorAcksForTheOldOne() {
    request(at: 0)
    grantor.announce(through: LogIndex(1), at: time(10))
    request(at: 20, life: 2, covered: 1)
    grantor.receive(LeaseRelease(term: Term(1), incarnation: Incarnation(2), through: time(30)), from: NodeID(1))
    #expect(grantor.commitLimit == .zero && grantor.leases.count == 1)
  }

  @Test mutating func eachStallDoublesThePenalty() {
    var now = Int64(0)
    for (entry, penalty) in zip(1..., [1, 2, 4, 8, 16, 32, 32] as [Int64]) {
      request(at: now)
      #expect(grantor.leases.count == 1)
      grantor.announce(through: LogIndex(UInt64(entry)), at: time(now))
      grantor.expire(at: time(now + 1_000))
      now += 1_000 + penalty * 1_000
      request(at: now - 1)
      #expect(grantor.leases.isEmpty)
    }
  }

  @Test mutating func anEntryWithoutAFootprintInvalidatesEverything() {
    request(at: 0)
    grantor.declare { $0.insert(7) }
    grantor.announce(through: LogIndex(2), at: time(1))
    var everything = Footprint()
    everything.insertEverything()
    #expect(
      grantor.messages.last?.message
        == Invalidation(term: Term(1), previous: .zero, last: LogIndex(2), footprint: everything).wrapped)
  }

  @Test func aRemovedMemberIsAskedForItsLeaseBeforeTheRemovalCommits() throws {
    var group = TestGroup(voters: 3) { $0.readLeases = ReadLeaseSettings(clockDriftPartsPerMillion: 0) }
    group.elect(0)
    group.run(for: .milliseconds(400))
    let request = LeaseRequest(term: group[0].term, incarnation: Incarnation(1), sent: group.now)
    let ack = InvalidationAck(term: request.term, incarnation: request.incarnation, covered: .zero)
    group.with(0) { node, _ in node.onLeaseRequest(request, from: n(2)) }
    group.with(0) { node, _ in node.onInvalidationAck(ack, from: n(2)) }
    try #require(group[0].leaseHolders == [n(2)])
    _ = try group.with(0) { node, _ in try node.propose(ConfigurationChange([.remove(n(2))])) }
    group.with(0) { node, _ in node.onLeaseRequest(request, from: n(2)) }
    let recalls = group.intercept { $0.message.kind == .leaseRecall }
    #expect(recalls.map(\.to) == [n(2), n(2)])
  }
}

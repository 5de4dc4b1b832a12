import Testing

@testable import Raft

/// Read leases across transfers and membership changes. n0 leads, n1 has promised it 1 s, and n9 is a holder.
@Suite struct ReadLeaseTests {
  private var leader = Solo(settings: { $0.readLeases = ReadLeaseSettings(clockDriftPartsPerMillion: 0) })

  init() {
    leader.lead()
    leader.receive(accepted(1, 1, round: 1))
    promise(from: 1)
    acquire()
  }

  private mutating func promise(from voter: Int) {
    var response = HeartbeatResponse(term: Term(1), round: leader.node.currentRound)
    response.leasePromise = .seconds(1)
    leader.receive(.heartbeatResponse(response), from: voter)
  }

  @discardableResult
  private mutating func send(_ message: some PeerMessage) -> [Envelope] {
    leader.receive(message.wrapped, from: 9)
  }

  private mutating func ack() {
    send(InvalidationAck(term: Term(1), incarnation: Incarnation(1), covered: leader.node.lastPosition.index))
  }

  private mutating func acquire() {
    send(LeaseRequest(term: Term(1), incarnation: Incarnation(1), sent: leader.now))
    ack()
  }

  @Test mutating func aLeaderGrantsOnlyAfterItsFirstCommit() {
    leader = Solo(settings: { $0.readLeases = ReadLeaseSettings(clockDriftPartsPerMillion: 0) })
    leader.lead()
    promise(from: 1)
    acquire()
    #expect(leader.node.leaseHolders.isEmpty)
    leader.receive(accepted(1, 1, round: 1))
    acquire()
    #expect(leader.node.leaseHolders == [n(9)])
  }

  @Test mutating func aTransferWaitsForTheLeaseAndAnAbortedOneIsFenced() throws {
    func hasTimeoutNow(_ sent: [Envelope]) -> Bool {
      sent.contains { if case .timeoutNow = $0.message { true } else { false } }
    }
    try #require(leader.node.leaseHolders == [n(9)])
    let before = try leader.turn { try $0.transferLeadership(to: n(1), at: $1) }
    let after = send(LeaseRelease(term: Term(1), incarnation: Incarnation(1), through: leader.now))
    #expect(!hasTimeoutNow(before) && hasTimeoutNow(after))
    // The target is never heard from again.
    for _ in 0..<3 {
      _ = leader.wait(.milliseconds(400))
      promise(from: 2)
    }
    acquire()
    #expect(leader.node.leaseHolders.isEmpty && leader.node.lastPosition.index == LogIndex(2))
    leader.receive(accepted(1, 2), from: 2)
    acquire()
    #expect(leader.node.leaseHolders == [n(9)])
  }

  @Test mutating func aSecondChangeCommitsOnlyOnceTheNewQuorumHasPromised() throws {
    for (index, step) in [(2, .remove(n(1))), (3, .addVoter(n(3)))] as [(UInt64, ConfigurationChange.Step)] {
      _ = try leader.turn { node, _ in _ = try node.propose(ConfigurationChange([step])) }
      leader.receive(accepted(1, index), from: 2)
      ack()
    }
    // n2 and n3 would be a quorum that has promised nothing.
    #expect(leader.node.commitIndex == LogIndex(2))
    promise(from: 2)
    ack()
    #expect(leader.node.commitIndex == LogIndex(3))
  }

  @Test mutating func aFormerLeaderDoesNotVoteDuringItsLeases() throws {
    // By then, the promise that it assumed at start-up has expired.
    for _ in 0..<3 {
      _ = leader.wait(.milliseconds(400))
      promise(from: 1)
      acquire()
    }
    leader.receive(beaten(2), from: 2)
    try #require(leader.node.role == .follower)
    let request = Message.voteRequest(VoteRequest(term: Term(2), last: leader.node.lastPosition, isTransfer: false))
    leader.receive(request, from: 2)
    #expect(leader.node.vote == nil)
    leader.now = leader.now + .seconds(1)
    leader.receive(request, from: 2)
    #expect(leader.node.vote == n(2))
  }
}

import Testing

@testable import Raft

/// The promises that a leader lease depends on. Election timeouts are 1 to 2 s unless a test changes them.
@Suite struct LeaseTests {
  private static func leases(_ settings: inout Settings) {
    settings.readConfirmation = .lease(clockDriftPartsPerMillion: 0)
  }

  /// A leader of three voters that has committed its first entry, and sent round 1 just now.
  private func leader() -> Solo {
    var leader = Solo(settings: Self.leases)
    leader.lead()
    leader.receive(accepted(1, 1, round: 1))
    return leader
  }

  /// A follower of n1 in term 1, long after its start, that has just promised not to vote.
  private func follower() -> Solo {
    var follower = Solo(term: 1, settings: Self.leases)
    follower.now = .zero + .seconds(10)
    follower.receive(beat(1))
    return follower
  }

  /// Whether a read after `delay` would be served without a round.
  private func servesByLease(_ leader: Solo, after delay: TimeSpan = .zero) -> Bool {
    var node = leader.node
    node.requestReadIndex(ReadID(1), at: leader.now + delay)
    return node.effects.reads.first?.index != nil
  }

  // MARK: A raised term

  /// Replays a schedule with FIFO links in which n1 renews the lease of n0, and then learns of term 2 from a rejected
  /// pre-vote, just before the vote request of n2. Returns the group after a read at n0.
  private func raiseTermDuringLease(prepare: (inout RaftNode) -> Void = { _ in }) throws -> TestGroup {
    var group = TestGroup(voters: 3, change: Self.leases)
    prepare(&group[1])
    group.elect(0)
    func deliver(_ from: Int, _ to: Int) {
      for envelope in group.intercept({ $0.from == n(from) && $0.to == n(to) }) { group.deliver(envelope) }
    }
    // Both followers time out. n2 wins a pre-vote, and rejects that of n1 while it persists its term.
    group.now = group.now + .seconds(2)
    group.timeOut(2)
    deliver(2, 1)
    group.members[2].autoPersist = false
    deliver(1, 2)
    try #require(group[2].role == .candidate)
    group.timeOut(1)
    deliver(1, 2)
    _ = group.intercept { $0.to == n(0) }

    // A read round renews the lease, with the promise of n1.
    group.with(0) { $0.requestReadIndex(ReadID(1), at: $1) }
    deliver(0, 1)
    deliver(1, 0)
    try #require(group[0].lease(at: group.now)?.isValid == true)

    group.isLost = { $0.to == n(0) || $0.from == n(0) }
    group.members[2].autoPersist = true
    group.settle(2)
    group.deliverAll()
    try #require(group[1].term == Term(2))
    if group[2].role == .leader { _ = try group.propose(2, bytes("new")) }
    group.deliverAll()
    group.with(0) { $0.requestReadIndex(ReadID(2), at: $1) }
    return group
  }

  @Test func aRejectedPreVoteDoesNotElectALeaderDuringTheLease() throws {
    var group = try raiseTermDuringLease()
    #expect(group.leaders == [0] && group[1].vote == nil)
    #expect(group.members[0].reads.last == ReadOutcome(id: ReadID(2), index: group[2].lastPosition.index))
    group.run(for: .seconds(10))
    #expect(group.leaders.count == 1 && group.leaders != [0], "the promise expires")
    #expect(group.violations.isEmpty)
  }

  #if Mutants
    @Test func theMutantServesAStaleReadInThatSchedule() throws {
      let group = try raiseTermDuringLease { $0.play(.raisedTermEndsPromise) }
      let read = try #require(group.members[0].reads.last)
      #expect(try read.id == ReadID(2) && #require(read.index) < group[2].commitIndex)
    }
  #endif

  @Test(arguments: [
    preVoted(2, false), voted(2, false), beaten(2), accepted(2, 0),
    .readIndexResponse(ReadIndexResponse(term: Term(2), id: ReadID(1), index: nil)),
    // Rejected for its log.
    ask(2, at(0, 0), isTransfer: true),
  ])
  func aPromiseOutlastsARaisedTerm(by message: Message) {
    var voter = Solo(terms: [1], settings: Self.leases)
    voter.now = .zero + .seconds(10)
    voter.receive(beat(1))
    voter.receive(message)
    #expect(voter.node.term == Term(2) && voter.node.vote == nil)
    voter.now = voter.now + .milliseconds(999)
    #expect(voter.receive(ask(2, at(1, 1)), from: 2).isEmpty)
    voter.now = voter.now + .milliseconds(1)
    #expect(voter.receive(ask(2, at(1, 1)), from: 2).votes == [true])
  }

  @Test func aTransferGetsItsVoteAfterARaisedTerm() {
    var voter = follower()
    voter.receive(preVoted(2, false), from: 2)
    #expect(voter.receive(ask(2, at(0, 0), isTransfer: true), from: 2).votes == [true])
  }

  // MARK: Voters with other settings

  /// A leader that has received the response of a voter with these settings.
  private func leader(followedBy change: (inout Settings) -> Void) -> Solo {
    var leader = leader()
    var voter = Solo(1, settings: change)
    for response in voter.receive(beat(1), from: 0) { leader.receive(response.message) }
    return leader
  }

  @Test(arguments: [(300, 300), (1_000, 1_000), (5_000, 1_000)] as [(Int64, Int64)])
  func theShorterTimeoutBoundsTheLease(votersTimeout: Int64, lease: Int64) {
    let leader = leader {
      Self.leases(&$0)
      $0.electionTimeout = .milliseconds(votersTimeout)...(.seconds(6))
    }
    #expect(servesByLease(leader, after: .milliseconds(lease - 1)))
    #expect(!servesByLease(leader, after: .milliseconds(lease)))
  }

  @Test func aVoterWithoutLeasesGrantsNone() {
    #expect(!servesByLease(leader { $0.readConfirmation = .round }))
  }

  @Test func aVoterWithoutCheckQuorumGrantsNone() {
    let leader = leader {
      Self.leases(&$0)
      $0.checksQuorum = false
    }
    #expect(!servesByLease(leader))
  }

  @Test func readsFallBackToARoundWithVotersThatPromiseNothing() throws {
    var leader = leader()
    for voter in 1...2 { leader.receive(beaten(1, round: 1), from: voter) }
    let round = try #require(leader.turn { $0.requestReadIndex(ReadID(1), at: $1) }.heartbeats.first).round
    #expect(leader.reads.isEmpty)
    leader.receive(beaten(1, round: round.rawValue))
    #expect(leader.reads == [ReadOutcome(id: ReadID(1), index: LogIndex(1))])
    #expect(!servesByLease(leader))
    leader.receive(promised(1, round: round.rawValue), from: 2)
    #expect(servesByLease(leader), "one upgraded voter completes the quorum")
  }

  @Test func theLeaseEndsWithTheQuorumsPromises() {
    var leader = Solo(voters: 5, learners: 1, settings: Self.leases)
    leader.lead()
    for voter in 1...2 { leader.receive(accepted(1, 1, round: 1), from: voter) }
    for member in [1, 5] { leader.receive(promised(1, round: 1), from: member) }
    #expect(!servesByLease(leader), "a learner's promise does not count")
    leader.receive(promised(1, round: 1, for: .milliseconds(200)), from: 2)
    leader.receive(promised(1, round: 1, for: .milliseconds(500)), from: 3)
    #expect(servesByLease(leader, after: .milliseconds(499)) && !servesByLease(leader, after: .milliseconds(500)))
  }

  @Test func aPromiseForAnotherTermOrAnUnsentRoundDoesNotCount() {
    for response in [promised(0, round: 1), promised(1, round: 0), promised(1, round: 99)] {
      var leader = leader()
      leader.receive(response)
      #expect(!servesByLease(leader))
    }
  }

  @Test func aClockBelowZeroDoesNotStandInForPromises() {
    var leader = leader()
    leader.node.state.now = Instant(nanoseconds: -1)
    #expect(leader.node.lease(at: leader.node.now)?.isValid == false)
  }

  // MARK: Campaigns on request

  @Test func aCampaignAfterARestartWaitsForTheForgottenPromise() {
    var voter = Solo(term: 1, settings: Self.leases)
    #expect(voter.turn { $0.campaign(at: $1) }.isEmpty)
    #expect(voter.wait(.milliseconds(999)).isEmpty && voter.node.role == .follower)
    voter.wait(.milliseconds(1))
    #expect(voter.node.role == .preCandidate)
  }

  @Test func aCampaignAfterARaisedTermWaitsForThePromise() {
    var voter = follower()
    voter.receive(preVoted(2, false), from: 2)
    #expect(voter.turn { $0.campaign(at: $1) }.isEmpty)
    #expect(voter.wait(.milliseconds(999)).isEmpty && voter.node.role == .follower)
    voter.wait(.milliseconds(1))
    #expect(voter.node.role == .preCandidate)
  }

  @Test func aLeaderCancelsACampaignThatWaits() {
    var voter = Solo(term: 1, settings: Self.leases)
    voter.turn { $0.campaign(at: $1) }
    voter.wait(.milliseconds(500))
    voter.receive(beat(1))
    #expect(voter.wait(.milliseconds(999)).isEmpty && voter.node.role == .follower)
  }

  // MARK: Quiescence

  @Test(arguments: [true, false]) func wakingKeepsAPromise(hearsLeader: Bool) {
    var voter = follower()
    let expiry = voter.now + .seconds(1)
    voter.turn { $0.wake(at: $1, hearsLeader: hearsLeader) }
    #expect(voter.node.nextDeadline >= expiry)
    voter.now = voter.now + .milliseconds(999)
    #expect(voter.receive(ask(2, at(0, 0)), from: 2).isEmpty)
  }

  @Test func wakingRenewsNoLease() {
    var leader = leader()
    leader.receive(promised(1, round: 1))
    #expect(servesByLease(leader))
    leader.now = leader.now + .seconds(1)
    leader.turn { $0.wake(at: $1, hearsLeader: true) }
    #expect(!servesByLease(leader))
    leader.receive(promised(1, round: 1), from: 2)
    #expect(!servesByLease(leader), "the response is to a round from before the pause")
  }
}

import Testing

@testable import Raft

@Suite("A leader yields only to a voter that can be elected and stays") struct TransferCheckTests {
  private func led(voters: Int = 5, commitQuorum: CommitQuorum = .majority) -> TestGroup {
    var group = TestGroup(voters: voters, commitQuorum: commitQuorum)
    group.elect(0)
    group.run(for: .seconds(1))
    return group
  }

  /// The second voter reaches only the leader.
  private func isBetweenFollowers(_ envelope: Envelope) -> Bool {
    [envelope.from, envelope.to].contains(n(1)) && ![envelope.from, envelope.to].contains(n(0))
  }

  @Test func withoutAnElectionQuorumATransferIsRejected() throws {
    var group = led(commitQuorum: CommitQuorum(voters: 2)!)
    for slot in [3, 4] { group.crash(slot) }
    group.run(for: .seconds(2))
    #expect(throws: TransferRefusal.tooFewElectors) {
      try group.with(0) { try $0.transferLeadership(to: n(1), at: $1) }
    }
  }

  @Test(arguments: ["transfer", "priority", "notice", "stop"])
  func aLeaderThatCannotBeReplacedGoesOnWriting(reason: String) throws {
    var group = led(commitQuorum: CommitQuorum(voters: 2)!)
    let term = group[0].term
    // The leader has not noticed yet.
    for slot in [3, 4] { group.crash(slot) }
    switch reason {
    case "transfer": try group.with(0) { try $0.transferLeadership(to: n(1), at: $1) }
    case "priority": group[1].priority = 9
    case "notice": group.with(0) { $0.prepareToLeave(at: $1) }
    default: group.with(0) { $0.prepareToStop(at: $1) { _ in true } }
    }
    for _ in 0..<50 {
      _ = try group.propose(0, [1])
      group.run(for: .milliseconds(200))
    }
    #expect(group.leaders == [0] && group[0].term == term && group.commands(1).count == 50)
  }

  @Test func aPreferredVoterTakesOverOnlyOnceItReachesAQuorum() throws {
    var group = led()
    let term = group[0].term
    group.isLost = isBetweenFollowers
    group[1].priority = 9
    group.run(for: .seconds(60))
    #expect(group[0].term == term && group[0].counters.transferChecksFailed > 5)
    group.isLost = { _ in false }
    group.run(for: .seconds(6))
    #expect(group.leaders == [1] && group.violations.isEmpty)
  }

  @Test func theBackoffOfALostTakeoverOutlivesTheTerm() {
    var group = led()
    group.isLost = { if case .voteResponse = $0.message { $0.to == n(1) } else { false } }
    group[1].priority = 9
    group.run(for: .seconds(300))
    let campaigns = group.members[1].events.count {
      if case .campaignStarted(.transfer, _) = $0 { true } else { false }
    }
    #expect((1...4).contains(campaigns))
  }

  @Test(arguments: [3, 5]) func aStoppingLeaderSkipsAVoterThatStopsToo(voters: Int) {
    var group = led(voters: voters)
    group.with(0) { $0.prepareToStop(at: $1) { _ in true } }
    group.with(1) { $0.prepareToStop(at: $1) { _ in true } }
    group.deliverAll()
    #expect(group.leaders == [2] && group[2].term == Term(2))
  }

  @Test(arguments: [3, 5]) func aLeaderKeepsItsVoteUntilTheOthersCouldElectWithoutIt(voters: Int) throws {
    var group = led(voters: voters)
    func mayLeave() -> Bool {
      defer { group.run(for: .milliseconds(100)) }
      return group.with(0) { node, _ in (try? node.requireSuccessor(for: ConfigurationChange([.remove(n(0))]))) != nil }
    }
    group.isLost = { $0.from != n(0) && $0.to != n(0) }
    for _ in 0..<50 { #expect(!mayLeave()) }
    group.isLost = { _ in false }
    #expect([mayLeave(), mayLeave(), mayLeave()].contains(true))
  }

  /// The second voter is a quorum only with the leader and the third.
  @Test(arguments: [true, false]) func aLeaderThatGoesPrefersAVoterThatNeedsNoVoteOfIts(isStopping: Bool) {
    var group = led()
    group.isLost = { envelope in
      let ends = [envelope.from, envelope.to]
      return ends.contains(n(1)) && (ends.contains(n(3)) || ends.contains(n(4)))
    }
    group.with(0) { node, now in
      if isStopping { node.prepareToStop(at: now) { _ in true } } else { node.prepareToLeave(at: now) }
    }
    group.run(for: .seconds(5))
    #expect(group.leaders == [2] && group[2].term == Term(2))
  }

  @Test func aRetiringLeaderStaysIfTheOthersCouldNotElectWithoutIt() throws {
    var group = led(voters: 3)
    group.isLost = isBetweenFollowers
    try group.with(0) { try $0.transferLeadership(to: n(1), isRetiring: true, at: $1) }
    group.run(for: .seconds(5))
    #expect(group.leaders == [0] && group[0].term == Term(1))
  }

  @Test func aVoterThatCouldWinButNotCommitDoesNotTakeOver() {
    var group = led(commitQuorum: CommitQuorum(voters: 4)!)
    let term = group[0].term
    group.isLost = { envelope in
      let ends = [envelope.from, envelope.to]
      return ends.contains(n(1)) && (ends.contains(n(3)) || ends.contains(n(4)))
    }
    group[1].priority = 9
    group.run(for: .seconds(30))
    #expect(group.leaders == [0] && group[0].term == term)
  }

  @Test func writesDoNotStopForATargetThatStillReceivesItsState() throws {
    var group = led(voters: 3)
    group.crash(1)
    for _ in 0..<10 { _ = try group.propose(0, [1]) }
    group.run(for: .seconds(5))
    group.snapshot(0)
    group.isLost = { if case .installSnapshot = $0.message { true } else { false } }
    group.restart(1)
    group.run(for: .seconds(1))
    try group.with(0) { try $0.transferLeadership(to: n(1), at: $1) }
    for _ in 0..<10 {
      _ = try group.propose(0, [1])
      group.run(for: .milliseconds(200))
    }
    #expect(group[0].counters.transferChecksFailed == 1)
  }

  @Test func aLeaderThatStaysDoesNotYieldToAVoterWithANotice() throws {
    var group = led(voters: 3)
    let term = group[0].term
    group.with(1) { $0.prepareToLeave(at: $1) }
    group.run(for: .seconds(1))
    try group.with(0) { try $0.transferLeadership(to: n(1), at: $1) }
    group.run(for: .seconds(3))
    #expect(group.leaders == [0] && group[0].term == term)
  }

  @Test func aLeaderWhoseQuorumHasStalledMakesWayForOneThatCanCommit() throws {
    var group = led()
    group.isLost = { envelope in
      let ends = [envelope.from, envelope.to]
      return ends.contains(n(0)) && (ends.contains(n(3)) || ends.contains(n(4)))
    }
    group.members[1].autoPersist = false
    _ = try group.propose(0, [1])
    group.run(for: .seconds(20))
    #expect(group.leaders == [2] && group.commands(3) == [[1]])
  }

  @Test func aLeaderThatServesNoWritesStaysWithoutAnElectionQuorum() {
    var group = led(commitQuorum: CommitQuorum(voters: 2)!)
    for slot in [3, 4] { group.crash(slot) }
    group.isLost = { $0.to == n(2) }
    group.with(0) { $0.setStorageNearlyFull(true, at: $1) }
    group.run(for: .seconds(60))
    #expect(group.leaders == [0] && group[0].counters.strandedStepDowns == 0)
  }
}

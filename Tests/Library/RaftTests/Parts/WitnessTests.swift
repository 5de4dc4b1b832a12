import Testing

@testable import Raft

@Suite("A witness stores the log, and forwards it") struct WitnessTests {
  /// The first voter has led, and has committed ten entries with the witness while the second was down.
  private func groupWithLaggingVoter(_ change: (inout Settings) -> Void = { _ in }) throws -> TestGroup {
    var group = TestGroup(voters: 3, witnesses: [2], change: change)
    group.elect(0)
    group.run(for: .seconds(1))
    group.crash(1)
    for number in 0..<10 { _ = try group.propose(0, [UInt8(number)]) }
    group.run(for: .seconds(1))
    group.snapshot(2)
    return group
  }

  @Test func aLaggingVoterGetsTheWritesOfALostLeader() throws {
    var group = try groupWithLaggingVoter()
    group.crash(0)
    group.restart(1)
    group.run(for: .seconds(6))
    #expect(group.leaders == [1] && group.commands(1) == (0..<10).map { [$0] } && group.violations.isEmpty)
  }

  @Test func itCompactsOnceEveryFullVoterHasTheEntries() throws {
    var group = try groupWithLaggingVoter()
    #expect(group[2].firstIndex == LogIndex(2) && !group[2].hasWitnessGap)
    group.restart(1)
    group.run(for: .seconds(1))
    #expect(group[2].snapshotDescription?.last == group[0].lastPosition)
  }

  private func dropping(_ settings: inout Settings) {
    (settings.witnessLogBytes, settings.witnessOverflow) = (100, .dropEntries)
  }

  @Test func beyondItsLimitTheGroupRejectsWritesUntilThereIsASecondCopy() throws {
    var group = try groupWithLaggingVoter { $0.witnessLogBytes = 100 }
    #expect(group[2].firstIndex == LogIndex(2) && !group[2].hasWitnessGap)
    #expect(throws: ProposalRefusal.logFull) { try group.propose(0, [1]) }
    _ = try group.with(0) { node, _ in try node.propose(ConfigurationChange([.addLearner(n(5))])) }
    group.restart(1)
    group.run(for: .seconds(1))
    _ = try group.propose(0, [1])
  }

  @Test func whatALostLeaderHadDoesNotCountAgainstItsLimit() throws {
    var group = TestGroup(voters: 3, witnesses: [2]) { $0.witnessLogBytes = 500 }
    group.elect(0)
    for _ in 0..<100 { _ = try group.propose(0, [1]) }
    group.run(for: .seconds(1))
    group.crash(0)
    group.run(for: .seconds(6))
    _ = try group.propose(1, [2])
    #expect(!group[2].hasWitnessGap)
  }

  @Test func whileTwoFullVotersKeepUpItsLimitStopsNothing() throws {
    var group = TestGroup(voters: 5, witnesses: [3, 4]) { $0.witnessLogBytes = 100 }
    group.elect(0)
    group.crash(2)
    for number in 0..<50 {
      _ = try group.propose(0, [UInt8(number)])
      group.run(for: .milliseconds(100))
    }
    #expect(group[3].compactableIndex > LogIndex(40) && !group[3].hasWitnessGap)
  }

  @Test func aStrandedWitnessMakesWayForAVoterThatItCannotReach() throws {
    var group = try groupWithLaggingVoter(dropping)
    group.crash(0)
    group.restart(1)
    group.run(for: .seconds(6))
    try #require(group.leaders == [2])
    group.isLost = { Set([$0.from, $0.to]) == [n(0), n(2)] }
    group.restart(0)
    group.run(for: .seconds(20))
    #expect(group.commands(1) == (0..<10).map { [$0] } && group.violations.isEmpty)
  }

  @Test func beyondItsLimitItCanDropEntriesAndSaysSo() throws {
    var group = try groupWithLaggingVoter(dropping)
    #expect(group[2].snapshot.last == group[0].lastPosition && group[2].hasWitnessGap)
    group.restart(1)
    group.run(for: .seconds(1))
    #expect(!group[2].hasWitnessGap)
  }

  @Test func withAGapItYieldsToAVoterOfTheOldConfiguration() throws {
    var group = TestGroup(voters: 4, witnesses: [3], change: dropping)
    group.elect(0)
    group.run(for: .seconds(1))
    group.crash(2)
    for number in 0..<10 { _ = try group.propose(0, [UInt8(number)]) }
    group.run(for: .seconds(1))
    let change = ConfigurationChange([.remove(n(0)), .remove(n(1))], transition: .jointUntilTold)
    _ = try group.with(0) { node, _ in try node.propose(change) }
    group.run(for: .seconds(6))
    group.snapshot(3)
    group.restart(2)
    group.elect(3)
    try #require(group.leaders == [3] && group[3].firstIndex > group[2].lastPosition.index.next)
    group.run(for: .seconds(15))
    #expect(group.commands(2) == (0..<10).map { [$0] } && group.violations.isEmpty)
  }

  @Test func itIsNoTargetOfATransferAndAcceptsNoProposal() throws {
    var group = try groupWithLaggingVoter()
    #expect(throws: TransferRefusal.notVoter(n(2))) {
      try group.with(0) { try $0.transferLeadership(to: n(2), at: $1) }
    }
    group.crash(0)
    group.restart(1)
    group.isLost = { if case .timeoutNow = $0.message { true } else { false } }
    group.run(for: .seconds(6))
    #expect(group.leaders == [2])
    #expect(throws: ProposalRefusal.self) { try group.propose(2, [1]) }
  }

  @Test func itJoinsWithoutAStateAndStaysAWitness() throws {
    var group = TestGroup(voters: 2, spare: 1)
    group.elect(0)
    for number in 0..<10 { _ = try group.propose(0, [UInt8(number)]) }
    group.run(for: .seconds(1))
    group.snapshot(0)
    var change = ConfigurationChange([.addLearner(n(2))])
    change.witnesses = [n(2)]
    _ = try group.with(0) { node, _ in try node.propose(change) }
    group.run(for: .seconds(1))
    #expect(group[2].isWitness && group[2].lastPosition == group[0].lastPosition && group.members[2].staged.isEmpty)
    #expect(group[2].configuration == group[0].configuration && group.commands(2).isEmpty)
    group.restart(2)
    #expect(group[2].isWitness && group.violations.isEmpty)
  }

  @Test func witnessesAloneNeverFormACommitQuorum() throws {
    let group = Configuration(voters: (0..<4).map(n), witnesses: [n(2), n(3)])
    #expect(group.safetyProblem == nil)
    #expect(throws: ConfigurationRefusal.noVotersLeft) { try group.applying(ConfigurationChange([.remove(n(0))])) }
    #expect(try group.applying(ConfigurationChange([.remove(n(3))])).witnesses == [n(2)])
    var conversion = ConfigurationChange([.addLearner(n(0))])
    conversion.witnesses = [n(0)]
    #expect(throws: ConfigurationRefusal.self) { try group.applying(conversion) }
  }

  @Test func aFullVoterMustRemain() {
    func failures(_ voters: Int, witnesses: [Int], down: [Int] = []) -> Int? {
      let group = Configuration(voters: (0..<voters).map(n), witnesses: witnesses.map(n))
      return FaultTolerance(group) { down.contains($0.slot) ? .absent : .effective }.failures
    }
    #expect(failures(3, witnesses: [2]) == 1 && failures(3, witnesses: [2], down: [1]) == 0)
    #expect(failures(5, witnesses: [3, 4]) == 2 && failures(5, witnesses: [3, 4], down: [0, 1]) == 0)
  }
}

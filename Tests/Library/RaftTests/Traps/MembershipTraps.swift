import Testing

@testable import Raft

/// Configuration changes.
@Suite struct MembershipTraps {
  private let addLearner = ConfigurationChange([.addLearner(n(8))])

  @Test func aNewLeaderFirstCommitsAnEntryOfItsOwn() {
    var leader = Solo(voters: 3, terms: [1, 1], commit: 2)
    leader.lead()
    #expect(throws: ConfigurationRefusal.changePending(at: LogIndex(3))) { _ = try leader.node.propose(addLearner) }
    leader.autoApply = false
    leader.receive(accepted(2, 3))
    #expect(throws: ConfigurationRefusal.self) { _ = try leader.node.propose(addLearner) }
    leader.autoApply = true
    leader.turn { _, _ in }
    #expect(throws: Never.self) { _ = try leader.node.propose(addLearner) }
    #expect(throws: ConfigurationRefusal.changePending(at: LogIndex(4))) {
      _ = try leader.node.propose(ConfigurationChange([.remove(n(2))]))
    }
  }

  @Test func aSecondConfigurationEntryRequiresTheCommitOfTheFirst() {
    func entries() -> [Entry] {
      [
        Entry(term: Term(1), payload: .configuration(ConfigurationChange([.addLearner(n(5))]))),
        Entry(term: Term(1), payload: .configuration(ConfigurationChange([.addLearner(n(6))]))),
      ]
    }
    var node = Solo(voters: 3)
    #expect(node.receive(append(1, after: 0, 0, entries: entries())).isEmpty)
    #expect(node.log.isEmpty)
    #expect(node.receive(append(1, after: 0, 0, entries: [entries()[0]], round: 2)).acceptances == [1])
    #expect(node.receive(append(1, after: 1, 1, entries: [entries()[1]], round: 3)).isEmpty)
    #expect(node.receive(append(1, after: 1, 1, entries: [entries()[1]], commit: 1, round: 4)).acceptances == [2])
    #expect(node.disk.hardState.commit == LogIndex(1), "the commit index became durable with the entry")
  }

  private func leaves(_ node: RaftNode) -> Int {
    var count = 0
    var index = node.firstIndex
    while index <= node.lastPosition.index {
      if case .configuration(let change) = node.entry(at: index).payload, change.leavesJoint { count += 1 }
      index = index.next
    }
    return count
  }

  @Test func theJointConfigurationIsLeftOnce() throws {
    var leader = Solo(voters: 3)
    leader.lead()
    leader.receive(accepted(1, 1))
    leader.turn { node, _ in
      _ = try? node.propose(ConfigurationChange([.addLearner(n(5))], transition: .jointThenLeave))
    }
    leader.receive(accepted(1, 2))
    #expect(leader.node.configuration.isJoint && leaves(leader.node) == 1)
    leader.turn { node, now in node.applied(through: node.applicableIndex, at: now) }
    leader.turn { node, now in try? node.transferLeadership(to: n(1), at: now) }
    leader.turn { node, now in try? node.transferLeadership(to: n(2), at: now) }
    #expect(throws: ConfigurationRefusal.self) { _ = try leader.node.propose(.leaveJoint) }
    #expect(leaves(leader.node) == 1)
    leader.receive(accepted(1, 3))
    #expect(!leader.node.configuration.isJoint && leaves(leader.node) == 1)
    #expect(throws: (any Error).self) { _ = try leader.node.propose(.leaveJoint) }
  }

  @Test func aNewLeaderLeavesTheJointConfiguration() throws {
    var group = TestGroup(voters: 3, spare: 2)
    group.elect(0)
    let change = ConfigurationChange([.remove(n(0)), .addVoter(n(3)), .addVoter(n(4))])
    try group.with(0) { node, _ in _ = try node.propose(change) }
    // All members enter the joint configuration; the leader dies before it replicates the entry that leaves it.
    group.isLost = { envelope in
      guard case .appendEntries(let message) = envelope.message else { return false }
      return message.entries.contains {
        if case .configuration(let change) = $0.payload { change.leavesJoint } else { false }
      }
    }
    group.run(for: .milliseconds(500))
    #expect(group[1].configuration.isJoint && group[2].configuration.isJoint)
    group.crash(0)
    group.isLost = { _ in false }
    group.run(for: .seconds(12))
    for slot in 1...4 {
      #expect(group[slot].configuration == Configuration(voters: (1...4).map(n)))
    }
    #expect(group.violations.isEmpty)
  }

  @Test func leavingTheJointConfigurationResumesAfterAnAbortedTransfer() {
    var leader = Solo(voters: 3)
    leader.lead()
    leader.receive(accepted(1, 1))
    leader.turn { node, _ in
      _ = try? node.propose(ConfigurationChange([.addLearner(n(5))], transition: .jointThenLeave))
    }
    leader.turn { node, now in try? node.transferLeadership(to: n(1), at: now) }
    leader.receive(accepted(1, 2), from: 2)
    #expect(leader.node.configuration.isJoint && leaves(leader.node) == 0)
    leader.receive(beaten(1), from: 1)
    for _ in 0..<8 where leader.node.state.transfer != nil {
      leader.timeOut()
      for slot in 1...2 { leader.receive(beaten(1), from: slot) }
    }
    #expect(leader.node.state.transfer == nil && leaves(leader.node) == 1)
  }

  @Test func aRejectedChangeLeavesNoTrace() {
    var leader = Solo(voters: 3)
    leader.lead()
    leader.receive(accepted(1, 1))
    leader.turn { node, _ in _ = try? node.propose(addLearner) }
    let end = leader.node.lastPosition
    #expect(throws: ConfigurationRefusal.changePending(at: end.index)) {
      _ = try leader.node.propose(ConfigurationChange([.remove(n(1))]))
    }
    leader.receive(accepted(1, 2))
    #expect(throws: ConfigurationRefusal.invalidStep(.remove(n(7)))) {
      _ = try leader.node.propose(ConfigurationChange([.remove(n(7))]))
    }
    #expect(throws: ConfigurationRefusal.notJoint) { _ = try leader.node.propose(.leaveJoint) }
    #expect(leader.node.lastPosition == end)
  }

  @Test func aTruncatedConfigurationIsForgotten() {
    var node = Solo(voters: 3, terms: [1])
    let entry = Entry(term: Term(1), payload: .configuration(ConfigurationChange([.remove(n(1))])))
    node.receive(append(1, after: 1, 1, entries: [entry]))
    #expect(node.node.pendingConfigurations == [LogIndex(2)])
    node.receive(append(2, after: 1, 1, [2]), from: 2)
    #expect(node.node.pendingConfigurations.isEmpty, "an entry that is gone is waited for, or barred from its place")
    node.receive(append(2, after: 2, 2, commit: 2, round: 2), from: 2)
    #expect(node.node.configuration.voters.count == 3 && node.node.appliedIndex == LogIndex(2))
    node.timeOut()
    #expect(node.node.role == .preCandidate)
  }

  @Test func anOlderChangeIsNotAppliedToANewerSnapshot() {
    var node = Solo(voters: 3, terms: [1, 1], changes: [2: ConfigurationChange([.remove(n(2))])])
    node.autoApply = false
    node.receive(beat(1, commit: 2))
    let newer = Configuration(voters: [n(0), n(1), n(4)], learners: [n(5)])
    node.receive(install(1, at(9, 1), newer, round: 2))
    #expect(node.chunks.count == 1)
    node.autoApply = true
    node.turn { node, now in
      node.snapshotInstalled(SnapshotDescription(last: at(9, 1), configuration: newer), at: now)
    }
    #expect(node.node.configuration == newer && node.node.appliedIndex == LogIndex(9))
    #expect(node.node.pendingConfigurations.isEmpty && node.node.progress[5].isMember)
  }

  @Test func aSnapshotIsDescribedByTheConfigurationAtItsIndex() {
    var node = Solo(
      voters: 3, terms: [1, 1, 1, 1, 1], commit: 5,
      changes: [2: ConfigurationChange([.addLearner(n(5))]), 4: ConfigurationChange([.addLearner(n(6))])])
    node.turn { _, _ in }
    #expect(node.node.appliedIndex == LogIndex(5))
    // Snapshots are written slowly: the state machine has moved on when one is reported.
    for (index, learners) in [(1, []), (3, [5]), (4, [5, 6])] as [(UInt64, [Int])] {
      node.node.compact(snapshotAt: LogIndex(index), keepingFrom: LogIndex(index))
      #expect(node.node.snapshot.last.index == LogIndex(index))
      #expect(node.node.snapshot.configuration.learners == learners.map(n))
    }
    #expect(node.node.configuration.learners == [n(5), n(6)])
  }

  @Test(arguments: [true, false]) func aJoinerLearnsTheConfiguration(isCompacted: Bool) throws {
    var group = TestGroup(voters: 2, spare: 1)
    group.elect(0)
    _ = try group.propose(0, bytes("a"))
    group.deliverAll()
    // The joiner gets either a snapshot from before it was added, or only the log.
    if isCompacted { group.snapshot(0) }
    try group.with(0) { node, _ in _ = try node.propose(ConfigurationChange([.addVoter(n(2))])) }
    for _ in 0..<200 {
      group.run(for: .milliseconds(20))
      let voters = group[2].configuration.voters
      #expect(voters.isEmpty || voters == [n(0), n(1)] || voters == [n(0), n(1), n(2)])
    }
    #expect(group[2].configuration.voters.count == 3 && group[2].appliedIndex == group[0].appliedIndex)
    #expect(group.leaders == [0] && group.violations.isEmpty)
    group.crash(2)
    group.restart(2)
    #expect(group[2].configuration.voters.count == 3)
  }

  @Test func rolesAreRestoredFromSnapshots() {
    var promoted = Solo(3, voters: 3, learners: 1)
    promoted.timeOut()
    #expect(promoted.node.role == .follower, "a learner does not campaign")
    for (last, configuration) in [
      (at(5, 1), Configuration(voters: (0...3).map(n))), (at(9, 1), joint([0, 1], from: [0, 1, 3])),
    ] {
      promoted.receive(install(1, last, configuration))
      promoted.turn { node, now in
        node.snapshotInstalled(SnapshotDescription(last: last, configuration: configuration), at: now)
      }
      promoted.timeOut()
      #expect(promoted.node.role == .preCandidate)
      promoted.receive(beat(1, round: last.index.rawValue))
    }
    promoted.receive(install(1, at(12, 1), Configuration(voters: [n(0)], learners: [n(3)])))
    promoted.turn { node, now in
      node.snapshotInstalled(
        SnapshotDescription(last: at(12, 1), configuration: Configuration(voters: [n(0)], learners: [n(3)])), at: now)
    }
    promoted.timeOut()
    #expect(promoted.node.role == .follower)
  }

  @Test func aDemotedVoterVotesUntilTheEndAndALaggardIsNotPromoted() throws {
    let start = Configuration(voters: [n(0), n(1), n(2)])
    let between = try start.applying(
      ConfigurationChange([.addLearner(n(1)), .addVoter(n(3))], transition: .jointThenLeave))
    #expect(between.isVoter(n(1)) && between.learners.isEmpty && between.learnersNext == [n(1)])
    #expect(between.members.contains(n(1)))
    #expect(try between.applying(.leaveJoint) == Configuration(voters: [n(0), n(2), n(3)], learners: [n(1)]))

    var leader = Solo(voters: 1, learners: 1) { $0.promotionLag = 3 }
    leader.lead()
    for _ in 0..<8 { leader.turn { node, _ in _ = try? node.propose([1]) } }
    let promotion = ConfigurationChange([.addVoter(n(1))])
    #expect(throws: ConfigurationRefusal.learnerBehind(n(1), lag: 9)) { _ = try leader.node.propose(promotion) }
    #expect(!leader.events.contains(.learnerCaughtUp(n(1))))
    leader.receive(accepted(1, 6))
    #expect(leader.events.filter { $0 == .learnerCaughtUp(n(1)) }.count == 1)
    leader.turn { node, _ in _ = try? node.propose(promotion) }
    #expect(leader.node.configuration.voters == [n(0), n(1)])
  }

  @Test func theLastVoterStaysAndTwoBecomeOne() throws {
    var group = TestGroup(voters: 2)
    group.elect(0)
    #expect(throws: ConfigurationRefusal.noVotersLeft) {
      _ = try group[0].propose(ConfigurationChange([.remove(n(0)), .remove(n(1))]))
    }
    try group.with(0) { node, _ in _ = try node.propose(ConfigurationChange([.remove(n(1))])) }
    group.deliverAll()
    group.crash(1)
    _ = try group.propose(0, bytes("alone"))
    #expect(group.commands(0) == [bytes("alone")])
    #expect(throws: ConfigurationRefusal.noVotersLeft) {
      _ = try group[0].propose(ConfigurationChange([.remove(n(0))]))
    }
    group.crash(0)
    group.restart(0)
    group.run(for: .seconds(5))
    #expect(group.leaders == [0])
  }

  /// Found by a random schedule: a leader that removed itself left immediately, with a longer log than the other
  /// voter's.
  @Test func twoVotersBecomeOneWhenTheLeaderIsRemoved() throws {
    var group = TestGroup(voters: 2)
    group.elect(0)
    try group.with(0) { node, _ in _ = try node.propose(ConfigurationChange([.remove(n(0))])) }
    // The entry arrives and is acknowledged; everything after it is lost for a while.
    var appends = 0
    var mailbox = group.mailbox
    group.mailbox = []
    while !mailbox.isEmpty {
      let envelope = mailbox.removeFirst()
      if case .appendEntries = envelope.message { appends += 1 }
      if appends > 1 && envelope.to == n(1) { continue }
      if envelope.to == n(0) { for _ in 0..<3 { _ = try? group[0].propose([1]) } }
      group.deliver(envelope)
      mailbox += group.mailbox
      group.mailbox = []
    }
    #expect(group[0].configuration.voters == [n(1)] && group[1].configuration.voters.count == 2)
    #expect(group[0].lastPosition.index > group[1].lastPosition.index)
    // The machine is shut down as soon as it steps down, as an operator would do.
    for _ in 0..<100 where group[0].role == .leader { group.run(for: .milliseconds(20)) }
    #expect(group[0].role == .follower)
    group.crash(0)
    group.run(for: .seconds(10))
    #expect(group.leaders == [1] && group[1].configuration.voters == [n(1)])
  }

  /// Found by a random schedule: the leader that removed itself crashed before the other voter knew.
  @Test(arguments: [true, false]) func aRemovedMemberReportsItsCommitIndex(usesPreVote: Bool) {
    var group = TestGroup(voters: 2) { $0.usesPreVote = usesPreVote }
    let removal = Entry(term: Term(1), payload: .configuration(ConfigurationChange([.remove(n(0))])))
    let other = Entry(term: Term(1), payload: .empty)
    group.members[0].disk.entries = [removal, other, other]
    group.members[0].disk.hardState = HardState(term: Term(1), commit: LogIndex(1))
    group.members[1].disk.entries = [removal]
    group.members[1].disk.hardState = HardState(term: Term(1))
    group.restart(0)
    group.restart(1)
    group.run(for: .seconds(10))
    #expect(group.leaders == [1] && group[1].configuration.voters == [n(1)])
    #expect(group.violations.isEmpty)
  }

  @Test func aRemovedLeaderStepsDown() throws {
    var group = TestGroup(voters: 3)
    group.elect(0)
    try group.with(0) { node, _ in _ = try node.propose(ConfigurationChange([.remove(n(0))])) }
    group.deliverAll()
    #expect(group[0].role == .follower)
    #expect(throws: ProposalRefusal.self) { _ = try group[0].propose([1]) }
    _ = group.intercept { _ in true }
    group.run(for: .seconds(8))
    #expect(group.leaders.count == 1 && group.leaders != [0])
    #expect(group[1].configuration.voters == [n(1), n(2)])
  }

  @Test func halvesWithoutACommonVoterAreLegal() throws {
    var group = TestGroup(voters: 3, spare: 3)
    group.elect(0)
    _ = try group.propose(0, bytes("a"))
    let steps =
      (0..<3).map { ConfigurationChange.Step.remove(n($0)) }
      + (3..<6).map { ConfigurationChange.Step.addVoter(n($0)) }
    try group.with(0) { node, _ in _ = try node.propose(ConfigurationChange(steps)) }
    group.run(for: .seconds(12))
    let leader = try #require(group.leaders.first)
    #expect(leader >= 3 && group[leader].configuration == Configuration(voters: (3..<6).map(n)))
    _ = try group.propose(leader, bytes("b"))
    group.deliverAll()
    for slot in 3..<6 { #expect(group.commands(slot) == [bytes("a"), bytes("b")]) }
    #expect(group.violations.isEmpty)
  }

  @Test func aNewMemberCountsAsHeardFrom() throws {
    var leader = Solo(voters: 1)
    leader.lead()
    while leader.now < .zero + .seconds(9) { leader.timeOut() }
    leader.turn { node, _ in _ = try? node.propose(ConfigurationChange([.addVoter(n(1))])) }
    #expect(leader.node.configuration.voters.count == 2)
    let added = leader.now
    while leader.now < added + .milliseconds(900) { leader.timeOut() }
    #expect(leader.node.role == .leader)
    while leader.now < added + .milliseconds(2_200) { leader.timeOut() }
    #expect(leader.node.role != .leader, "a voter that never speaks is no quorum")
  }

  @Test func aPromotedLearnerWithTheLongestLogLearnsThatItVotes() throws {
    var group = TestGroup(voters: 2, learners: 1)
    group.elect(0)
    group.run(for: .seconds(1))
    // The learner gets the promotion and a later entry, but never their commit. The other voter gets only the promotion.
    let promotion = try group.with(0) { node, _ in try node.propose(ConfigurationChange([.addVoter(n(2))])) }
    _ = try group.propose(0, [7])
    group.isLost = { envelope in
      switch envelope.message {
      case .appendEntries(let append):
        envelope.to == n(2) ? append.commit >= promotion.index : append.lastIndex > promotion.index
      case .heartbeat: envelope.to == n(2)
      default: false
      }
    }
    group.run(for: .milliseconds(500))
    group.crash(0)
    group.isLost = { _ in false }
    try #require(group[1].configuration.isVoter(n(2)) && !group[2].configuration.isVoter(n(2)))
    try #require(group[2].lastPosition > group[1].lastPosition)
    group.run(for: .seconds(10))
    #expect(group.leaders == [2] && group.violations.isEmpty)
  }
}

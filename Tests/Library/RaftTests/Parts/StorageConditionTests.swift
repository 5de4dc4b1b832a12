import Testing

@testable import Raft

@Suite("Members whose storage is nearly full or stalled") struct StorageConditionTests {
  /// A group led by member 0 in which every follower has acknowledged a heartbeat.
  private func group(voters: Int = 3) -> TestGroup {
    var group = TestGroup(voters: voters)
    group.elect(0)
    group.run(for: group.settings.heartbeatInterval * 2)
    return group
  }

  private func fill(_ slot: Int, _ isNearlyFull: Bool = true, in group: inout TestGroup) {
    group.with(slot) { node, now in node.setStorageNearlyFull(isNearlyFull, at: now) }
  }

  /// Runs the group for a few heartbeat intervals.
  private func tick(_ group: inout TestGroup) { group.run(for: group.settings.heartbeatInterval * 3) }

  // MARK: Leaders

  @Test("A leader whose disk is nearly full immediately transfers leadership to a member with free space")
  func handsOver() throws {
    var group = group()
    fill(1, in: &group)
    tick(&group)
    let term = group[0].term
    _ = try group.propose(0, bytes("before"))
    fill(0, in: &group)
    group.deliverAll()
    #expect(group.leaders == [2] && group[2].term == term.next)
    #expect(group[0].counters.storageHandovers == 1)
    _ = try group.propose(2, bytes("after"))
    tick(&group)
    for slot in 0..<3 { #expect(group.commands(slot) == [bytes("before"), bytes("after")]) }
    #expect(group.leaders == [2] && group.violations.isEmpty)
  }

  @Test("If all disks are nearly full, the leader stays and serves reads until one has free space")
  func staysWhenAllAreFull() throws {
    var group = group()
    for slot in [1, 2, 0] {
      fill(slot, in: &group)
      tick(&group)
    }
    let term = group[0].term
    group.run(for: .seconds(30))
    #expect(group.leaders == [0] && group[0].term == term && group[0].counters.storageHandovers == 0)
    group.with(0) { node, now in node.requestReadIndex(ReadID(1), at: now) }
    group.deliverAll()
    #expect(group.members[0].reads.last?.index != nil)
    fill(2, false, in: &group)
    tick(&group)
    #expect(group.leaders == [2] && group.violations.isEmpty)
  }

  @Test("A node elected with a nearly full disk transfers leadership as soon as another member responds")
  func handsOverAfterElection() {
    var group = TestGroup(voters: 3)
    fill(0, in: &group)
    // The host requests the campaign, so the node does not defer to the others.
    group.with(0) { node, now in node.campaign(at: now) }
    group.deliverAll()
    #expect(group.leaders == [0])
    tick(&group)
    #expect(group.leaders.count == 1 && group.leaders != [0])
  }

  @Test("After a failed transfer, the leader tries a different successor")
  func asksAnother() {
    var group = group()
    group.isLost = { if case .timeoutNow = $0.message { $0.to == n(1) } else { false } }
    fill(0, in: &group)
    group.deliverAll()
    #expect(group[0].state.transfer?.target == n(1) && group.leaders == [0])
    group.run(for: group.settings.electionTimeout.upperBound * 3)
    #expect(group.leaders == [2] && group[0].counters.storageHandovers == 2)
  }

  @Test("A leader whose writes stall transfers leadership in about the time that its crash would cost")
  func stalledLeader() throws {
    var group = group()
    group.members[0].autoPersist = false
    _ = try group.propose(0, bytes("a"))
    group.deliverAll()
    let timeout = group.settings.electionTimeout.lowerBound + .seconds(1)
    group.run(for: timeout - group.settings.heartbeatInterval)
    #expect(group.leaders == [0] && group[0].storageCondition == .sound)
    #expect(group[0].writeStandstill > timeout / 2)
    group.run(for: group.settings.heartbeatInterval * 3)
    #expect(group.leaders.count == 1 && group.leaders != [0])
    let successor = try #require(group.leaders.first)
    // The others continue without it, and it neither votes nor campaigns.
    _ = try group.propose(successor, bytes("b"))
    tick(&group)
    #expect(group.commands(successor) == [bytes("a"), bytes("b")] && group.commands(0).isEmpty)
    #expect(group[0].storageCondition == .sound)
    group.run(for: group.settings.electionTimeout.upperBound * 2 - timeout)
    #expect(group[0].storageCondition == .stalled)
    group.crash(successor)
    group.run(for: .seconds(20))
    #expect(group.leaders.isEmpty && group[0].role == .follower)
    // Once its writes are durable it is a member like any other.
    group.members[0].autoPersist = true
    group.persist(0)
    group.run(for: .seconds(10))
    #expect(group.leaders.count == 1 && group[0].storageCondition == .sound && group.violations.isEmpty)
    #expect(group.commands(0) == [bytes("a"), bytes("b")])
  }

  @Test("A leader whose writes stall stays if the others are not a quorum without it")
  func stalledLeaderOfTwo() throws {
    var group = group(voters: 2)
    group.members[0].autoPersist = false
    _ = try group.propose(0, bytes("a"))
    group.run(for: .seconds(20))
    #expect(group.leaders == [0] && group[0].storageCondition == .stalled)
    #expect(group[0].counters.storageHandovers == 0)
  }

  @Test("Only a leader that can still apply writes pauses between its attempts", arguments: [false, true])
  func pausesBetweenAttempts(isStalled: Bool) {
    var (succession, state) = (Succession(), ReplicationState.leading())
    state.log.append(state.log[LogIndex(1)])
    for slot in state.peers { state.place(slot, at: 2) }
    let own = LeaderPenalty(storage: isStalled ? .stalled : .nearlyFull, isSlow: false, isLeaving: false)
    #expect(succession.successor(fitterThan: own, state) == n(1))
    state.wait(state.settings.timeouts.leadershipTransfer)
    #expect(succession.successor(fitterThan: own, state) == (isStalled ? n(2) : nil))
  }

  // MARK: Elections

  @Test("A member whose disk is nearly full lets the others campaign first", arguments: 1...10 as ClosedRange<UInt64>)
  func othersFirst(seed: UInt64) {
    var group = TestGroup(voters: 3, seed: seed)
    fill(0, in: &group)
    group.run(for: .seconds(30))
    #expect(group.leaders.count == 1 && group.leaders != [0])
    #expect(!group.members[0].events.contains { if case .campaignStarted = $0 { true } else { false } })
  }

  @Test("A member whose disk is nearly full is still elected if no other node can be")
  func lastResort() throws {
    var full = TestGroup(voters: 3)
    for slot in 0..<3 { fill(slot, in: &full) }
    full.run(for: .seconds(20))
    #expect(full.leaders.count == 1)

    // It is the only node with all committed entries.
    var group = group()
    group.crash(2)
    _ = try group.propose(0, bytes("a"))
    tick(&group)
    fill(1, in: &group)
    group.crash(0)
    group.restart(2)
    var leaders: Set<Int> = []
    for _ in 0..<200 {
      group.run(for: .milliseconds(100))
      leaders.formUnion(group.leaders)
    }
    #expect(leaders == [1, 2] && group.leaders == [2], "1 is elected, brings 2 up to date and hands over")
    #expect(group.commands(2) == [bytes("a")])

    var alone = Solo(voters: 1)
    alone.turn { node, now in node.setStorageNearlyFull(true, at: now) }
    alone.timeOut()
    #expect(alone.node.role == .leader)
  }

  @Test("A member whose disk is nearly full votes, and campaigns normally once space is freed")
  func votes() {
    var member = Solo(voters: 3)
    member.turn { node, now in node.setStorageNearlyFull(true, at: now) }
    #expect(member.receive(ask(1, .zero)).votes == [true])
    member.timeOut()
    #expect(member.node.role == .follower)
    member.turn { node, now in node.setStorageNearlyFull(false, at: now) }
    member.timeOut()
    #expect(member.node.role == .preCandidate)
  }

  @Test("A member reports its storage condition to the leader")
  func answers() {
    var member = Solo(voters: 3)
    func storage(_ sent: [Envelope]) -> [StorageCondition] {
      sent.compactMap { if case .heartbeatResponse(let answer) = $0.message { answer.storage } else { nil } }
    }
    #expect(storage(member.receive(beat(1, round: 1))) == [.sound])
    member.turn { node, now in node.setStorageNearlyFull(true, at: now) }
    #expect(storage(member.receive(beat(1, round: 2))) == [.nearlyFull])
    member.autoPersist = false
    member.receive(append(1, after: 0, 0, [1], round: 3))
    member.wait(.milliseconds(4_001))
    #expect(storage(member.receive(beat(1, round: 4))) == [.stalled])
    // If it obeyed TimeoutNow, it would depose the leader and could not win.
    member.receive(.timeoutNow(TimeoutNow(term: Term(1), last: at(1, 1))))
    #expect(member.node.role == .follower && member.node.term == Term(1))
    member.persist()
    #expect(storage(member.receive(beat(1, round: 5))) == [.nearlyFull])
  }
}

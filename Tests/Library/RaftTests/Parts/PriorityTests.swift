import Testing

@testable import Raft

@Suite("Leadership moves to the healthy voter with the highest priority") struct PriorityTests {
  /// The first voter leads.
  private func group(_ priorities: [UInt8]) -> TestGroup {
    var group = TestGroup(voters: priorities.count)
    for (slot, priority) in priorities.enumerated() { group.members[slot].node.priority = priority }
    group.elect(0)
    return group
  }

  /// How many seconds pass until a voter leads; nil after the limit.
  private func wait(for slot: Int, in group: inout TestGroup, limit: Double = 100) -> Double? {
    let start = group.now
    while group.leaders != [slot], (group.now - start).seconds < limit { group.run(for: .milliseconds(100)) }
    return group.leaders == [slot] ? (group.now - start).seconds : nil
  }

  @Test func theHighestTakesOverOnceItHasBeenFitForAWhile() throws {
    var group = group([1, 2, 3])
    let waited = try #require(wait(for: 2, in: &group))
    #expect((4..<4.6).contains(waited))
    let term = group[2].term
    group.run(for: .seconds(60))
    #expect(group.leaders == [2] && term == Term(2) && group[2].term == term && group.violations.isEmpty)
  }

  @Test(arguments: [[1, 1, 1], [0, 0, 0], [2, 2, 1]] as [[UInt8]])
  func noTransferWithoutAHigherPriority(priorities: [UInt8]) {
    var group = group(priorities)
    group.run(for: .seconds(60))
    #expect(group.leaders == [0] && group[0].term == Term(1))
  }

  @Test func aLeaderWithPriorityZeroLeadsOnlyUntilAnotherCan() throws {
    var group = group([0, 0, 1])
    group.crash(2)
    group.run(for: .seconds(10))
    #expect(group.leaders == [0])
    group.restart(2)
    let waited = try #require(wait(for: 2, in: &group))
    #expect(waited < 1.2)
  }

  @Test func prioritiesThatChangeTogetherCauseOneTransfer() {
    var group = group([3, 2, 1])
    group.run(for: .seconds(10))
    (group.members[0].node.priority, group.members[2].node.priority) = (1, 3)
    group.run(for: .seconds(10))
    #expect(group.leaders == [2] && group[2].term == Term(2))
  }

  @Test func healthOutranksPriority() {
    var group = group([1, 1, 3])
    group.with(2) { node, now in node.prepareToLeave(at: now) }
    group.run(for: .seconds(30))
    #expect(group.leaders == [0] && group[0].successors == [n(1), n(2)] && !group[0].awaitsTakeover)
  }

  @Test func aVoterThatLagsDoesNotTakeOver() throws {
    var group = group([1, 1, 3])
    group.members[2].autoPersist = false
    _ = try group.propose(0, bytes("a"))
    group.run(for: .seconds(30))
    #expect(group.leaders == [0] && group[0].term == Term(1))
  }

  @Test func aLeaderThatLeavesChoosesByPriority() {
    var group = group([5, 1, 3, 2, 0])
    group.run(for: .seconds(1))
    #expect(group[0].successors == [n(2), n(3), n(1), n(4)])
    group.with(0) { node, now in node.prepareToLeave(at: now) }
    group.run(for: .seconds(30))
    #expect(group.leaders == [2] && group[2].term == Term(2))
  }

  @Test func theWaitQuadruplesWithEachFailure() throws {
    var group = group([1, 1, 2])
    _ = wait(for: 2, in: &group)
    for expected in [4.0, 16, 64] {
      group.run(for: .seconds(1))
      group.crash(2)
      group.run(for: .seconds(8))
      group.restart(2)
      group.members[2].node.priority = 2
      let waited = try #require(wait(for: 2, in: &group))
      #expect((expected..<expected + 1).contains(waited))
    }
    #expect(group.violations.isEmpty)
  }
}

import Testing

@testable import Raft

@Suite("Leaders that are leaving, or whose disk is very slow") struct HandoverTests {
  private func group(voters: Int = 3) -> TestGroup {
    var group = TestGroup(voters: voters)
    group.elect(0)
    group.run(for: group.settings.heartbeatInterval * 2)
    return group
  }

  /// Proposes once per write of the slow members, each of which takes 1.8 s.
  private func write(_ count: Int, slow: [Int], in group: inout TestGroup) throws {
    for slot in slow { group.members[slot].autoPersist = false }
    for _ in 0..<count {
      _ = try group.propose(try #require(group.leaders.first), bytes("a"))
      group.run(for: .milliseconds(1_800))
      for slot in slow { group.persist(slot) }
      group.deliverAll()
    }
    for slot in slow { group.members[slot].autoPersist = true }
    group.run(for: group.settings.heartbeatInterval * 3)
  }

  @Test("Leadership ends up with the voter that is not leaving", arguments: [[1, 0], [0, 1], [2, 0], [0, 2]])
  func twoNotices(order: [Int]) {
    var group = group()
    for slot in order { group.with(slot) { node, now in node.prepareToLeave(at: now) } }
    group.run(for: .seconds(1))
    #expect(group.leaders == [1, 2].filter { !order.contains($0) } && group.violations.isEmpty)
    #expect(group[0].counters.storageHandovers == 0)
  }

  @Test("Leadership stays put when all voters are leaving")
  func allLeave() {
    var group = group()
    let term = group[0].term
    for slot in [2, 1, 0] {
      group.with(slot) { node, now in node.prepareToLeave(at: now) }
      group.run(for: group.settings.heartbeatInterval * 2)
    }
    group.run(for: .seconds(30))
    #expect(group.leaders == [0] && group[0].term == term)
  }

  @Test("A leader transfers leadership after two slow writes in a row, and not after one", arguments: [1, 2])
  func slowLeader(writes: Int) throws {
    var group = group()
    try write(writes, slow: [0], in: &group)
    #expect(group.leaders.count == 1 && (group.leaders == [0]) == (writes == 1))
    #expect(group[0].counters.storageHandovers == writes - 1 && group.violations.isEmpty)
  }

  @Test("A slow leader stays unless the fast voters are a quorum", arguments: [[0, 1], [0, 1, 2]])
  func slowMajority(slow: [Int]) throws {
    var group = group()
    try write(4, slow: slow, in: &group)
    #expect(
      group[0].writes.sustainedWriteTime == .milliseconds(1_800) && group.leaders == [0]
        && group[0].counters.storageHandovers == 0)
  }
}

import Testing

@testable import Raft

@Suite("A member on a copy of its storage elects no leader that lacks a write") struct ProvisionalVoteTests {
  @Test func anOldCopyAndAVoterThatLagsElectNobody() throws {
    var group = TestGroup(voters: 3)
    group.elect(0)
    group.run(for: .seconds(1))
    group.crash(2)
    let copy = group.members[1].disk
    _ = try group.propose(0, [7])
    group.run(for: .seconds(1))
    for slot in [0, 1] { group.crash(slot) }
    group.members[1].disk = copy
    for slot in [1, 2] { group.restart(slot, seed: UInt64(slot)) }
    group[1].isProvisional = true
    group.run(for: .seconds(20))
    #expect(group.leaders.isEmpty)
    group.restart(0)
    group.run(for: .seconds(20))
    #expect(group.commands(1) == [[7]] && group.commands(2) == [[7]] && !group[1].isProvisional)
  }

  @Test(arguments: [1, 2, 3, 5]) func aGroupThatIsCopiedWholeStarts(voters: Int) {
    var group = TestGroup(voters: voters)
    for slot in 0..<voters { group[slot].isProvisional = true }
    group.run(for: .seconds(10))
    #expect(group.leaders.count == 1 && (0..<voters).allSatisfy { !group[$0].isProvisional })
  }

  @Test func anIdleLeaderConfirmsAMemberThatWasMoved() {
    var group = TestGroup(voters: 3)
    group.elect(0)
    group.run(for: .seconds(1))
    group.restart(1)
    group[1].isProvisional = true
    group.run(for: .seconds(1))
    group.crash(0)
    group.run(for: .seconds(10))
    #expect(group.leaders.count == 1)
  }
}

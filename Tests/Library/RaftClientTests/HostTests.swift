import Raft
import Testing

/// What a program that hosts a group relies on since d637354.
@Suite struct HostTests {
  private func lists(_ host: Host) -> [[UInt8]] { host.members.map(\.list) }

  @Test func aGroupElectsALeaderAndKeepsWhatItIsTold() throws {
    var host = try Host(voters: 3, of: 3)
    host.run(for: .seconds(2))
    let leader = try #require(host.leader)
    let position = try host.with(leader) { node, _ in try node.propose([1, 2]) }
    host.run(for: .milliseconds(100))
    #expect(lists(host) == [[1, 2], [1, 2], [1, 2]])
    #expect(host.members.allSatisfy { $0.node.commitIndex == position.index && $0.node.fault == nil })

    host.with(leader) { node, now in node.requestReadIndex(ReadID(7), at: now) }
    host.run(for: .milliseconds(100))
    #expect(host.members[leader.slot].reads == [ReadOutcome(id: ReadID(7), index: position.index)])

    let follower = try #require(host.members.first { $0.node.id != leader }?.node.id)
    #expect(throws: ProposalRefusal.notLeader(hint: leader)) {
      try host.with(follower) { node, _ in try node.propose([3]) }
    }
  }

  @Test func leadershipIsHandedOverAndTakenWhenALeaderIsGone() throws {
    var host = try Host(voters: 3, of: 3)
    host.run(for: .seconds(2))
    let first = try #require(host.leader)
    let second = NodeID(UInt32((first.slot + 1) % 3))
    try host.with(first) { node, now in try node.transferLeadership(to: second, at: now) }
    host.run(for: .milliseconds(100))
    #expect(host.leader == second)
    #expect(
      host.members[second.slot].events.contains { if case .campaignStarted(.transfer, _) = $0 { true } else { false } })

    host.absent = [second]
    host.run(for: .seconds(3))
    let third = try #require(host.leader)
    _ = try host.with(third) { node, _ in try node.propose([5]) }
    host.absent = []
    host.run(for: .seconds(1))
    #expect(lists(host) == [[5], [5], [5]])
  }

  @Test func membersJoinBySnapshotAndStartAgainFromTheirDisks() throws {
    var host = try Host(voters: 3, of: 4)
    host.run(for: .seconds(2))
    let leader = try #require(host.leader)
    for byte in UInt8(1)...8 {
      _ = try host.with(leader) { node, _ in try node.propose([byte]) }
      host.run(for: .milliseconds(10))
    }
    host.compact(leader)
    let new = NodeID(3)
    _ = try host.with(leader) { node, _ in try node.propose(ConfigurationChange([.addLearner(new)])) }
    host.run(for: .seconds(2))
    #expect(host.members[3].events.contains { if case .snapshotInstalled = $0 { true } else { false } })
    _ = try host.with(leader) { node, _ in try node.propose(ConfigurationChange([.addVoter(new)])) }
    host.run(for: .seconds(1))
    #expect(host.members.allSatisfy { $0.node.configuration.voters.count == 4 })

    for member in host.members { try host.restart(member.node.id) }
    host.run(for: .seconds(3))
    let next = try #require(host.leader)
    _ = try host.with(next) { node, _ in try node.propose([9]) }
    host.run(for: .seconds(1))
    #expect(lists(host) == Array(repeating: Array(1...9), count: 4))
  }

  @Test func aSecretaryRelaysAndAnObserverReads() throws {
    var host = try Host(voters: 3, of: 3)
    host.hireFleet()
    host.run(for: .seconds(3))
    let leader = try #require(host.leader)
    #expect(host.members[leader.slot].node.fleetAtWork.map(\.node) == [NodeID(100)])
    let position = try host.with(leader) { node, _ in try node.propose([4, 2]) }
    host.run(for: .milliseconds(500))
    #expect(lists(host) == [[4, 2], [4, 2], [4, 2]] && host.observed == [4, 2])
    #expect(host.secretary?.counters.cuts ?? 0 > 0)
    host.read(ReadID(1))
    host.run(for: .milliseconds(500))
    #expect(host.observerReads == [ReadOutcome(id: ReadID(1), index: position.index)])
  }
}

import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Administration from one node's file, which lists only the initial members.
@Suite(.serialized) struct AdministeredGroupTests {
  private let first = NodeID(1)
  private let second = NodeID(2)
  private let third = NodeID(3)
  private let fourth = NodeID(4)

  @Test func aMemberThatJoinedLaterIsFoundAlsoWhenItLeads() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    try await group.start(second, .voter, creates: true)
    let administered = try group.administered(by: first)
    let newcomer = KnownNode(node: second, address: try group.place(of: second))
    #expect(try await administered.add(newcomer, asVoter: true).configuration.voters == [first, second])
    try await administered.transfer(to: second)
    // Another command knows nothing but the file.
    let later = try group.administered(by: first)
    #expect(try await later.leader().node.node == second)
    #expect(await later.roster().current.map(\.node) == [first, second])
    #expect(await later.roster().current.allSatisfy { $0.status != nil })
    #expect(try await later.known(second).address == newcomer.address)
    // The leader transfers leadership before it leaves.
    #expect(try await later.remove(second).configuration.voters == [first])
    #expect(try await later.leader().node.node == first)
    await group.stopAll()
  }

  @Test func faultToleranceCountsOnlyTheVotersThatRun() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let administered = try group.administered(by: leader)
    try await eventually("the voters do not all keep up") {
      try await administered.faultTolerance(given: administered.roster())?.failures == 1
    }
    let stopped = leader == third ? second : third
    await group.stop(stopped)
    let figure = try await administered.faultTolerance(given: administered.roster())
    #expect(figure?.failures == 0 && figure?.ineffective == [stopped])
    await group.stopAll()
  }

  @Test func aMemberThatMovedIsFound() async throws {
    let group = try await TestGroup.voters(3)
    _ = try await group.leader()
    await group.stop(third)
    let before = try group.administered(by: first).configuration.nodes.first { $0.node == third }?.address
    try group.move(third)
    try await group.start(third, .voter)
    let place = try group.place(of: third)
    #expect(place != before)
    try await eventually("the leader does not hear from the member that moved") {
      let leader = try await group.leader()
      return try await group.status(of: leader).members.contains { $0.node == third && $0.isActive }
    }
    try await group.administered(by: first).transfer(to: third)
    let administered = try group.administered(by: second)
    #expect(try await administered.leader().node.address == place)
    #expect(try await administered.known(third).address == place)
    #expect(try await administered.remove(third).configuration.voters == [first, second])
    await group.stopAll()
  }

  @Test func leadershipFollowsAPriorityAndIsNotTransferredAgainstIt() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    let old = try await group.leader()
    let (preferred, administered) = (old == first ? second : first, try group.administered(by: old))
    try await administered.setPriority(3, of: preferred)
    try await administered.setPriority(0, of: old)
    try await eventually("the preferred voter does not lead") { try await group.leader() == preferred }
    try await eventually("the voter with priority 0 is not the last successor") {
      let status = try await group.status(of: preferred)
      return status.priority == 3 && status.successors.count == 2 && status.successors.last == old
    }
    await #expect(throws: GroupProblem.self) { try await administered.transfer(to: old) }
    await group.stopAll()
  }

  @Test func aTransferThatTheLeaderAbortsIsRepeated() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    let leader = try await group.leader()
    let target = leader == first ? second : first
    let host = try #require(group.nodes[leader]).host
    try await host.loop.submit { host.peers.shaper = TimeoutNowDropper(host) }.get()
    try await group.administered(by: leader).transfer(to: target)
    #expect(try await host.loop.submit { (host.peers.shaper as? TimeoutNowDropper)?.hasDropped }.get() == true)
    await group.stopAll()
  }

  @Test func anUnresponsiveNewNodeIsRemovedAgain() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let administered = try group.administered(by: first, timeout: .seconds(2))
    let absent = KnownNode(node: fourth, address: NetworkAddress(host: "127.0.0.1", port: try FreePort.next()))
    let problem = await #expect(throws: GroupProblem.self) { try await administered.add(absent, asVoter: true) }
    guard case .takenOut(fourth, .silent) = problem else {
      Issue.record("found \(String(describing: problem))")
      return
    }
    #expect(try await group.status(of: first).configuration?.members == [first])
    await group.stopAll()
  }

  @Test func aNewNodeIsRemovedAgainWhenTheAdministratorGivesUp() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let administered = try group.administered(by: first)
    let absent = KnownNode(node: fourth, address: NetworkAddress(host: "127.0.0.1", port: try FreePort.next()))
    let work = Task { try await administered.add(absent, asVoter: true) }
    try await eventually("the node does not become a learner") {
      try await group.status(of: first).configuration?.learners == [fourth]
    }
    work.cancel()
    await #expect(throws: GroupProblem.takenOut(fourth, .interrupted)) { try await work.value }
    #expect(try await group.status(of: first).configuration?.members == [first])
    await group.stopAll()
  }

  @Test func aMemberThatLostItsDirectoryIsToldToUseANewNodeID() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    await group.stop(third)
    try group.removeData(of: third)
    try await group.start(third, .voter, creates: true)
    let end = try await #require(group.nodes[third]).waitForEnd()
    #expect(end.failure?.contains("under a new node ID") == true)
    await group.stop(third)
    let refusal = await #expect(throws: NodeStartError.self) { try await group.start(third, .voter, creates: true) }
    #expect(refusal?.description.contains("permanently rejected") == true)
    let administered = try group.administered(by: first)
    #expect(try await administered.remove(third).configuration.members == [first, second])
    #expect(try await administered.leader().status.configuration?.members == [first, second])
    await group.stopAll()
  }

  @Test func aNodeThatRepliesWithAnotherIDIsNotAdded() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let administered = try group.administered(by: first)
    let place = try group.place(of: first)
    await #expect(throws: GroupProblem.cannotJoin(fourth, .otherNode(first, at: place))) {
      try await administered.add(KnownNode(node: fourth, address: place), asVoter: true)
    }
    await #expect(throws: GroupProblem.noMember(fourth, members: [first])) { try await administered.remove(fourth) }
    await #expect(throws: GroupProblem.unknownNode(fourth, known: [first])) { try await administered.known(fourth) }
    await group.stopAll()
    let problem = await #expect(throws: GroupProblem.self) { try await administered.leader() }
    #expect(problem?.isOfNoUse == true)
  }

  /// Waits until node 1 leads and hears from all members.
  private func waitUntilConnected(_ group: TestGroup) async throws {
    try await eventually("not all are connected") {
      try await group.ownStatus(of: group.leader()).members.allSatisfy(\.isActive)
    }
    try await group.administered(by: first).transfer(to: first)
  }

  @Test func aLiveVoterIsNotRemovedWhileAnotherIsDead() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    await group.stop(third)
    let administered = try group.administered(by: first)
    await #expect(throws: GroupProblem.membership(.wouldLoseQuorum(second, unreachable: [third]))) {
      try await administered.remove(second)
    }
    #expect(try await administered.remove(third).configuration.voters == [first, second])
    #expect(try await administered.remove(second).configuration.voters == [first])
    await group.stopAll()
  }

  @Test func aForcedRemovalIsReportedAsUnconfirmed() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    await group.stop(third)
    let result = try await group.administered(by: first).remove(second, isForced: true)
    #expect(result.configuration.voters == [first, third] && !result.isConfirmed)
    await group.stopAll()
  }

  @Test(arguments: [false, true]) func aVoterIsReplaced(isDead: Bool) async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    if isDead { await group.stop(first) }
    try await group.start(fourth, .voter, creates: true)
    let newcomer = KnownNode(node: fourth, address: try group.place(of: fourth))
    let result = try await group.administered(by: second).replace(first, with: newcomer)
    #expect(result.isConfirmed && result.configuration == Configuration(voters: [second, third, fourth]))
    await group.stopAll()
  }

  @Test func leadershipEndsWithTheVoterThatHasNoNotice() async throws {
    let group = try await TestGroup.voters(3)
    try await waitUntilConnected(group)
    let notice = InterruptionNotice(action: .terminate, timeLeft: .seconds(120))
    for node in [second, first] { #expect(try await group.ask(.interrupt(notice), of: node) == .done) }
    try await eventually("a node that is leaving leads") { try await group.leader() == third }
    await #expect(throws: GroupProblem.unfit(second, "its machine is about to be shut down")) {
      try await group.administered(by: third).transfer(to: second)
    }
    await group.stopAll()
  }
}

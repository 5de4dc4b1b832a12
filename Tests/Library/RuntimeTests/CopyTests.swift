import Foundation
import Logging
import NIOCore
import Raft
import RaftExperiment
import RaftWire
import Testing

@testable import RaftNodeHarness
@testable import RaftRuntime

/// Two processes on copies of one data directory: the group lets one of them take part.
@Suite(.serialized) struct CopyTests {
  /// Copies a member's directory, and returns the configuration of a node that runs on the copy at another address.
  private func copy(_ node: NodeID, of group: TestGroup) throws -> NodeConfiguration {
    var configuration = try #require(group.configurations[node])
    let data = try #require(configuration.data)
    configuration.data = data + "-copy"
    try FileManager.default.copyItem(atPath: data, toPath: data + "-copy")
    configuration.listen = NetworkAddress(host: "127.0.0.1", port: try FreePort.next())
    configuration.clients = NetworkAddress(host: "127.0.0.1", port: try FreePort.next())
    return configuration
  }

  private func start(_ configuration: NodeConfiguration) async throws -> RunningNode {
    try await RunningNode.start(configuration, log: Logger(label: "copy") { _ in SwiftLogNoOpLogHandler() })
  }

  private func copiesRefused(_ group: TestGroup) async throws -> UInt64 {
    var sum: UInt64 = 0
    for node in group.nodes.values {
      sum += try await node.host.loop.submit { node.host.metrics.copiesRefused }.get()
    }
    return sum
  }

  @Test func aCopyOfARunningMemberIsRejectedAndStops() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let member = NodeID(leader.rawValue % 3 + 1)
    try await eventually("not all are connected") {
      try await group.ownStatus(of: leader).members.allSatisfy(\.isActive)
    }
    let copy = try await start(copy(member, of: group))
    guard case .rejected(let reason) = await copy.waitForEnd() else {
      Issue.record("the copy ended as if it had been asked to")
      return
    }
    #expect(reason.contains("runs on a copy of this node's data directory"), "\(reason)")
    #expect(reason.contains("remove the other"), "\(reason)")
    await copy.stop()
    #expect(try await copiesRefused(group) > 0)
    // The original member keeps running.
    let client = try RESPClient(group.clients(of: member))
    #expect(try client.ask("SET", "a", "1") == .status("OK"))
    try await eventually("the member does not follow") {
      try await group.status(of: member).appliedIndex == group.status(of: leader).appliedIndex
    }
    await group.stopAll()
  }

  @Test func anOldCopyIsRejectedEvenWhenTheMemberIsDown() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let member = NodeID(leader.rawValue % 3 + 1)
    await group.stop(member)
    let old = try copy(member, of: group)
    try await group.start(member, .voter)
    try await eventually("the member does not come back") {
      try await group.ownStatus(of: leader).members.allSatisfy(\.isActive)
    }
    await group.stop(member)
    let copy = try await start(old)
    guard case .rejected(let reason) = await copy.waitForEnd() else {
      Issue.record("the copy ended as if it had been asked to")
      return
    }
    #expect(reason.contains("data directory is an old copy"), "\(reason)")
    await copy.stop()
    // One more start would have exceeded the start count that the peers remember.
    for _ in 0..<2 {
      let refusal = await #expect(throws: NodeStartError.self) { try await start(old) }
      #expect(refusal?.description.contains("permanently rejected") == true)
      #expect(refusal?.description.contains("data directory is an old copy") == true)
    }
    // The original directory is accepted.
    try await group.start(member, .voter)
    try await eventually("the member does not come back") {
      try await group.ownStatus(of: leader).members.allSatisfy(\.isActive)
    }
    await group.stopAll()
  }

  @Test func isolatedRestartsDoNotMakeAnOldCopyLookCurrent() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let member = NodeID(leader.rawValue % 3 + 1)
    await group.stop(member)
    let old = try copy(member, of: group)
    try await group.start(member, .voter)
    try await eventually("the member does not come back") {
      try await group.ownStatus(of: leader).members.allSatisfy(\.isActive)
    }
    await group.stop(member)
    var isolated = old
    for place in isolated.nodes.indices { isolated.nodes[place].address.port = try FreePort.next() }
    for _ in 0..<3 { try await start(isolated).stop() }
    let copy = try await start(old)
    #expect(await copy.waitForEnd().failure?.contains("old copy") == true)
    await copy.stop()
    await group.stopAll()
  }

  /// The first node and the second have committed `k = new` while the third was down, and all are down now. Returns a copy of the
  /// second one's directory from before the write.
  private func loseTheLeaderAfterAWrite(in group: TestGroup) async throws -> NodeConfiguration {
    func set(_ value: String) async throws {
      try await eventually("a write fails") {
        try RESPClient(group.clients(of: NodeID(1))).ask("SET", "k", value) == .status("OK")
      }
    }
    try await set("old")
    let third = try #require(group.nodes[NodeID(3)]).host
    try await eventually("the third node has not met the second") {
      try await third.loop.submit { third.peers[NodeID(2)]?.isUp == true }.get()
    }
    await group.stopAtOnce(NodeID(3))
    try await set("old")
    let old = try copy(NodeID(2), of: group)
    try await set("new")
    for node in [NodeID(1), NodeID(2)] { await group.stopAtOnce(node) }
    return old
  }

  @Test(arguments: ["", "/log"]) func aCopyOfTheLastStartElectsNoLeaderThatLacksAWrite(part: String) async throws {
    let group = try await TestGroup.voters(3)
    let old = try await loseTheLeaderAfterAWrite(in: group)
    let data = try #require(group.configurations[NodeID(2)]?.data)
    try FileManager.default.removeItem(atPath: data + part)
    try FileManager.default.copyItem(atPath: try #require(old.data) + part, toPath: data + part)
    for node in [NodeID(2), NodeID(3)] { try await group.start(node, .voter) }
    try await Task.sleep(for: .seconds(2))
    #expect(try await group.status(of: NodeID(3)).leader == nil)
    #expect(try await group.status(of: NodeID(2)).diskTrouble?.contains("is a copy") == true)
    try await group.start(NodeID(1), .voter)
    #expect(try await group.leader() == NodeID(1))
    try await eventually("the copy is not confirmed") { try await group.status(of: NodeID(2)).diskTrouble == nil }
    await group.stopAll()
  }

  @Test func aRestartedPeerStillRejectsAnEmptyDirectory() async throws {
    let group = try await TestGroup.voters(3)
    _ = try await loseTheLeaderAfterAWrite(in: group)
    try group.removeData(of: NodeID(2))
    try await group.start(NodeID(3), .voter)
    let empty = try await group.start(NodeID(2), .voter, creates: true)
    #expect(await empty.waitForEnd().failure?.contains("lost its directory") == true)
    await group.stopAll()
  }

  @Test func foundersOfTwoLogsDoNotJoinThem() async throws {
    let group = try await TestGroup.voters(3, started: 2)
    let (first, wiped, third) = (NodeID(1), NodeID(2), NodeID(3))
    func write(_ key: String, at node: NodeID) async throws {
      try await eventually("a write fails") {
        try RESPClient(group.clients(of: node)).ask("SET", key, "1") == .status("OK")
      }
    }
    try await write("old", at: first)
    await group.stopAll()
    try group.removeData(of: wiped)
    for node in [wiped, third] { try await group.start(node, .voter, creates: true) }
    try await write("new", at: third)
    await group.stopAll()
    for node in [first, third] { try await group.start(node, .voter) }
    try await Task.sleep(for: .seconds(2))
    for node in [first, third] { #expect(try await group.status(of: node).leader == nil) }
    await group.stopAll()
  }

  @Test func aGroupThatIsCopiedWholeStarts() async throws {
    let group = try await TestGroup.voters(3)
    _ = try await group.leader()
    await group.stopAll()
    for node in (1...3).map({ NodeID($0) }) {
      let copied = try #require(try copy(node, of: group).data)
      try group.removeData(of: node)
      try FileManager.default.moveItem(atPath: copied, toPath: try #require(group.configurations[node]?.data))
      try await group.start(node, .voter)
    }
    _ = try await group.leader()
    await group.stopAll()
  }

  @Test func aStartOfAnEarlierVersionCountsAsAnnounced() throws {
    let group = TestGroup()
    var first = try StartCounter(directory: group.directory)
    try first.recordAnnouncement()
    let counts = try (0..<2).map { _ in try StartCounter(directory: group.directory) }
    #expect(counts.map(\.number) == [2, 3] && counts.map(\.announced) == [2, 2])
    try "4\n".write(toFile: group.directory + "/starts", atomically: true, encoding: .utf8)
    #expect(try StartCounter(directory: group.directory).announced == 5)
  }

  @Test(arguments: [
    (NodeFault.acknowledgedEntriesLost(commit: LogIndex(9), last: LogIndex(3)), true),
    (.committedEntryContradicted(at: LogIndex(3), held: Term(1), received: Term(2)), true),
    (.twoLeaders(term: Term(2), NodeID(2), NodeID(3)), true),
    (.durableWriteFailed(after: WriteSequence(1)), false), (.stateMachineFailed, false),
  ])
  func aRestartDoesNotClearAFaultThatOnlyPeersShow(fault: NodeFault, isPermanent: Bool) async throws {
    let group = try await TestGroup.voters(1)
    let id = try await group.leader()
    let node = try #require(group.nodes[id])
    node.host.loop.execute { node.host.storage.fail("\(fault)", after: fault) }
    let end = await node.waitForEnd()
    #expect((end == .failed("\(fault)")) != isPermanent)
    await group.stop(id)
    var refusal: String?
    do { try await group.start(id, .voter) } catch { refusal = "\(error)" }
    #expect(refusal?.contains("\(fault)") == (isPermanent ? true : nil))
    await group.stopAll()
  }

  // MARK: Restarts

  private let stranger = NodeID(9)

  /// A member simulated by the test, with the given start count.
  private func member(_ start: UInt64, of group: TestGroup, isAlive: Bool) async throws -> FrameCaller {
    let introduction = NodeIntroduction(
      node: stranger, incarnation: 5, role: .learner, locality: Locality(0), site: "local")
    let hello = Hello(
      cluster: group.cluster, receiver: NodeID(1), sender: .node(introduction), groupCount: 1,
      run: MemberRun(start: start, mark: .random(in: .min ... .max)))
    return try await FrameCaller(group.nodes[NodeID(1)]!.address, hello, answersPings: isAlive)
  }

  @Test func aRestartedMemberWaitsUntilItsOldConnectionHasClosed() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    // Its machine lost power: the connection stays open but is silent.
    let dead = try await member(1, of: group, isAlive: false)
    try await eventually("the member is not taken") { dead.isReady }
    let restarted = try await member(2, of: group, isAlive: true)
    let host = group.nodes[NodeID(1)]!.host
    let stranger = stranger
    try await eventually("nobody is waited for") {
      try await host.loop.submit { host.peers[stranger]?.rival != nil }.get()
    }
    #expect(!restarted.isReady && restarted.end == nil)
    try await dead.close()
    try await eventually("the restarted member is not taken") { restarted.isReady }
    try await restarted.close()
    try await eventually("the connection stays") {
      try await host.loop.submit { host.peers[stranger]?.isUp == false }.get()
    }
    #expect(try await copiesRefused(group) == 0)
    await group.stopAll()
  }

  @Test func ofTwoLiveCopiesTheConnectingOneIsRejected() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let connected = try await member(3, of: group, isAlive: true)
    try await eventually("the member is not taken") { connected.isReady }
    let newer = try await member(4, of: group, isAlive: true)
    try await eventually("the copy is not refused") { newer.end != nil }
    #expect(newer.end?.contains("(its start 3)") == true)
    let older = try await member(3, of: group, isAlive: true)
    try await eventually("the copy is not refused") { older.end != nil }
    #expect(older.end?.contains("old copy") == true)
    #expect(connected.end == nil)
    #expect(try await copiesRefused(group) == 2)
    await group.stopAll()
  }
}

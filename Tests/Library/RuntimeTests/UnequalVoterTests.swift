import Foundation
import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftRecovery
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftNodeHarness
@testable import RaftRuntime

/// Witnesses and commit quorums on real nodes.
@Suite(.serialized) struct UnequalVoterTests {
  private let first = NodeID(1)
  private let second = NodeID(2)
  private let witness = NodeID(3)

  /// The first node and the witness have committed 100 writes while the second was down, and then the first has lost its disk.
  private func groupThatLostItsLeader(dropsEntries: Bool = false) async throws -> TestGroup {
    let group = try await TestGroup.voters(3) { configuration in
      configuration.nodes[2].isWitness = true
      (configuration.group.snapshotEvery, configuration.group.keepEntries) = (20, 0)
      if dropsEntries {
        (configuration.group.witnessLog, configuration.group.raft.witnessOverflow) = (100, .dropEntries)
      }
    }
    for number in 0..<50 { try await set("early\(number)", in: group) }
    try await eventually("the witness does not compact") { try await group.status(of: witness).snapshotIndex > .zero }
    await group.stopAtOnce(second)
    for number in 0..<100 { try await set("k\(number)", in: group) }
    if dropsEntries {
      try await eventually("the witness keeps the entries") {
        try await group.status(of: witness).firstIndex > LogIndex(100)
      }
    }
    await group.stopAtOnce(first)
    try group.removeData(of: first)
    return group
  }

  private func set(_ key: String, in group: TestGroup) async throws {
    let client = try RESPClient(group.clients(of: first))
    try await eventually("a write fails") { try client.ask("SET", key, "v") == .status("OK") }
  }

  @Test func noWriteIsLostWithTheLeadersDisk() async throws {
    let group = try await groupThatLostItsLeader()
    try await group.start(second, .voter)
    try await eventually("the full voter does not lead") { try await group.status(of: second).part == .leader }
    let client = try RESPClient(group.clients(of: second))
    try await eventually("keys are missing") { try client.ask("DBSIZE") == .integer(150) }
    await group.stopAll()
  }

  @Test func aRecoveryContinuesAStateWithTheWitnessesLog() async throws {
    let group = try await groupThatLostItsLeader()
    await group.stopAll()
    let files = try [second, witness].map(group.writeFile)
    #expect(throws: GroupRecoveryError.self) {
      try GroupRecovery(files: [files[1]], answers: [], format: NodeFile.self)
    }
    do {
      let recovery = try GroupRecovery(files: files, answers: [], format: NodeFile.self)
      #expect(recovery.best.node == witness && recovery.survivors.map(\.node) == [second])
      try recovery.carryOut()
    }
    try await group.start(from: files[0])
    _ = try await group.leader()
    #expect(try RESPClient(group.clients(of: second)).ask("DBSIZE") == .integer(150))
    await group.stopAll()
  }

  @Test(arguments: [false, true]) func aRecoveryIsUnnecessaryOnlyIfTheWitnessHasTheEntries(isDropped: Bool) async throws
  {
    let group = try await groupThatLostItsLeader(dropsEntries: isDropped)
    try await group.start(second, .voter)
    let answers = try await [group.status(of: second), group.status(of: witness)]
    let error = #expect(throws: GroupRecoveryError.self) {
      try GroupRecovery(files: [group.writeFile(of: second)], answers: answers, format: NodeFile.self)
    }
    #expect(error?.description.contains("can continue without recovery") == !isDropped)
    await group.stopAll()
  }

  @Test func foundersWithAnotherCommitQuorumAreRejected() async throws {
    let group = try await TestGroup.voters(3) { if $0.node == NodeID(1) { $0.commitQuorum = CommitQuorum(voters: 3) } }
    try await eventually("the others elect no leader") { try await group.status(of: second).leader != nil }
    try await Task.sleep(for: .milliseconds(500))
    #expect(try await group.status(of: first).term == .zero)
    await group.stopAll()
  }

  @Test func aRunningGroupGetsAWitnessAndACommitQuorumAndKeepsThem() async throws {
    let group = try await TestGroup.voters(3)
    try await set("before", in: group)
    let (administered, fourth) = (try group.administered(by: first), NodeID(4))
    try await group.start(fourth, .voter, creates: true)
    var newcomer = KnownNode(node: fourth, address: try group.place(of: fourth))
    newcomer.isWitness = true
    #expect(try await administered.add(newcomer, asVoter: true).configuration.witnesses == [fourth])
    await #expect(throws: GroupProblem.self) { try await administered.setCommitQuorum(CommitQuorum(voters: 5)!) }
    await #expect(throws: GroupProblem.self) { try await administered.transfer(to: fourth) }
    let expected = try await administered.setCommitQuorum(CommitQuorum(voters: 2)!).configuration
    #expect(expected.commitQuorum.voters == 2)
    _ = try await group.ask(.takeSnapshot, of: first)
    await group.stopAll()
    for node in expected.members { try await group.start(node, .voter) }
    try await set("after", in: group)
    for node in expected.members {
      try await eventually("a node forgot") { try await group.status(of: node).configuration == expected }
    }
    await group.stopAll()
  }

  @Test func aRemovedWitnessDoesNotReturnAsAFullVoter() async throws {
    let group = try await TestGroup.voters(3) { $0.nodes[2].isWitness = true }
    try await set("key", in: group)
    let administered = try group.administered(by: first)
    _ = try await administered.remove(witness)
    let returning = KnownNode(node: witness, address: try group.place(of: witness))
    await #expect(throws: GroupProblem.takenOut(witness, .unsafe(.hasNoState(witness)))) {
      try await administered.add(returning, asVoter: true)
    }
    await group.stopAll()
  }
}

import Raft
import RaftExperiment
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

@Suite(.serialized) struct RemovedNodeTests {
  @Test(arguments: [false, true]) func itServesNothingUntilItIsAddedAgain(isDownWhenRemoved: Bool) async throws {
    let group = try await TestGroup.voters(3)
    let administered = try group.administered(by: NodeID(1))
    try await eventually("no write") {
      try RESPClient(group.clients(of: NodeID(3))).ask("SET", "k", "v") == .status("OK")
    }
    if isDownWhenRemoved { await group.stop(NodeID(3)) }
    _ = try await administered.remove(NodeID(3))
    if isDownWhenRemoved { try await group.start(NodeID(3), .voter) }
    try await eventually("the node does not know") { try await group.status(of: NodeID(3)).isRemoved }

    let client = try RESPClient(group.clients(of: NodeID(3)))
    let rejection = RESPClient.Reply.error("CLUSTERDOWN This node was removed from the group: connect to another node")
    #expect(try client.ask("SET", "k", "w") == rejection)
    #expect(try client.ask("CONSISTENCY", "local") == .status("OK"))
    #expect(try client.ask("GET", "k") == rejection)

    _ = try await administered.add(KnownNode(node: NodeID(3), address: group.place(of: NodeID(3))), asVoter: true)
    try await eventually("the node does not serve again") { try client.ask("GET", "k") == .bulk("v") }
    await group.stopAll()
  }

  @Test func theNewerOfLogAndNoticeWins() {
    let (with, without) = (
      Configuration(voters: [NodeID(1)], learners: [NodeID(2)]), Configuration(voters: [NodeID(1)])
    )
    var state = RemovalState(of: NodeID(2))
    func isRemoved(_ configuration: Configuration, _ applied: UInt64, notice: UInt64? = nil) -> Bool {
      state.update(configuration, applied: LogIndex(applied), notice: notice.map { LogIndex($0) })
      return state.isRemoved
    }
    #expect(!isRemoved(Configuration(voters: []), 0, notice: 5), "a spare")
    #expect(!isRemoved(without, 4), "catching up")
    #expect(!isRemoved(with, 6, notice: 5), "a deposed leader's notice")
    #expect(isRemoved(with, 6, notice: 9))
    #expect(isRemoved(with, 8), "entries from before the removal")
    #expect(!isRemoved(with, 10), "added again")
    #expect(isRemoved(without, 11), "its own log")
  }
}

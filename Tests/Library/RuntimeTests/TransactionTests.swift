import Foundation
import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// Transactions on real nodes, some treated as older versions, and other behaviour that Redis clients rely on.
@Suite(.serialized) struct TransactionTests {
  /// Makes a node treat another as a version without transactions, as a handshake would.
  private func pretend(_ group: TestGroup, _ node: NodeID, takes other: NodeID, for version: ProtocolVersion)
    async throws
  {
    let host = group.nodes[node]!.host
    try await host.loop.submit { host.peers[other]!.version = version }.get()
  }

  @Test func noTransactionEntersTheLogWhileAMemberMayBeOlder() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    let (old, other) = (NodeID(leader.rawValue % 3 + 1), NodeID((leader.rawValue + 1) % 3 + 1))
    let client = try RESPClient(group.clients(of: leader))
    try await eventually("no connections") { try await group.ownStatus(of: leader).members.allSatisfy(\.isActive) }
    try await pretend(group, leader, takes: old, for: ProtocolVersion(1))
    let before = try await group.ownStatus(of: leader).lastIndex
    for command in [["LPUSH", "l", "x"], ["SET", "k", "v", "EX", "10"]] {
      try client.send([command])
      #expect(try client.reply().isError("node \(old.rawValue) runs an older one"))
    }
    // A transaction that only reads needs no entry.
    try client.send([["MULTI"], ["INCR", "c"], ["EXEC"], ["MULTI"], ["GET", "c"], ["EXEC"]])
    let replies = try (0..<6).map { _ in try client.reply() }
    #expect(replies[2].isError("runs an older one") && replies[5] == .array([.bulk(nil)]))
    #expect(try await group.ownStatus(of: leader).lastIndex == before)
    #expect(try client.ask("SET", "k", "v", "KEEPTTL", "GET") == .bulk(nil))
    // A follower that believes the leader is older does not forward commands that it would not understand.
    try await pretend(group, other, takes: leader, for: ProtocolVersion(1))
    let second = try RESPClient(group.clients(of: other))
    #expect(try second.ask("LPUSH", "l", "x").isError("the leader, node \(leader.rawValue), runs an older version"))
    #expect(try second.ask("SET", "k", "w", "KEEPTTL", "GET") == .bulk("v"))

    try await pretend(group, leader, takes: old, for: .current)
    #expect(try client.ask("LPUSH", "l", "x") == .integer(1))
    // From here on, older nodes are rejected.
    let host = group.nodes[leader]!.host
    let introduction = NodeIntroduction(
      node: NodeID(9), incarnation: 1, role: .observer, locality: .init(0), site: "local")
    let hello = Hello(
      versions: ProtocolVersion(1)...ProtocolVersion(1), cluster: group.cluster, receiver: nil,
      sender: .node(introduction),
      groupCount: 1)
    let answer = try await host.loop.submit { host.peers.answer(to: hello, certificate: nil) }.get()
    #expect(answer == .refused(.noCommonVersion(.transactions ... .current)))
    await group.stopAll()
  }

  @Test func collectionsSurviveARestart() async throws {
    let group = try await TestGroup.voters(1) { $0.group.snapshotEvery = 20 }
    _ = try await group.leader()
    let client = try RESPClient(group.clients(of: NodeID(1)))
    for number in 1...50 { #expect(try client.ask("RPUSH", "l", "\(number)") == .integer(number)) }
    #expect(try client.ask("SET", "t", "v", "PX", "300") == .status("OK"))
    try await eventually("no snapshot") { try await group.ownStatus(of: NodeID(1)).snapshotIndex > .zero }
    await group.stop(NodeID(1))
    try await group.start(NodeID(1), .voter)
    _ = try await group.leader()
    let next = try RESPClient(group.clients(of: NodeID(1)))
    #expect(try next.ask("LRANGE", "l", "48", "-1") == .array([.bulk("49"), .bulk("50")]))
    try await eventually("the key stays") { try next.ask("GET", "t") == .bulk(nil) }
    #expect(try next.ask("DBSIZE") == .integer(1))
    await group.stopAll()
  }

  @Test func aClientThatHalfClosesGetsItsReplies() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let client = try RESPClient(group.clients(of: NodeID(1)))
    try client.send(raw: Array("INCR h\r\nINCR h\r\n".utf8))
    client.closeOutput()
    #expect(client.readToEnd() == ":1\r\n:2\r\n")
    await group.stopAll()
  }

  @Test func anHTTPRequestExecutesNoCommands() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let client = try RESPClient(group.clients(of: NodeID(1)))
    try client.send(raw: Array("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET a 1\r\n".utf8))
    #expect(client.readToEnd() == "")
    #expect(try RESPClient(group.clients(of: NodeID(1))).ask("GET", "a") == .bulk(nil))
    await group.stopAll()
  }

  @Test func everyNodeThatAcceptsWritesReportsTheMasterRole() async throws {
    for writes in [.forward, .redirect] as [NodeConfiguration.WriteRoute] {
      let group = try await TestGroup.voters(3) { $0.writes = writes }
      let leader = try await group.leader()
      for node in [leader, NodeID(leader.rawValue % 3 + 1)] {
        let client = try RESPClient(group.clients(of: node))
        let isMaster = node == leader || writes == .forward
        guard case .array(let role) = try client.ask("ROLE"), case .array(let hello) = try client.ask("HELLO"),
          case .bulk(let info?) = try client.ask("INFO", "replication")
        else { throw TestProblem("no role") }
        #expect(role[0] == .bulk(isMaster ? "master" : "slave"))
        #expect(hello[11] == .bulk(isMaster ? "master" : "replica"))
        #expect(info.contains(isMaster ? "role:master" : "role:slave"))
      }
      await group.stopAll()
    }
  }
}

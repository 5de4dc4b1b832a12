import Foundation
import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// Transactions on real nodes, and other behaviour that Redis clients rely on.
@Suite(.serialized) struct TransactionTests {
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

import NIOCore
import Raft
import RaftNodeConfig
import Testing

@testable import RaftRuntime

/// Real nodes that busy-poll for input instead of sleeping.
@Suite(.serialized) struct BusyPollerTests {
  private func polls(of node: RunningNode) async throws -> UInt64 {
    try await node.host.loop.submit { node.host.metrics.polls }.get()
  }

  @Test func aNodeThatPollsServesAndIsFreedWhenItHasStopped() async throws {
    let group = try await TestGroup.voters(3) { $0.group.busyPoll = GroupSettings.longestBusyPoll }
    let leader = try await group.leader()
    let client = try RESPClient(group.clients(of: leader))
    try await eventually("nobody takes writes") { try client.ask("SET", "a", "1") == .status("OK") }
    try await eventually("the node does not poll") { try await polls(of: group.nodes[leader]!) > 0 }
    #expect(try client.ask("GET", "a") == .bulk("1"))
    weak let host = group.nodes[leader]!.host
    await group.stopAll()
    try await eventually("the host of a node that has stopped is still there") { host == nil }
  }

  @Test func aLoneNodeStopsPollingWhenIdle() async throws {
    let group = try await TestGroup.voters(1) { $0.group.busyPoll = GroupSettings.longestBusyPoll }
    let node = group.nodes[try await group.leader()]!
    let client = try RESPClient(group.clients(of: NodeID(1)))
    try await eventually("the node does not poll") {
      for _ in 0..<10 { _ = try client.ask("GET", "a") }
      return try await polls(of: node) > 0
    }
    try await eventually("the node polls for ever") {
      let before = try await polls(of: node)
      try await Task.sleep(for: .milliseconds(50))
      return try await polls(of: node) == before
    }
    await group.stopAll()
  }

  @Test func pollingIsOffByDefault() async throws {
    let group = try await TestGroup.voters(1)
    let node = group.nodes[try await group.leader()]!
    let client = try RESPClient(group.clients(of: NodeID(1)))
    for _ in 0..<100 { _ = try client.ask("GET", "a") }
    #expect(try await polls(of: node) == 0)
    await group.stopAll()
  }
}

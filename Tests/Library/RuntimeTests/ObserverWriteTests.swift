import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// Writes that reach an observer: it forwards them to the leader, for clients of either protocol.
@Suite(.serialized) struct ObserverWriteTests {
  private let observer = NodeID(11)

  private func client(of group: TestGroup) async throws -> FrameCaller {
    let hello = Hello(cluster: group.cluster, receiver: observer, sender: .client, groupCount: 1)
    let caller = try await FrameCaller(group.nodes[observer]!.address, hello)
    try await eventually("the observer takes no client") { caller.isReady }
    return caller
  }

  private func request(_ number: UInt64, client: UInt64 = 77) -> Frame {
    .clientRequest(
      ClientRequest(
        client: ClientID(client), sequence: SequenceNumber(number), operation: .increment(Key("c"), by: 1),
        consistency: .linearizable))
  }

  @Test func aRepeatedWriteOfASessionTakesEffectOnceWhicheverNodeIsAsked() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    try await group.start(observer, .observer)
    let first = try await client(of: group)
    var reply = ClientReply(client: ClientID(0), sequence: SequenceNumber(0), outcome: .busy, role: .observer)
    // Until the observer has heard of the leader, it replies that it knows none.
    try await eventually("the observer passes nothing on") {
      try await first.send(request(1))
      reply = try await first.reply()
      if reply.outcome == .redirect(to: nil) || reply.outcome == .busy { return false }
      return true
    }
    #expect(reply.outcome == .done(.incremented(1)))
    #expect(reply.client == ClientID(77) && reply.sequence == SequenceNumber(1))
    #expect(reply.role == .observer, "a client must not take the observer for the leader")
    // The client retries over another connection, and also at the leader.
    let second = try await client(of: group)
    try await second.send(request(1))
    #expect(try await second.reply().outcome == .done(.incremented(1)))
    let hello = Hello(cluster: group.cluster, receiver: leader, sender: .client, groupCount: 1)
    let direct = try await FrameCaller(group.nodes[leader]!.address, hello)
    try await eventually("the leader takes no client") { direct.isReady }
    try await direct.send(request(1))
    #expect(try await direct.reply().outcome == .done(.incremented(1)))
    try await second.send(request(2))
    #expect(try await second.reply().outcome == .done(.incremented(2)))
    // A request without a session also keeps its sequence number.
    try await second.send(request(9, client: 0))
    let sessionless = try await second.reply()
    #expect(sessionless.outcome == .done(.incremented(3)) && sessionless.sequence == SequenceNumber(9))
    await group.stopAll()
  }

  @Test func transactionsAndTheirConditionsGoThroughAnObserver() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    try await group.start(observer, .observer)
    let client = try RESPClient(group.clients(of: observer))
    try await eventually("the observer passes nothing on") { try client.ask("SET", "k", "1") == .status("OK") }
    let other = try RESPClient(group.clients(of: leader))
    try await eventually("transactions are not taken") { try other.ask("RPUSH", "l", "a") == .integer(1) }
    try client.send([["MULTI"], ["INCR", "k"], ["RPUSH", "l", "b"], ["EXEC"]])
    let replies = try (0..<4).map { _ in try client.reply() }
    #expect(replies.last == .array([.integer(2), .integer(2)]))
    #expect(try client.ask("WATCH", "k") == .status("OK"))
    #expect(try other.ask("SET", "k", "9") == .status("OK"))
    try client.send([["MULTI"], ["INCR", "k"], ["EXEC"]])
    let failed = try (0..<3).map { _ in try client.reply() }
    #expect(failed.last != .array([.integer(10)]), "somebody else wrote the key that is watched")
    #expect(try other.ask("GET", "k") == .bulk("9"))
    await group.stopAll()
  }

  @Test func anObserverThatKnowsNoLeaderSaysSo() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    await group.stop(NodeID(1))
    try await group.start(observer, .observer)
    #expect(try RESPClient(group.clients(of: observer)).ask("SET", "a", "1").isError("CLUSTERDOWN"))
    let caller = try await client(of: group)
    try await caller.send(request(1))
    #expect(try await caller.reply().outcome == .redirect(to: nil))
    await group.stopAll()
  }

  @Test func aForwardedRequestIsNotForwardedAgain() async throws {
    let group = try await TestGroup.voters(1)
    let leader = try await group.leader()
    try await group.start(observer, .observer)
    let client = try RESPClient(group.clients(of: observer))
    try await eventually("the observer passes nothing on") { try client.ask("SET", "a", "1") == .status("OK") }
    // Another node mistakes the observer for the leader.
    let introduction = NodeIntroduction(
      node: NodeID(12), incarnation: 1, role: .observer, locality: Locality(0), site: "local")
    let hello = Hello(cluster: group.cluster, receiver: observer, sender: .node(introduction), groupCount: 1)
    let node = try await FrameCaller(group.nodes[observer]!.address, hello)
    try await eventually("the observer takes no node") { node.isReady }
    let host = group.nodes[observer]!.host
    let before = try await host.loop.submit { host.metrics.forwarded }.get()
    try await node.send(request(1))
    #expect(try await node.reply().outcome == .redirect(to: leader))
    #expect(try await host.loop.submit { host.metrics.forwarded }.get() == before)
    await group.stopAll()
  }
}

import Foundation
import Raft
import RaftExperiment
import RaftKeyValue
import RaftStorage
import RaftWire
import Testing

@testable import RaftRuntime

/// What survives a process restart, and what is rejected at start-up.
@Suite(.serialized) struct RecoveryTests {
  @Test(arguments: TableKind.available)
  func acknowledgedWritesSurviveARestartOfAllNodes(in kind: TableKind) async throws {
    let group = try await TestGroup.voters(3) { $0.store = kind }
    let first = try await group.leader()
    let client = try RESPClient(group.clients(of: first))
    for number in 0..<100 { #expect(try client.ask("SET", "k\(number)", "v\(number)") == .status("OK")) }
    await group.stopAll()
    for number in 1...3 { try await group.start(NodeID(UInt32(number)), .voter) }
    let second = try await group.leader()
    let reader = try RESPClient(group.clients(of: second))
    for number in 0..<100 { #expect(try reader.ask("GET", "k\(number)") == .bulk("v\(number)")) }
    await group.stopAll()
  }

  @Test func theGroupContinuesAfterItsLeaderStops() async throws {
    let group = try await TestGroup.voters(3)
    let first = try await group.leader()
    let term = try await group.status(of: first).term
    await group.stop(first)
    let second = try await group.leader()
    #expect(second != first)
    // A transfer raises the term by one, as does an election after a timeout, which runs a pre-vote first.
    #expect(try await group.status(of: second).term > term)
    let client = try RESPClient(group.clients(of: second))
    #expect(try client.ask("SET", "a", "1") == .status("OK"))
    try await group.start(first, .voter)
    try await eventually("the first leader does not catch up") {
      try await group.status(of: first).appliedIndex == group.status(of: second).appliedIndex
    }
    await group.stopAll()
  }

  @Test(arguments: TableKind.available)
  func aSnapshotCatchesUpANodeThatMissedCompactedEntries(in kind: TableKind) async throws {
    let group = try await TestGroup.voters(3) {
      $0.store = kind
      $0.group.snapshotEvery = 200
      $0.group.keepEntries = 10
    }
    let leader = try await group.leader()
    let away = NodeID(leader.rawValue % 3 + 1)
    await group.stop(away)
    let client = try RESPClient(group.clients(of: leader))
    // The log is retained for a member until it has been silent for a while, so keep writing until then.
    try await eventually("the log is not shortened") {
      try client.send((0..<1_000).map { ["SET", "k\($0 % 50)", "v\($0)"] })
      for _ in 0..<1_000 { #expect(try client.reply() == .status("OK")) }
      return try await group.status(of: leader).firstIndex > LogIndex(500)
    }
    try await group.start(away, .voter)
    try await eventually("the node does not catch up") {
      try await group.status(of: away).appliedIndex == group.status(of: leader).appliedIndex
    }
    #expect(try await group.status(of: away).snapshotIndex > LogIndex(500))
    let reader = try RESPClient(group.clients(of: away))
    #expect(try reader.ask("GET", "k49") == .bulk("v999"))
    await group.stopAll()
    // All start from snapshots now.
    for number in 1...3 { try await group.start(NodeID(UInt32(number)), .voter) }
    let again = try RESPClient(group.clients(of: try await group.leader()))
    for number in 0..<50 { #expect(try again.ask("GET", "k\(number)") == .bulk("v\(950 + number)")) }
    await group.stopAll()
  }

  @Test(arguments: TableKind.available)
  func aNodeThatStopsDuringASnapshotLosesNothing(in kind: TableKind) async throws {
    let group = try await TestGroup.voters(1) { $0.store = kind }
    let node = try await group.leader()
    var expected: [String: String] = [:]
    for round in 0..<4 {
      let client = try RESPClient(group.clients(of: node))
      let numbers = 0..<2_000
      try client.send(numbers.map { ["SET", "k\($0 * (round + 1))", "v\(round) \($0)"] })
      for number in numbers {
        #expect(try client.reply() == .status("OK"))
        expected["k\(number * (round + 1))"] = "v\(round) \(number)"
      }
      #expect(try await group.ask(.takeSnapshot, of: node) == .done)
      #expect(try client.ask("DEL", "k0") == .integer(1))
      expected["k0"] = nil
      // The first rounds stop the node before the snapshot can be durable, the others when it may be.
      if round > 1 { try await Task.sleep(for: .milliseconds(20 * round)) }
      await group.stopAtOnce(node)
      try await group.start(node, .voter)
      _ = try await group.leader()
      let reader = try RESPClient(group.clients(of: node))
      #expect(try reader.ask("DBSIZE") == .integer(expected.count))
      for (key, value) in expected { #expect(try reader.ask("GET", key) == .bulk(value)) }
    }
    await group.stopAll()
  }

  @Test func aMemberWhoseDirectoryIsGoneDoesNotStart() async throws {
    let group = try await TestGroup.voters(3)
    _ = try await group.leader()
    await group.stop(NodeID(1))
    try FileManager.default.removeItem(atPath: "\(group.directory)/n1")
    let refusal = await #expect(throws: NodeStartError.self) { try await group.start(NodeID(1), .voter) }
    #expect(refusal?.description.contains("with a new node ID") == true)
    await group.stopAll()
  }

  @Test func twoProcessesCannotShareADirectory() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    await #expect {
      try await group.start(NodeID(1), .voter)
    } throws: { error in
      guard case NodeStartError.storage(.locked) = error else { return false }
      return true
    }
    await group.stopAll()
  }
}

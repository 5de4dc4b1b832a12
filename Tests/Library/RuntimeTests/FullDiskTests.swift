import Foundation
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// Real nodes that require more free disk space than is available.
@Suite(.serialized) struct FullDiskTests {
  /// More than any disk has.
  private static let unmetReserve = Int.max / 4

  @Test func aLeaderWithAFullDiskTransfersLeadershipAndSaysWhy() async throws {
    let healthy = NodeID(3)
    let group = try await TestGroup.voters(3) {
      if $0.node != healthy { $0.diskReserve = FullDiskTests.unmetReserve }
    }
    // A node with a full disk leads only while no other can.
    _ = try await group.leader()
    await group.stop(healthy)
    let full = try await group.leader()
    try await group.start(healthy, .voter)
    try await eventually("the leader does not hand over") {
      try await group.status(of: full).diskTrouble?.contains("; transferred leadership to node ") == true
    }
    let trouble = try #require(try await group.status(of: full).diskTrouble)
    #expect(
      trouble.hasPrefix("disk nearly full: ") && trouble.contains(" MB free, ") && trouble.contains(" MB needed; "))
    // Its clients can still write, because it forwards writes to the leader.
    let client = try RESPClient(group.clients(of: full))
    try await eventually("nobody takes writes") { try client.ask("SET", "a", "1") == .status("OK") }
    #expect(try await group.leader() == healthy)
    let page = group.nodes[full]!.status!
    let metrics = try HTTPAnswer.of(page, "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    #expect(metrics.body.contains("\neraft_disk_nearly_full 1\n") && metrics.body.contains("\neraft_disk_stalled 0\n"))
    let status = try HTTPAnswer.of(page, "GET /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    let json = try JSONSerialization.jsonObject(with: Data(status.body.utf8)) as? [String: Any]
    #expect((json?["disk_trouble"] as? String)?.hasPrefix("disk nearly full: ") == true)
    await group.stopAll()
  }

  @Test func aGroupWhoseDisksAreAllFullServesReads() async throws {
    let group = try await TestGroup.voters(3) { $0.diskReserve = FullDiskTests.unmetReserve }
    let leader = try await group.leader()
    let client = try RESPClient(group.clients(of: leader))
    try await eventually("nobody serves reads") { try client.ask("GET", "a") == .bulk(nil) }
    guard case .error(let refusal) = try client.ask("SET", "a", "1") else {
      Issue.record("a write was taken")
      return
    }
    #expect(refusal.hasPrefix("TRYAGAIN"))
    #expect(try await group.ownStatus(of: leader).diskTrouble?.hasPrefix("disk nearly full: ") == true)
    await group.stopAll()
  }
}

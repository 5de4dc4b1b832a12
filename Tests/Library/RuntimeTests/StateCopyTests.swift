import Raft
import RaftExperiment
import RaftKeyValue
import RaftStorage
import RaftWire
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Copies of a running group's state, and groups that start from one.
@Suite(.serialized) struct StateCopyTests {
  /// Fetches a member's state and joins its parts.
  private func copy(of node: NodeID, in group: TestGroup) async throws -> (last: LogPosition, bytes: [UInt8]) {
    let bytes = Shared<[UInt8]>([])
    let administrator = try Administrator(of: group.cluster, tls: nil)
    let last = try await administrator.copyState(of: group.nodes[node]!.address) { part in
      bytes.change { $0 += part.bytes }
    }
    return (last, bytes.value)
  }

  private func store(_ bytes: [UInt8]) throws -> Store {
    var restorer = SnapshotRestorer()
    try restorer.consume(bytes)
    return try restorer.finish()
  }

  @Test(arguments: TableKind.available)
  func aCopyUnderLoadHasAllAcknowledgedWritesAndIsPointInTime(in kind: TableKind) async throws {
    let group = try await TestGroup.voters(3) { $0.store = kind }
    let leader = try await group.leader()
    let follower = NodeID(leader.rawValue % 3 + 1)
    // Several parts, so that writes come between them.
    let value = String(repeating: "x", count: 10_000)
    let client = try RESPClient(group.clients(of: leader))
    try client.send((0..<300).map { ["SET", "a\($0)", value] })
    for _ in 0..<300 { #expect(try client.reply() == .status("OK")) }
    let address = group.clients(of: leader)
    let (acknowledged, isOver) = (Shared(0), Shared(false))
    try await withThrowingTaskGroup(of: Void.self) { tasks in
      tasks.addTask {
        try await onThread {
          let writer = try RESPClient(address)
          var number = 0
          while !isOver.value {
            // A point-in-time copy must see these two writes in this order.
            guard try writer.ask("SET", "first", "\(number)") == .status("OK"),
              try writer.ask("SET", "second", "\(number)") == .status("OK")
            else { throw TestProblem("a write failed") }
            acknowledged.value = number
            number += 1
          }
        }
      }
      try await eventually("nothing is written") { acknowledged.value > 10 }
      for node in [follower, leader] {
        let before = acknowledged.value
        let (last, bytes) = try await copy(of: node, in: group)
        let store = try store(bytes)
        #expect(store.appliedIndex <= last.index)
        #expect(store.keyCount == 302)
        for number in 0..<300 { #expect(store.read(Key("a\(number)"))?.count == 10_000) }
        func number(_ key: Key) throws -> Int {
          let text = String(decoding: store.read(key) ?? [], as: UTF8.self)
          return try #require(Int(text))
        }
        let (first, second) = (try number(Key("first")), try number(Key("second")))
        #expect(second >= before)
        #expect(first == second || first == second + 1)
      }
      isOver.value = true
      try await tasks.waitForAll()
    }
    await group.stopAll()
  }

  @Test func aNodeWithoutAMajorityServesNoCopy() async throws {
    let group = try await TestGroup.voters(3)
    let leader = try await group.leader()
    #expect(try RESPClient(group.clients(of: leader)).ask("SET", "a", "1") == .status("OK"))
    for node in [1, 2, 3].map({ NodeID($0) }) where node != leader { await group.stopAtOnce(node) }
    await #expect(throws: AdminRejection.self) { try await copy(of: leader, in: group) }
    await group.stopAll()
  }

  @Test func anObserverServesNoCopy() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    try await group.start(NodeID(9), .observer)
    await #expect(throws: AdminRejection.notInRole(.observer)) { try await copy(of: NodeID(9), in: group) }
    await group.stopAll()
  }
}

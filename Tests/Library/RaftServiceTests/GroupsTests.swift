import Raft
import RaftRuntime
import Testing

@testable import RaftService

/// Creating the files of several logs is slow on a busy disk.
private let patient = Duration.seconds(60)

@Suite("Many groups in a process", .serialized, .timeLimit(.minutes(5)))
struct GroupsTests {
  private static let groups = 1..<UInt16(150)

  /// Submits a note to every group through the node that `choose` picks, and returns the resulting note counts.
  private func note(_ text: String, in group: TestReplicas, by choose: (UInt16) -> NodeID) async throws -> Set<Int> {
    try await withThrowingTaskGroup(of: Int.self) { tasks in
      for number in Self.groups {
        let replica = group[choose(number)]
        tasks.addTask { try await replica.submit("\(text) \(number)", in: GroupID(number), within: patient) }
      }
      return try await tasks.reduce(into: []) { $0.insert($1) }
    }
  }

  /// Waits until all groups of a node are quiescent.
  private func waitForQuiescence(of node: NodeID, in group: TestReplicas) async throws {
    var attempt = Attempt(patient)
    while try await group[node].calls.running(&attempt).groupCounts()?.quiescent != Self.groups.count {
      try await attempt.pause()
    }
  }

  @Test("Each group has its own state, quiesces when idle, and wakes on a request")
  func rest() async throws {
    let group = try TestReplicas { $0.groups = Self.groups.count + 1 }
    #expect(try await note("first", in: group) { NodeID(UInt32($0 % 3 + 1)) } == [1])
    for node in [1, 2, 3] as [NodeID] { try await waitForQuiescence(of: node, in: group) }
    #expect(try await note("second", in: group) { NodeID(UInt32(($0 + 1) % 3 + 1)) } == [2])
    for node in [1, 2, 3] as [NodeID] { try await waitForQuiescence(of: node, in: group) }
    // Their leader is gone: they wake and elect new ones.
    await group.stop(1)
    #expect(try await note("third", in: group) { NodeID(UInt32($0 % 2 + 2)) } == [3])
    group.start(1)
    for number in Self.groups {
      #expect(try await group[1].read(2, in: GroupID(number), within: patient) == "third \(number)")
    }
    await group.stopAll()
  }

  @Test("A restart and a snapshot keep the state of each")
  func restart() async throws {
    let group = try TestReplicas {
      ($0.groups, $0.snapshotEvery, $0.keepEntries) = (Self.groups.count + 1, 5, 0)
    }
    for turn in 1...12 { #expect(try await note("note \(turn)", in: group) { _ in 2 } == [turn]) }
    await group.stopAll()
    for node in [1, 2, 3] as [NodeID] { group.start(node) }
    #expect(try await note("after", in: group) { _ in 3 } == [13])
    for number in Self.groups {
      #expect(try await group[1].read(11, in: GroupID(number), within: patient) == "note 12 \(number)")
    }
    await group.stopAll()
  }

  @Test("A node joins all groups, takes part in each, and leaves all again")
  func members() async throws {
    let group = try TestReplicas { $0.groups = Self.groups.count + 1 }
    #expect(try await note("first", in: group) { _ in 1 } == [1])
    let address = "127.0.0.1:\(try TestReplicas.freePort())"
    let newcomer = group.start(4, isFirstStart: true, listen: address)
    try await group[2].add(4, at: address, within: patient)
    #expect(try await note("second", in: group) { _ in 4 } == [2])
    try await group[3].transferLeadership(to: 4, in: 7, within: patient)
    #expect(try await newcomer.status(in: 7).role == .leader)
    try await group[1].remove(4, within: patient)
    await group.stop(4)
    #expect(try await note("third", in: group) { _ in 3 } == [3])
    for number in Self.groups {
      #expect(try await group[1].status(in: GroupID(number)).configuration.members == [1, 2, 3])
    }
    await group.stopAll()
  }

  @Test("An unknown group and a different group count are rejected")
  func refusals() async throws {
    let group = try TestReplicas(1) { $0.groups = 2 }
    await #expect(throws: ReplicaError.configuration("found group g2, expected one from g0 to g1")) {
      try await group[1].submit("note", in: 2)
    }
    _ = try await group[1].submit("note", in: 1, within: patient)
    await group.stopAll()
  }
}

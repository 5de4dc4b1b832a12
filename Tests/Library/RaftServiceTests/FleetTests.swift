import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire
import Testing

@testable import RaftService

@Suite("Diskless nodes in an embedded group", .serialized, .timeLimit(.minutes(5)))
struct FleetTests {
  /// The timeout for calls that are expected to succeed.
  private static let patient = Duration.seconds(60)

  /// The leader's active secretaries.
  private func secretaries(of group: TestReplicas) async throws -> [NodeID] {
    var attempt = Attempt(.seconds(10))
    let node = try await group[1].calls.running(&attempt)
    guard case .status(let own) = await node.carryOut(.status, at: 1), let leader = own.leader,
      case .status(let status) = await node.carryOut(.status, at: leader)
    else { return [] }
    return status.fleet.filter { $0.serves > 0 }.map(\.node)
  }

  @Test("An observer serves reads from its own copy, forwards commands, and may join or leave at any time")
  func observer() async throws {
    let group = try TestReplicas()
    for number in 1...20 { #expect(try await group[1].submit("note \(number)", within: Self.patient) == number) }
    for life in 0..<2 {
      let observer = try group.start(11, .observer)
      let count = 21 + life
      #expect(try await observer.submit("by the observer", within: Self.patient) == count)
      #expect(try await observer.read(count - 1, within: Self.patient) == "by the observer")
      #expect(try await observer.read(0, .local, within: Self.patient) == "note 1")
      #expect(try await observer.status().role == .follower)
      #expect(try await !group[1].status().configuration.voters.contains(11))
      await group.stop(11)
    }
    #expect(try await group[2].submit("without it", within: Self.patient) == 23)
    await group.stopAll()
  }

  @Test("A secretary relays the log, and the group continues without it")
  func secretary() async throws {
    let group = try TestReplicas()
    _ = try await group[1].submit("first", within: Self.patient)
    let secretary = try group.start(12, .secretary)
    var count = 1
    while try await secretaries(of: group) != [12] {
      count += 1
      #expect(try await group[2].submit("on the way", within: Self.patient) == count)
    }
    #expect(try await secretary.submit("by the secretary", within: Self.patient) == count + 1)
    #expect(try await secretary.read(0, within: Self.patient) == "first")
    await group.stop(12)
    #expect(try await group[3].submit("without it", within: Self.patient) == count + 2)
    for node in [1, 2, 3] as [NodeID] { try await group.wait(for: node) { $0.appliedIndex.rawValue > UInt64(count) } }
    await group.stopAll()
  }

  @Test("Invalid setups are rejected")
  func refusals() throws {
    let members = [1: "127.0.0.1:1", 2: "127.0.0.1:2", 3: "127.0.0.1:3"] as [NodeID: String]
    var configuration = ReplicaConfiguration(group: "g", node: 4, .observer, listen: "127.0.0.1:4", members: members)
    #expect(try configuration.nodeConfiguration().data == nil)
    configuration.groups = 2
    #expect(throws: ReplicaError.self) { try configuration.nodeConfiguration() }
    configuration.groups = 1
    configuration.node = 3
    #expect(throws: ReplicaError.self) { try configuration.nodeConfiguration() }
  }
}

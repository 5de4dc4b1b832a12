import Raft
import RaftKeyValue
import RaftStorage
import RaftWorkload

@testable import RaftSimulation

/// A group with a leader, whose clients have written continuously for a second and continue until `stop`.
func makeBusyGroup(
  voters: Int = 3, seed: UInt64 = 1, stop: TimeSpan = .seconds(12), server: ServerSettings = ServerSettings(),
  mix: [(OperationKind, Double)] = [(.update, 1)], storage: StorageSettings? = nil
) throws -> Simulation {
  var simulation = try makeGroup(
    at: Array(0..<voters), machine: FaultTests.machine, seed: seed, server: server, storage: storage)
  guard simulation.electLeader() != nil else { throw NobodyLeads() }
  try simulation.addClients(
    makeClients(
      servers: (0..<voters).map { NodeID(UInt32($0)) }, arrival: .closed(clients: 1, think: .zero), mix: mix,
      stop: stop))
  simulation.run(until: simulation.now + .seconds(1))
  return simulation
}

struct NobodyLeads: Error {}

extension Simulation {
  /// The first node that does not lead.
  var follower: NodeID { leader == NodeID(0) ? NodeID(1) : NodeID(0) }

  func contents(_ node: NodeID) -> DiskContents { machines[node.slot].disk.contents }

  /// Corrupts one record on a node's disk.
  mutating func damage(_ record: StoredRecord, of node: NodeID) {
    machines[node.slot].disk.contents.damage(record, &random)
  }
}

import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftWorkload

/// Simulated disks that hold the log's files.
extension PlanDrawing {
  /// Also drawn last. Uses small segments and frequent snapshots, so that files are constantly created and deleted.
  mutating func addFiles(to plan: inout FuzzPlan) {
    var storage = StorageSettings()
    storage.segmentBytes = 512 * number(2...12)
    storage.reserveBytes = 0
    storage.snapshotChunkBytes = 1_024
    storage.spareSegments = number(0...2)
    // Derived rather than drawn, so that it does not change the rest of a seed's plan.
    if storage.segmentBytes >= 512 * 9 { storage.zeroedBytes = 512 * 4 }
    plan.setup.storage = storage
    plan.setup.server.snapshotEvery = number(2...15)
    plan.setup.server.keepEntries = number(0...10)
    // Batches of several sectors can be torn, and snapshots of several chunks take several durable writes.
    let longest = pick([40, 200, 1_000, 1_000, 4_000, 4_000, 4_000, 60_000])
    for place in plan.clients.indices { plan.clients[place].phase.value = .uniform(16...longest) }
    // In many small chunks, such a snapshot would take longer than the commit stall timeout of a leader that waits for
    // it.
    let isPatient = plan.setup.raft.commitStallTimeout == nil
    plan.setup.raft.snapshotChunkBytes = isPatient ? longest * number(1...8) : Settings().snapshotChunkBytes
  }
}

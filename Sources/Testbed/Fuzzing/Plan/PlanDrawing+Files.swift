import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftWorkload

/// Disks of files.
extension PlanDrawing {
  /// Drawn last, too. Small segments and frequent snapshots, so that files come and go all the time.
  mutating func addFiles(to plan: inout FuzzPlan) {
    var storage = StorageSettings()
    storage.segmentBytes = 512 * number(2...12)
    storage.reserveBytes = 0
    storage.snapshotChunkBytes = 1_024
    storage.spareSegments = number(0...2)
    // Not drawn, so that the rest of a seed's plan stays what it is.
    if storage.segmentBytes >= 512 * 9 { storage.zeroedBytes = 512 * 4 }
    plan.setup.storage = storage
    plan.setup.server.snapshotEvery = number(2...15)
    plan.setup.server.keepEntries = number(0...10)
    // Batches of several sectors can be torn, and snapshots of several chunks take several durable writes.
    let longest = pick([40, 200, 1_000, 1_000, 4_000, 4_000, 4_000, 60_000])
    for place in plan.clients.indices { plan.clients[place].phase.value = .uniform(16...longest) }
    // In many small chunks such a snapshot would take too long, and outlast any leader whose commits wait for it.
    let isPatient = plan.setup.raft.commitStallTimeout == nil
    plan.setup.raft.snapshotChunkBytes = isPatient ? longest * number(1...8) : Settings().snapshotChunkBytes
  }
}

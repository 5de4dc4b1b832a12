import Raft
import RaftNetworkModel
import RaftWorkload

extension Validation {
  /// Warns if a snapshot chunk occupies a NIC for longer than two heartbeats. Nothing overtakes it, so the receiver times out and
  /// the transfer restarts, possibly forever.
  func checkSnapshotChunk() {
    guard let egress = spec.resources.egress else { return }
    let states = spec.workload.map { phase -> Double in
      switch phase.load.value {
      case .constant(let size): Double(phase.load.keyCount) * Double(size)
      case .uniform(let sizes): Double(phase.load.keyCount) * Double(sizes.upperBound)
      }
    }
    let fitting = Double(egress.bitsPerSecond) / 8 * (spec.group.raft.heartbeatInterval * 2).seconds
    guard min(states.max() ?? 0, Double(spec.group.raft.snapshotChunkBytes)) > fitting else { return }
    reading.warn(
      "resources",
      "found a NIC that needs more than two heartbeats for a snapshot chunk, so a new node may never get its state; "
        + "set group.snapshot_chunk to at most \(max(1, Int(fitting / 2_048)))KiB")
  }
}

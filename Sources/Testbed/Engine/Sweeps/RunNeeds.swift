import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftWorkload

/// The memory and the disk space that a run is expected to need at least, in bytes.
///
/// `RunEstimate` assumes that the group serves all of its load. This counts only what its machines can certainly serve.
package struct RunNeeds: Hashable, Sendable {
  /// Zero for real processes, whose memory is not modelled.
  var memory: UInt64
  var disk: UInt64
}

extension RunNeeds {
  init(_ spec: ExperimentSpec) {
    let whole = RunEstimate(spec)
    let served = min(1, spec.duration.seconds / max(Self.secondsOfService(spec) * whole.operations, 1e-9))
    // An open loop has a row for each operation that it sheds, but no history.
    var rowsOnly = spec
    rowsOnly.record.history = false
    let certain = served == 1 || whole.hasClosedLoop ? 0 : RunEstimate(rowsOnly).disk
    func bytes(_ value: Double) -> UInt64 { value > 0 ? UInt64(min(value, 1e18)) : 0 }
    memory = spec.world.isReal ? 0 : bytes(whole.memory * served)
    disk = bytes(certain + (whole.disk - certain) * served)
  }

  /// How long an operation takes at the leader's bottleneck, if it is a write of the largest value and nothing is batched.
  private static func secondsOfService(_ spec: ExperimentSpec) -> Double {
    let machine = spec.resources
    let copies = Double(spec.nodes.count)
    let bytes = 100 + (spec.workload.map(\.load.value.meanBytes).max() ?? 0)
    let perCopy = 2 * machine.cpuPerMessage.seconds + bytes / 1_024 * machine.cpuPerKibibyte.seconds
    func transmission(at bandwidth: Bandwidth?) -> Double {
      bandwidth.map { 8 * bytes / Double($0.bitsPerSecond) } ?? 0
    }
    return max(
      machine.cpuPerOperation.seconds + copies * perCopy, copies * transmission(at: machine.egress),
      transmission(at: machine.diskThroughput))
  }
}

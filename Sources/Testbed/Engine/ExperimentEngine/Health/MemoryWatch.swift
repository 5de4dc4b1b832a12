import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Finds the first machine whose state outgrows its memory. Validation cannot foresee how much closed loops will insert.
struct MemoryWatch {
  private(set) var remarks: [Remark] = []
  private var nextReview = Instant.zero

  /// Called after every step.
  mutating func review(_ deployment: Deployment) {
    let run = deployment.run
    guard remarks.isEmpty, run.now >= nextReview else { return }
    nextReview = run.now + .seconds(1)
    let states = deployment.health.stateBytes
    // Most states fit any machine, and a fleet can be large.
    guard states.values.reduce(0, +) > run.plan.leastMemory else { return }
    for instance in deployment.fleet.live where instance.holdsState && instance.lifeCycle.hasJoined {
      let groups = deployment.fleet.nodes(on: instance).map { run.group(of: $0) ?? instance.group }
      let state = groups.reduce(0) { $0 + (states[$1] ?? 0) }
      guard let memory = run.spec.memoryBytes(of: instance.pool.type), state > memory else { continue }
      let name = deployment.fleet.records.label(of: instance)
      remarks = [
        Remark(.stateExceedsMemory, ["state_mib": (state - 1) >> 20 + 1, "memory_mib": memory >> 20, "node": name])
      ]
      return
    }
  }
}

import Raft
import RaftExperiment
import RaftWorkload

extension ExperimentSpec {
  /// When the offered load changes, in order: at the start of each phase, and where a rate trace has moved by more than
  /// `threshold`, as a share, since the last such change.
  func loadChanges(beyond threshold: Double) -> [Instant] {
    var changes: Set<Instant> = []
    for (index, phase) in workload.enumerated() {
      let start = Instant.zero + phase.load.start
      let end = Instant.zero + (index + 1 < workload.count ? workload[index + 1].load.start : duration)
      changes.insert(start)
      for case .trace(let points) in phase.sites.map(phase.arrival(at:)) {
        var reference = 0.0
        for point in points where start + point.time < end && abs(point.rate - reference) > threshold * reference {
          changes.insert(start + point.time)
          reference = point.rate
        }
      }
    }
    return changes.sorted()
  }
}

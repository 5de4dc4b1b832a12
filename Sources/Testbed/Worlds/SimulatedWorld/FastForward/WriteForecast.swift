import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftWorkload

/// How many entries a steady state adds to each group's log in time that is not simulated.
///
/// A window's own count is too noisy to tell on which side of a compaction a replica returns. The arrival process is known, so only
/// the share of the writes that commit is measured (a ratio estimator).
struct WriteForecast {
  private let offered: OfferedLoad
  /// The writes that have ended since `start`, in simulated time.
  private var ended = 0.0
  /// Those that succeeded, by group.
  private var committed: [Int: Double] = [:]
  private var start = Instant.zero

  init(_ spec: ExperimentSpec) { offered = OfferedLoad(spec: spec) }

  mutating func restart(at now: Instant) {
    ended = 0
    committed = [:]
    start = now
  }

  mutating func record(_ write: OperationRecord, group: Int) {
    ended += Double(write.weight)
    if write.outcome == .ok { committed[group, default: 0] += Double(write.weight) }
  }

  /// `span` is on the run's clock, and `now` in simulated time.
  func entries(of group: Int, among groups: Int, in span: Range<Instant>, at now: Instant) -> Double {
    guard !span.isEmpty else { return 0 }
    let committed = committed[group] ?? 0
    guard let arrivals = offered.expectedWrites(from: span.lowerBound, to: span.upperBound) else {
      return now > start ? committed * (span.upperBound - span.lowerBound).seconds / (now - start).seconds : 0
    }
    return arrivals * (ended > 0 ? committed / ended : 1 / Double(groups))
  }
}

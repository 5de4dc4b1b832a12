import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A drawn spec, run in full and with `sampling: auto`.
package struct SampledPair: Sendable {
  package static let metrics: [EstimatedMetric] = [.goodput, .withinSLO, .unavailable, .p50, .p99, .cost]
  /// An estimate agrees with the full run if it is within this share of it, or within the full run's range over seeds.
  package static let tolerance = 0.15
  /// The metrics that must agree; the SLO is compared by its misses.
  package static let judged: [EstimatedMetric] = [.withinSLO, .p99]
  /// The seeds behind that range, the spec's included.
  private static let seeds: UInt64 = 5

  package struct Comparison: Sendable {
    package let full: Double
    package let estimate: Double
    package let interval: ClosedRange<Double>
    /// Only for the judged metrics.
    package var agrees: Bool?

    package var isCovered: Bool { interval.contains(full) }
  }

  package let seed: UInt64
  /// Without the metrics that a run lacks, such as the cost without a bill.
  package var comparisons: [EstimatedMetric: Comparison] = [:]
  package var simulatedShare = 0.0
  package var isWeighted = false

  package var yaml: String { SampledSpec.draft(seed: seed).yaml }

  /// Throws if a run fails, or its traces do not agree with each other.
  static func run(seed: UInt64) throws -> SampledPair {
    let trial = Trial(SampledSpec.draft(seed: seed), mutant: nil)
    for property in [ExperimentProperty.safety, .conservation] { _ = try property.result(of: trial).get() }
    let sampled = try trial.run().outcome
    guard let sampling = sampled.summary.sampling else { throw Violation("the run is not sampled", "seed \(seed)") }
    var pair = SampledPair(seed: seed)
    pair.simulatedShare = sampling.simulated.seconds / sampled.summary.end.seconds
    pair.isWeighted = sampled.summary.weights != nil
    var fullRuns: [[EstimatedMetric: Double]] = []
    func runInFull() throws {
      let changes: SpecDraft = [
        "sampling": "none", "record": "{latency: none, history: false, windows: 5min}",
        "seed": "\(seed &+ UInt64(fullRuns.count) << 32)",
      ]
      fullRuns.append(values(of: try trial.run(changes).outcome))
    }
    try runInFull()
    let estimates = values(of: sampled)
    for metric in metrics {
      guard let full = fullRuns[0][metric], let estimate = estimates[metric],
        let interval = sampling.interval(of: metric)
      else { continue }
      pair.comparisons[metric] = Comparison(full: full, estimate: estimate, interval: interval)
      guard judged.contains(metric) else { continue }
      var isWithinLimit: Bool {
        let values = fullRuns.compactMap { $0[metric] }
        return abs(estimate - full)
          <= max(tolerance * (metric == .withinSLO ? 1 - full : full), values.max()! - values.min()!)
      }
      while !isWithinLimit, fullRuns.count < seeds { try runInFull() }
      pair.comparisons[metric]?.agrees = isWithinLimit
    }
    return pair
  }

  private static func values(of run: RunOutcome) -> [EstimatedMetric: Double] {
    let (summary, total) = (run.summary, run.summary.total)
    let values: [EstimatedMetric: Double?] = [
      .goodput: total.map { Double($0.good) / summary.measured.seconds }, .withinSLO: summary.withinSLO?.value,
      .unavailable: summary.unavailable.seconds * 1e3, .cost: Double(run.totals.cost) / 1e9,
      .p50: total?.latencies.map { $0.p50.seconds * 1e3 }, .p99: total?.latencies.map { $0.p99.seconds * 1e3 },
    ]
    return values.compactMapValues { $0 }
  }
}

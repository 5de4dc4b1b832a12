import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A drawn spec, run with `sampling: auto` and plain: with neither sampling nor weights.
package struct SampledPair: Sendable {
  package static let metrics: [EstimatedMetric] = [.goodput, .withinSLO, .unavailable, .p50, .p99, .cost]
  /// As a share of the plain run's cost.
  package static let costTolerance = 0.1

  package struct Comparison: Sendable {
    package let plain: Double
    package let estimate: Double
    package let interval: ClosedRange<Double>

    package var isCovered: Bool { interval.contains(plain) }
  }

  package let seed: UInt64
  /// Without the metrics that a run lacks, such as the cost without a bill.
  package var comparisons: [EstimatedMetric: Comparison] = [:]
  package var simulatedShare = 0.0
  package var isWeighted = false

  /// Whether the sampled run's cost is too far from the plain run's, whatever its interval says.
  package var isCostOff: Bool {
    comparisons[.cost].map { abs($0.estimate - $0.plain) > Self.costTolerance * $0.plain } ?? false
  }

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
    let changes: SpecDraft = [
      "sampling": "none", "resolution": "none", "record": "{latency: none, history: false, windows: 5min}",
    ]
    let (plain, estimates) = (values(of: try trial.run(changes).outcome), values(of: sampled))
    for metric in metrics {
      guard let plain = plain[metric], let estimate = estimates[metric], let interval = sampling.interval(of: metric)
      else { continue }
      pair.comparisons[metric] = Comparison(plain: plain, estimate: estimate, interval: interval)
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

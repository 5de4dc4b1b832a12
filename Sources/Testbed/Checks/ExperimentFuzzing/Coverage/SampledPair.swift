import Foundation
import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A drawn spec, run in full and with `sampling: auto`.
package struct SampledPair: Sendable {
  package static let metrics: [EstimatedMetric] = [.goodput, .withinSLO, .unavailable, .p50, .p99, .cost]
  /// By how much a drawn spec is slowed down, so that it has steady states to skip.
  private static let stretch = 30

  package struct Comparison: Sendable {
    package let full: Double
    package let interval: ClosedRange<Double>

    package var isCovered: Bool { interval.contains(full) }
  }

  package let seed: UInt64
  /// Without the metrics that a run lacks, such as the cost without a bill.
  package var comparisons: [EstimatedMetric: Comparison] = [:]
  /// Whether the sampled run says why its intervals may not hold.
  package var hasRemark = false
  package var simulatedShare = 0.0

  package var yaml: String { Self.draft(seed: seed).yaml }

  /// Throws if a run fails, or its traces do not agree with each other.
  static func run(seed: UInt64) throws -> SampledPair {
    let trial = Trial(draft(seed: seed), mutant: nil)
    for property in [ExperimentProperty.safety, .conservation] { _ = try property.result(of: trial).get() }
    let sampled = try trial.run().outcome
    let full = try trial.run(["sampling": "none", "record": "{latency: none, history: false, windows: 10min}"]).outcome
    var pair = SampledPair(seed: seed, hasRemark: sampled.remarks.contains { $0.hasPrefix("sampling:") })
    guard let sampling = sampled.summary.sampling else { throw Violation("the run is not sampled", "seed \(seed)") }
    pair.simulatedShare = sampling.simulated.seconds / sampled.summary.end.seconds
    for case let (metric, value?) in values(of: full) {
      pair.comparisons[metric] = sampling.interval(of: metric).map { Comparison(full: value, interval: $0) }
    }
    return pair
  }

  private static func values(of run: RunOutcome) -> [EstimatedMetric: Double?] {
    let (summary, total) = (run.summary, run.summary.total)
    return [
      .goodput: total.map { Double($0.good) / summary.measured.seconds }, .withinSLO: summary.withinSLO?.value,
      .unavailable: summary.unavailable.seconds * 1e3, .cost: Double(run.totals.cost) / 1e9,
      .p50: total?.latencies.map { $0.p50.seconds * 1e3 }, .p99: total?.latencies.map { $0.p99.seconds * 1e3 },
    ]
  }

  private static func draft(seed: UInt64) -> SpecDraft {
    var draft = SpecGenerator.draft(seed: seed)
    let slowed = ["duration", "faults", "workload[1]", "spot.revocation", "spot.shocks", "spot.price"]
    for setting in draft.settings where slowed.contains(where: setting.key.hasPrefix) {
      draft[setting.key] = setting.value.replacing(/(\d+)(s|min)\b/) { "\(Int($0.1)! * stretch)\($0.2)" }
    }
    var random = RandomSource(seed: seed, stream: 0x5A3B)
    // The generator's SLO is so loose that only faults would miss it.
    draft["slo"] = random.pick(["{read: 1s, write: 2s}", "{read: 150ms, write: 250ms}", "{read: 50ms, write: 100ms}"])
    draft["policy.epoch"] = random.pick(["15s", "1min"])
    if draft["budget.per_epoch"] != nil { draft["budget.per_epoch"] = "0.1" }
    draft["links.routes"] = random.pick([nil, nil, nil, "cloud", "[{hold: 20min}, {factor: 1.5, hold: 10min}]"])
    return draft.applying(["sampling": "auto", "record.windows": "1min"])
  }
}

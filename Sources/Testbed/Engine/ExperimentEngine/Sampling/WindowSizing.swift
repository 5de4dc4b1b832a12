import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload

/// How long a steady state is measured, and how long before the next cut the simulation resumes.
struct WindowSizing {
  /// A window with this many operations estimates their number to 5 %.
  static let operationsPerWindow = 400.0
  /// The maximum factor by which a light load stretches `sampling.window`, which keeps the cost of a run predictable.
  static let longestStretch = 10.0

  let lead: TimeSpan
  let shortest: TimeSpan
  /// The minimum share of a segment that is measured. Equal weights give the smallest error for the effort.
  private let share: Double

  init(_ state: SteadyStateDetector.SteadyState, _ plan: RunPlan, _ sampling: Sampling, shortestPart: TimeSpan) {
    let longestOperation = plan.spec.clients.operationDeadline + plan.spec.clients.attemptTimeout
    let recent = state.longestLatency.map { max($0 * 2, plan.longestDelay * 4, .milliseconds(1)) }
    lead = min(longestOperation, recent ?? longestOperation)
    let gap = state.rate > 0 ? 1 / state.rate : 0
    let stretched = min(Self.operationsPerWindow * gap, sampling.window.seconds * Self.longestStretch)
    shortest = max(
      sampling.window, TimeSpan(seconds: stretched), state.timeScale, shortestPart * Int64(RandomGroups.count),
      .microseconds(1))
    let total = max(Sampling.budget.seconds, Sampling.budget.operations * gap)
    share = sampling.isAutomatic ? min(Sampling.budget.share, total / plan.spec.duration.seconds) : 0
  }

  /// The window for the time up to a cut, in whole microseconds as in the files; nil if fewer than two fit.
  func window(for span: TimeSpan) -> (length: TimeSpan, weight: Int)? {
    let available = (span - lead).nanoseconds / 1_000
    let weight = available / max(shortest.nanoseconds / 1_000, Int64(Double(available) * share))
    return weight >= 2 ? (.microseconds(available / weight), Int(weight)) : nil
  }
}

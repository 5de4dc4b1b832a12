import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces
import RaftWorkload

/// How long a steady state is measured, and how long before the next cut the simulation resumes.
struct WindowSizing {
  /// A window with this many operations estimates their number to 5 %.
  static let operationsPerWindow = 400.0
  /// The maximum factor by which a light load stretches `sampling.window`, which keeps the cost of a run predictable.
  static let longestStretch = 10.0
  /// With `auto`, this many simulated operations are enough for a window of a quarter of the length.
  static let ampleOperations = 2_000.0

  let lead: TimeSpan
  let shortest: TimeSpan

  init(_ state: SteadyStateDetector.SteadyState, _ plan: RunPlan, _ sampling: Sampling, shortestPart: TimeSpan) {
    let longestOperation = plan.spec.clients.operationDeadline + plan.spec.clients.attemptTimeout
    let recent = state.longestLatency.map { max($0 * 2, plan.longestDelay * 4, .milliseconds(1)) }
    lead = min(longestOperation, recent ?? longestOperation)
    let gap = state.rate > 0 ? 1 / state.rate : 0
    let stretched = min(Self.operationsPerWindow * gap, sampling.window.seconds * Self.longestStretch)
    let ample = sampling.isAutomatic && gap > 0 ? TimeSpan(seconds: Self.ampleOperations * gap) : sampling.window
    shortest = max(
      min(sampling.window, max(sampling.window / 4, ample)), TimeSpan(seconds: stretched), state.timeScale,
      shortestPart * Int64(RandomGroups.count),
      .microseconds(1))
  }

  /// The window for the time up to a cut, in whole microseconds as in the files; nil if fewer than two fit. It covers at least
  /// a share of that time.
  func window(for span: TimeSpan, share: Double) -> (length: TimeSpan, weight: Int)? {
    let available = (span - lead).nanoseconds / 1_000
    let weight = available / max(shortest.nanoseconds / 1_000, Int64(Double(available) * share))
    return weight >= 2 ? (.microseconds(available / weight), Int(weight)) : nil
  }
}

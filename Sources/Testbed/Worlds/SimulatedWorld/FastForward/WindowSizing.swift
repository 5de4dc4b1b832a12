import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces
import RaftWorkload

/// How long a steady state is measured, and how long before the next cut the simulation resumes.
struct WindowSizing {
  let lead: TimeSpan
  let shortest: TimeSpan

  init(_ state: SteadyStateDetector.SteadyState, _ plan: RunPlan, _ sampling: Sampling, shortestPart: TimeSpan) {
    let longestOperation = plan.spec.clients.operationDeadline + plan.spec.clients.attemptTimeout
    let recent = state.longestLatency.map { max($0 * 2, plan.longestDelay * 4, .milliseconds(1)) }
    lead = min(longestOperation, recent ?? longestOperation)
    shortest = max(
      sampling.shortestWindow(at: state.rate), state.timeScale, shortestPart * Int64(RandomGroups.count),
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

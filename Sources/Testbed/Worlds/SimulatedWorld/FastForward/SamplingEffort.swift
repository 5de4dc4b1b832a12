import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// The share of a segment that `sampling: auto` measures: the least with which the run's intervals are expected to end up narrow.
///
/// It follows from earlier windows only, so it cannot bias the window that it sizes.
struct SamplingEffort {
  let spec: ExperimentSpec
  let sampling: Sampling
  let recording: RunRecording

  /// - Parameters:
  ///   - operations: Simulated operations per second.
  ///   - events: Simulation events per second.
  func share(at now: Instant, operations: Double, events: Double) -> Double {
    let (budget, duration) = (Sampling.budget, spec.duration.seconds)
    let affordable = budget.events / max(1, events) / duration
    let least = min(sampling.leastShare(of: spec.duration, at: operations), affordable)
    let most = min(budget.largestShare, affordable)
    let done = (now - .zero - spec.warmup).seconds / (spec.duration - spec.warmup).seconds
    guard done > 0, let earlier = recording.traces.clock.measuredShare else { return least }
    // The variance of a mean over the whole run, relative to that over the part that is done.
    func varianceScale(_ share: Double) -> Double { done * (done + (1 - done) * earlier / share) }
    return sequence(first: least) { $0 * 2 < most ? $0 * 2 : nil }.first {
      recording.traces.recorder.hasNarrowIntervals(varianceScale: varianceScale($0))
    } ?? most
  }
}

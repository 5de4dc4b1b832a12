import Raft

/// Fast-forward: transients are simulated in full, and a window of each steady state stands for the rest of it.
package struct Sampling: Hashable, Sendable {
  /// A steady state is measured again at every multiple of this.
  package var epoch = TimeSpan.seconds(3_600)
  /// The minimum time for which a steady state is measured.
  package var window = TimeSpan.seconds(10)
  /// The relative change in a rate trace that starts a new segment.
  package var loadChange = 0.02
  /// Whether the spec says `sampling: auto`.
  package var isAutomatic = false

  static let automatic = Sampling(window: .seconds(1), isAutomatic: true)
  /// With `auto`, all windows together have these operations, up to a share of the run. While intervals are wide they
  /// grow to a larger share. The events bound both.
  package static let budget = (operations: 100_000.0, share: 0.1, events: 1e7, largestShare: 0.5)

  /// A window with this many operations estimates their number to 5 %.
  private static let operationsPerWindow = 400.0
  /// The maximum factor by which a light load stretches `window`, which keeps the cost of a run predictable.
  private static let longestStretch = 10.0
  /// With `auto`, this many simulated operations are enough for a window of a quarter of the length.
  private static let ampleOperations = 2_000.0
  /// About how long a transient and a lead take below saturation.
  private static let usualTransient = TimeSpan.seconds(2)

  /// The shortest window at a rate of simulated operations per second.
  package func shortestWindow(at rate: Double) -> TimeSpan {
    guard rate > 0 else { return window }
    let stretched = TimeSpan(seconds: min(Self.operationsPerWindow / rate, window.seconds * Self.longestStretch))
    let ample = isAutomatic ? TimeSpan(seconds: min(window.seconds, Self.ampleOperations / rate)) : window
    return max(window / 4, ample, stretched)
  }

  /// The least share of a run that the windows of `auto` cover, at a rate of simulated operations per second.
  package func leastShare(of duration: TimeSpan, at rate: Double) -> Double {
    isAutomatic ? min(Self.budget.share, Self.budget.operations / max(1e-9, rate * duration.seconds)) : 0
  }

  /// About which share of a run is simulated, from the cuts that its spec shows.
  func expectedShare(of spec: ExperimentSpec, at rate: Double) -> Double {
    let transients = Double(LoadChanges(spec, self).times.count + 2 * spec.faults.count)
    let segments = transients + (spec.duration.seconds / epoch.seconds).rounded(.down)
    let windows = max(
      segments * shortestWindow(at: rate).seconds, leastShare(of: spec.duration, at: rate) * spec.duration.seconds)
    return min(1, (windows + transients * Self.usualTransient.seconds) / spec.duration.seconds)
  }
}

import Raft

/// `trace`: replays what a market did once. Time zero of the trace is time zero of the run.
package enum TraceReplay: Hashable, Sendable {
  /// Whether an instance could be had (true) or not; every instance of the market dies when it becomes false.
  ///
  /// Such a trace answers "could I get one?", which is not quite "was mine taken?". Where several could be had at a time,
  /// their count is a capacity: ``capacity(ofAvailability:)``.
  case availability(StepSeries<Bool>)
  /// The recorded size of another fleet, and the rule that applies it to this one.
  case counts(StepSeries<Int>, CountRule)
}

extension TraceReplay {
  /// The capacity that recorded availability stands for: as many instances as could be had.
  ///
  /// A trace that never exceeds 1 probed for a single instance, so 1 means unlimited capacity.
  package static func capacity(ofAvailability counts: StepSeries<Int>) -> StepSeries<Int> {
    guard counts.steps.allSatisfy({ $0.value <= 1 }) else { return counts }
    // The steps stay in order, and none moves.
    return StepSeries(
      counts.steps.map { .init(at: $0.at, value: $0.value * mostInstances) }, period: counts.period)!
  }
}

/// What a recorded count of instances means for a fleet of another size.
///
/// The provider decides about a fall as long before it as the market's leads ask for, and chooses among what runs then;
/// what is launched between the decision and the fall, and is too much, dies unannounced.
package enum CountRule: String, Hashable, Sendable, CaseIterable {
  /// The count is the market's capacity: whatever runs above it dies, and nothing is given out at or above it.
  case capacity
  /// A fall from n to m takes the share (n - m) / n of what runs (rounded up or down at random so that the mean is
  /// right); nothing is given out while the count is zero.
  case share
}

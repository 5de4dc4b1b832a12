import Raft

/// `trace`: replays a recording of a market. Time zero of the trace is time zero of the run.
package enum TraceReplay: Hashable, Sendable {
  /// Whether an instance was available; every instance of the market is revoked when this becomes false.
  ///
  /// Such a trace records whether a launch would succeed, which only approximates whether a running instance was
  /// revoked. If it records how many instances were available, that count is a capacity: ``capacity(ofAvailability:)``.
  case availability(StepSeries<Bool>)
  /// The recorded size of another fleet, and the rule that applies it to this one.
  case counts(StepSeries<Int>, CountRule)
}

extension TraceReplay {
  /// The most instances that a trace may count.
  package static let mostInstances = 1_000_000

  /// Converts recorded availability to capacity: the number of instances that were available.
  ///
  /// A trace that never exceeds 1 probed for a single instance, so 1 means unlimited capacity.
  package static func capacity(ofAvailability counts: StepSeries<Int>) -> StepSeries<Int> {
    guard counts.steps.allSatisfy({ $0.value <= 1 }) else { return counts }
    // Cannot fail: the steps keep their times and order.
    return StepSeries(
      counts.steps.map { .init(at: $0.at, value: $0.value * mostInstances) }, period: counts.period)!
  }
}

/// How a recorded instance count applies to a fleet of another size.
///
/// The provider chooses the victims of a drop among the running instances, ahead of time by the market's lead times.
/// Any excess caused by launches between that decision and the drop is killed without notice.
package enum CountRule: String, Hashable, Sendable, CaseIterable {
  /// The count is the market's capacity: instances above it are revoked, and none is launched at or above it.
  case capacity
  /// A drop from n to m revokes the fraction (n - m) / n of the running instances, with unbiased stochastic rounding.
  /// No instance is launched while the count is zero.
  case share
}

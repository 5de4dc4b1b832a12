import Raft

/// When operations begin.
package enum Arrival: Hashable, Sendable {
  /// Closed loop: each of `clients` clients per site begins its next operation `think` after the last one ended.
  /// First operations are spread at random over the first `think`.
  case closed(clients: Int, think: TimeSpan)
  /// Open loop: exponential gaps at a total rate in operations per second, spread evenly over the sites.
  case poisson(rate: Double)
  /// Open loop: equal gaps at a total rate in operations per second, spread round-robin over the sites.
  case constant(rate: Double)
  /// Open loop: exponential gaps at a rate that changes at given times (seconds from the phase's start, ops/s);
  /// nothing arrives before the first point, and the last rate lasts until the phase ends.
  case trace(points: [RatePoint])
}

/// A rate and the time from which it applies.
package struct RatePoint: Hashable, Sendable {
  /// Since the start of the phase.
  package var time: TimeSpan
  /// Operations per second, in total over all sites that use this arrival process.
  package var rate: Double
  package init(time: TimeSpan, rate: Double) {
    self.time = time
    self.rate = rate
  }
}

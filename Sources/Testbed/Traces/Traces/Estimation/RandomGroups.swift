import Raft

/// The method of random groups: simulated time is partitioned into groups, whose spread estimates the variance of a
/// total.
///
/// Group *g* has part *g* of every steady window. The time of weight 1 is a second stratum, assigned to groups second
/// by second: it is not extrapolated, but a full run draws different random numbers for it. A burst there falls into
/// one group, and so adds an uncertainty of its own size.
package struct RandomGroups: Sendable {
  /// The groups of one stratum.
  package static let count = 8
  package static let indices = 0..<2 * count
  private static let turn = TimeSpan.seconds(1)

  let clock: RunClock

  package init(clock: RunClock) { self.clock = clock }

  /// The group of an instant of simulated time, and when the next group begins.
  package func group(at simulated: Instant) -> (index: Int, end: Instant) {
    let window = clock.window(at: simulated)
    let index = Self.index(at: simulated, in: window)
    guard let window else {
      let next = Instant.zero + Self.turn * (simulated.nanoseconds / Self.turn.nanoseconds + 1)
      return (index, min(next, clock.border(after: simulated)))
    }
    let (length, parts) = ((window.end - window.start).nanoseconds, Int64(Self.count))
    return (index, window.start + .nanoseconds((length * Int64(index + 1) + parts - 1) / parts))
  }

  static func index(at simulated: Instant, in window: RunClock.SteadyWindow?) -> Int {
    guard let window else { return count + Int(simulated.nanoseconds / turn.nanoseconds) % count }
    return Int((simulated - window.start).nanoseconds * Int64(count) / (window.end - window.start).nanoseconds)
  }

  /// The variance of the difference between a weighted total and a full run's, from each group's part of the total.
  package func variance(of parts: [Double]) -> Double {
    windowVariance(of: parts) + Self.varianceOfSum(parts[Self.count...]) * 2
  }

  /// The part of that variance that is due to the steady windows.
  func windowVariance(of parts: [Double]) -> Double {
    // The full run has a variance of its own, which is smaller by the weight.
    Self.varianceOfSum(parts[..<Self.count]) * (1 + (clock.measuredShare ?? 0))
  }

  private static func varianceOfSum(_ parts: ArraySlice<Double>) -> Double {
    let mean = parts.reduce(0, +) / Double(parts.count)
    return parts.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } * Double(parts.count) / Double(parts.count - 1)
  }
}

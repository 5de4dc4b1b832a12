import Raft

/// Splits simulated time into the windows of the windowed files: at multiples of a length on the run's clock, and
/// wherever the weight changes.
package struct WindowPlan: Sendable {
  let length: TimeSpan
  let clock: RunClock

  package init(length: TimeSpan, clock: RunClock = RunClock()) {
    self.length = length
    self.clock = clock
  }

  /// The end of the window that begins at, or contains, an instant.
  package func end(after start: Instant) -> Instant {
    let elapsed = clock.run(start).nanoseconds % length.nanoseconds
    return min(start + (length - TimeSpan(nanoseconds: elapsed)), clock.border(after: start))
  }
}

import Raft
import RaftBase

/// Converts the kernel's packet timestamps to monotonic time.
///
/// The kernel timestamps packets with the wall clock, which can be stepped while they are in flight. Both clocks run at the
/// same rate, so their offset changes only then.
struct SwitchClock {
  /// Wall-clock time minus monotonic time.
  private var distance: Int64 = 0

  /// Measures the initial offset.
  init() { compare() }

  /// Converts a wall-clock timestamp to monotonic time.
  @inline(__always)
  func instant(ofTimeOfDay nanoseconds: Int64) -> Instant { Instant(nanoseconds: nanoseconds - distance) }

  /// Updates the offset if the wall clock was stepped; call it periodically.
  mutating func compare() {
    let before = MonotonicClock.now.nanoseconds
    let timeOfDay = MonotonicClock.timeOfDay.nanoseconds
    let after = MonotonicClock.now.nanoseconds
    // A difference within the time between the two monotonic readings is not a step.
    let seen = timeOfDay - before
    if seen < distance || seen > distance + (after - before) { distance = timeOfDay - (before + after) / 2 }
  }
}

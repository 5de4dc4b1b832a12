import Raft
import RaftBase

/// What the kernel's packet timestamps are in monotonic time.
///
/// The kernel timestamps packets with the wall clock, which can be stepped while they are in flight. Both clocks run at the
/// same rate, so their offset changes only then.
struct SwitchClock {
  /// The time of day less the monotonic time.
  private var distance: Int64 = 0

  /// Compares the clocks.
  init() { compare() }

  /// When something happened that was stamped with the time of day.
  @inline(__always)
  func instant(ofTimeOfDay nanoseconds: Int64) -> Instant { Instant(nanoseconds: nanoseconds - distance) }

  /// Notices when the time of day was set; to be called now and then.
  mutating func compare() {
    let before = MonotonicClock.now.nanoseconds
    let timeOfDay = MonotonicClock.timeOfDay.nanoseconds
    let after = MonotonicClock.now.nanoseconds
    // What lies between the two readings is no step.
    let seen = timeOfDay - before
    if seen < distance || seen > distance + (after - before) { distance = timeOfDay - (before + after) / 2 }
  }
}

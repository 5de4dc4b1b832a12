import Glibc
import Raft

/// The machine's clocks.
///
/// Hosts read them and pass the time down: no lower layer reads a clock.
package enum MonotonicClock {
  /// The time since the machine started, the same in all its processes.
  ///
  /// It includes time spent in suspend, unlike `CLOCK_MONOTONIC`: a leader that resumes must see that its lease has
  /// expired. NIO and Dispatch use the other clock, so give them durations, never instants.
  package static var now: Instant { .zero + read(CLOCK_BOOTTIME) }
  /// The time since 1970.
  package static var timeOfDay: TimeSpan { read(CLOCK_REALTIME) }
  /// The time since 1970 at ``Instant/zero``, which changes when the wall clock is set.
  package static var calendar: TimeSpan { timeOfDay - read(CLOCK_BOOTTIME) }
  /// The CPU time of the calling thread.
  package static var ofThread: TimeSpan { read(CLOCK_THREAD_CPUTIME_ID) }
  /// The CPU time of the process.
  package static var ofProcess: TimeSpan { read(CLOCK_PROCESS_CPUTIME_ID) }

  private static func read(_ clock: clockid_t) -> TimeSpan {
    var time = timespec()
    clock_gettime(clock, &time)
    return TimeSpan(nanoseconds: Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec))
  }
}

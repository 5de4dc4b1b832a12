import Glibc
import PacketIntrinsics

/// Kernel scheduling settings for the calling thread.
enum RealTimeScheduling {
  /// Requests `SCHED_FIFO` and minimal timer slack for this thread, and locks the process's memory, where permitted.
  static func makeRealTime() -> SchedulingClass {
    // Lock pages on first use: prefaulting the whole program would take longer than it saves.
    _ = mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)
    return makePunctual(priority: 50)
  }

  /// Minimises this thread's timer slack, and switches it to `SCHED_FIFO` if permitted.
  static func makePunctual(priority: Int32) -> SchedulingClass {
    _ = thread_wakes_exactly()
    var parameters = sched_param(sched_priority: priority)
    return pthread_setschedparam(pthread_self(), SCHED_FIFO, &parameters) == 0 ? .realTime : .normal
  }
}

import Glibc
import PacketIntrinsics

/// How the kernel treats this thread.
enum RealTimeScheduling {
  /// Puts this thread before all ordinary ones if that is allowed, has it woken exactly, and keeps its memory resident.
  static func makeRealTime() -> SchedulingClass {
    // Pages are held once they were used: to fetch all of the program at once would take longer than it saves.
    _ = mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT)
    return makePunctual(priority: 50)
  }

  /// Puts this thread before all ordinary ones if that is allowed, and has it woken exactly.
  static func makePunctual(priority: Int32) -> SchedulingClass {
    _ = thread_wakes_exactly()
    var parameters = sched_param(sched_priority: priority)
    return pthread_setschedparam(pthread_self(), SCHED_FIFO, &parameters) == 0 ? .realTime : .normal
  }
}

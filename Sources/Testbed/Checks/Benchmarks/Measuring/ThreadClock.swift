import Glibc

/// The calling thread's CPU time, which unlike wall time does not depend on other load on the machine.
enum ThreadClock {
  static var seconds: Double {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }

  /// The CPU time that `body` takes, in seconds.
  static func measure(_ body: () -> Void) -> Double {
    let start = seconds
    body()
    return seconds - start
  }
}

extension [Double] {
  /// The middle value; the upper one of two. Zero when there is none.
  var median: Double { isEmpty ? 0 : sorted()[count / 2] }
}

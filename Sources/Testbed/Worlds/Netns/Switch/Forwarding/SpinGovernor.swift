import Raft

/// Decides how early the switch's thread wakes before a packet is due, and when it must sleep despite pending work.
///
/// On a busy machine, the kernel throttles a real-time thread that leaves others too little CPU time, for 50 ms at a
/// time. A thread that slept 7 % of the time was throttled about every other second, and one that slept 12 % never
/// (Linux 6.18, 6 s each). This one sleeps 15 % regardless of load, which also covers other real-time threads.
struct SpinGovernor {
  /// The maximum sleep debt, and the length of the sleep that exceeding it forces.
  private static let mostDebt = TimeSpan.microseconds(300)
  static let nap = TimeSpan.microseconds(70)

  private var last: Instant
  private var debt = TimeSpan.zero

  /// Starts with no sleep debt.
  init(at now: Instant) { last = now }

  /// Whether the thread has to sleep for ``nap`` now.
  var isTired: Bool { debt > Self.mostDebt }

  /// Counts time that the thread slept.
  mutating func add(sleep: TimeSpan) { debt = max(.zero, debt - sleep) }

  /// Accrues sleep debt for the elapsed time; call it frequently.
  @inline(__always)
  mutating func turn(at now: Instant) {
    debt = debt + (now - last) * 15 / 100
    last = now
  }

  /// How early to wake from a sleep that starts now, for a packet that is due in `span`.
  ///
  /// After a longer sleep a thread wakes later, and is slower at first because its CPU caches are cold. On a busy
  /// machine, 90 % of sleeps of 0.1, 0.3, 1, 10 and 50 ms ended within 14, 19, 29, 55 and 190 us of their deadline.
  static func watch(beforeDue span: TimeSpan) -> TimeSpan {
    switch span.nanoseconds {
    case ..<200_000: .microseconds(15)
    case ..<500_000: .microseconds(20)
    case ..<2_000_000: .microseconds(40)
    case ..<20_000_000: .microseconds(100)
    default: .microseconds(200)
    }
  }
}

import Raft

/// How long before a packet is due the switch's thread is awake for it, and when it has to sleep although it could work.
///
/// On a busy machine the kernel stops a thread of the real-time class that leaves others too little time, for 50 ms at once.
/// One that slept 7 % of its time was stopped about every other second, one that slept 12 % never (Linux 6.18, 6 s each). This
/// one sleeps 15 %, whatever there is to do: its sleep also pays for other threads of the class.
struct SpinGovernor {
  /// What the thread may be behind with its sleep, and how long it sleeps then.
  private static let mostDebt = TimeSpan.microseconds(300)
  static let nap = TimeSpan.microseconds(70)

  private var last: Instant
  private var debt = TimeSpan.zero

  /// Starts with a thread that has slept enough.
  init(at now: Instant) { last = now }

  /// Whether the thread has to sleep for ``nap`` now.
  var isTired: Bool { debt > Self.mostDebt }

  /// Counts time that the thread slept.
  mutating func add(sleep: TimeSpan) { debt = max(.zero, debt - sleep) }

  /// To be told the time often.
  @inline(__always)
  mutating func turn(at now: Instant) {
    debt = debt + (now - last) * 15 / 100
    last = now
  }

  /// How long before a packet is due a sleep has to end that would begin now.
  ///
  /// The longer a thread slept, the later it wakes and the slower it is at first, since others have used the CPU's
  /// caches: 90 % of sleeps of 0.1, 0.3, 1, 10 and 50 ms ended within 14, 19, 29, 55 and 190 us of their time on a busy machine.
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

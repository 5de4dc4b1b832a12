import Raft

/// Decides, by how late threads wake up, whether the CPUs are to be kept awake.
struct IdlePreventionDecision {
  /// A wake-up is late after `lateness`; `bearable` is the limit on late wake-ups per thousand.
  private static let lateness = TimeSpan.microseconds(200)
  private static let bearable = 5
  private static let window = TimeSpan.milliseconds(250)
  private static let leastWakings = 50
  private static let firstTerm = TimeSpan.seconds(1)
  private static let longestTerm = TimeSpan.seconds(80)

  /// Whether the CPUs are to be kept awake now.
  private(set) var isWatching = false
  private var windowEnd: Instant
  private var wakings = 0
  private var late = 0
  /// How many of a thousand were late without the watch.
  private var unwatched = 0
  /// Until when the last decision stands, and for how long the next one will.
  private var standsUntil = Instant.zero
  private var term = Self.firstTerm

  /// Begins without a watch.
  init(at now: Instant) { windowEnd = now + Self.window }

  /// Records that a thread woke up so long after its time.
  mutating func woke(late delay: TimeSpan, at now: Instant) {
    wakings += 1
    if delay > Self.lateness { late += 1 }
    guard now >= windowEnd, wakings >= Self.leastWakings else { return }
    decide(1_000 * late / wakings, at: now)
    (wakings, late) = (0, 0)
    windowEnd = now + Self.window
  }

  private mutating func decide(_ share: Int, at now: Instant) {
    if !isWatching {
      guard share > Self.bearable else { return term = Self.firstTerm }
      guard now >= standsUntil else { return }
      unwatched = share
      isWatching = true
    } else if 2 * share > unwatched {
      // It does not help, or harms.
      isWatching = false
    } else if now >= standsUntil {
      // The host may have become quiet: one window will tell.
      isWatching = false
      standsUntil = now
      return
    } else {
      return
    }
    standsUntil = now + term
    term = min(term * 2, Self.longestTerm)
  }
}

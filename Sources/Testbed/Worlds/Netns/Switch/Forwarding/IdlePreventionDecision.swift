import Raft

/// Decides from the wake-up latency of threads whether to keep the CPUs from idling.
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
  /// Late wake-ups per thousand without idle prevention.
  private var unwatched = 0
  /// When the last decision expires, and how long the next one will last.
  private var standsUntil = Instant.zero
  private var term = Self.firstTerm

  /// Starts with idle prevention off.
  init(at now: Instant) { windowEnd = now + Self.window }

  /// Records that a thread woke up `delay` after its deadline.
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
      // Idle prevention does not help, or makes it worse.
      isWatching = false
    } else if now >= standsUntil {
      // The host may have become quiet: measure one window without idle prevention.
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

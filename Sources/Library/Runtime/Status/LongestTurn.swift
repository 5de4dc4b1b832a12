import Raft

/// The longest turn of the last one to two minutes, so that a scrape once a minute sees it.
struct LongestTurn {
  private static let window = TimeSpan.seconds(60)

  private var current = TimeSpan.zero
  private var previous = TimeSpan.zero
  private var windowEnd = Instant.zero

  /// Records a turn that has just ended.
  @inline(__always)
  mutating func record(_ span: TimeSpan, at now: Instant) {
    if now >= windowEnd { turnOver(at: now) }
    if span > current { current = span }
  }

  private mutating func turnOver(at now: Instant) {
    previous = current
    current = .zero
    windowEnd = now + LongestTurn.window
  }

  var value: TimeSpan { max(current, previous) }
}

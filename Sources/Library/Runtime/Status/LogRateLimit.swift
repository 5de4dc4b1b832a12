import Raft

/// Bounds how often the log tells of connections that fail: whatever calls again and again fails again and again.
///
/// So many lines come at once, and then one for each interval, which says how many were left out before it.
struct LogRateLimit {
  static let atOnce = 20
  static let interval = TimeSpan.seconds(10)

  private var left = LogRateLimit.atOnce
  private var renewed: Instant?
  private var leftOut = 0

  /// What is to be noted of a text now; nil when it is left out.
  mutating func admit(_ text: @autoclosure () -> String, at now: Instant) -> String? {
    let since = renewed ?? now
    let earned = (now - since).nanoseconds / LogRateLimit.interval.nanoseconds
    renewed = since + LogRateLimit.interval * earned
    left = Int(min(Int64(LogRateLimit.atOnce), Int64(left) + earned))
    guard left > 0 else {
      leftOut += 1
      return nil
    }
    left -= 1
    defer { leftOut = 0 }
    return leftOut == 0 ? text() : "\(text()) (\(leftOut) similar lines were suppressed)"
  }
}

import Raft

/// Rate-limits log lines about failing connections, since a peer that keeps reconnecting keeps failing.
///
/// After an initial burst there is one line per interval, which says how many were suppressed.
struct LogRateLimit {
  static let atOnce = 20
  static let interval = TimeSpan.seconds(10)

  private var left = LogRateLimit.atOnce
  private var renewed: Instant?
  private var leftOut = 0

  /// The line to log now; nil if it is suppressed.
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

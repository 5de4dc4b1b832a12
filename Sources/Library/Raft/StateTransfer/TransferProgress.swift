/// Judges, second by second, whether the source's interface leaves a transfer enough capacity.
struct TransferProgress: Sendable {
  private static var periodLength: TimeSpan { .seconds(1) }

  private struct Period: Sendable {
    var start: Instant
    var owed = 0
    var hostBytes = 0
    /// The bytes that the transfer sent in spare capacity.
    var spareBytes = 0
    /// For how long only the busy interface held it back.
    var blocked = TimeSpan.zero
  }

  /// Whether the spare capacity of the last period was below the transfer's minimum rate, or barely above it.
  private(set) var isStarved = false
  /// Whether starting over elsewhere would cost little: the transfer is ahead of the log by less than the host sends in half a period.
  private(set) var hasLittleToLose = true
  /// The bytes sent, less the growth of the log.
  private var gain = 0
  private var period: Period?
  private var blockedSince: Instant?

  /// Records the bytes that were added to the log, owed to the transfer for them, and sent by the host, since the last call.
  mutating func update(logGrowth: Int, owed: Int, hostBytes: Int, at now: Instant) {
    gain -= logGrowth
    guard var current = period else { return period = Period(start: now) }
    current.owed += owed
    current.hostBytes += hostBytes
    if let since = blockedSince.take() { current.blocked = current.blocked + (now - since) }
    period = current
    guard now >= current.start + Self.periodLength else { return }
    let wanted = current.owed + current.hostBytes / 7
    isStarved = current.spareBytes < wanted && current.blocked > (now - current.start) / 2
    hasLittleToLose = gain < current.hostBytes / 2
    period = Period(start: now)
  }

  mutating func recordBlocked(at now: Instant) { blockedSince = now }

  mutating func recordSent(_ bytes: Int, isSpare: Bool) {
    gain += bytes
    if isSpare { period?.spareBytes += bytes }
  }

  /// Restarts the measurement period, because a competing transfer has ended.
  mutating func restartPeriod() { (period, blockedSince, isStarved) = (nil, nil, false) }
}

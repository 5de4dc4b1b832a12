/// A delay-based congestion window: the bytes that may be in flight to one receiver without a long queue.
///
/// It grows by the bytes acknowledged, doubling each round trip, and more slowly once the round trip exceeds the base
/// round trip noticeably. If the delay grows too much, the link is saturated and the window shrinks to fit.
struct SendingWindow: Sendable {
  /// What bounds windows.
  struct Limits: Sendable {
    /// The most bytes on their way to one receiver, and to all that are far behind together.
    var bytes: Int
    /// How long what is sent may wait in queues.
    var queueing: TimeSpan
  }

  /// What the window begins with, and the least that it closes to.
  let least: Int
  private(set) var bytes: Int
  /// How long the answer took that was timed last.
  private(set) var roundTrip = TimeSpan.zero
  /// The base round trip, without queueing.
  private var freeRoundTrip = TimeSpan(nanoseconds: .max)
  /// The place whose answer is timed, and since when: one at a time.
  private var timed: UInt64?
  private var timedSince = Instant.zero
  private var opensSlowly = false

  init(least: Int) {
    self.least = max(1, least)
    bytes = self.least
  }

  /// Whether another message may be sent. The initial window is always available; more only while the shared window is
  /// not full.
  func hasRoom(besides inFlight: Int, isCrowded: @autoclosure () -> Bool) -> Bool {
    inFlight == 0 || (inFlight < bytes && (inFlight < least || !isCrowded()))
  }

  /// Notes that what ends at `end` was sent.
  mutating func sent(through end: UInt64, at now: Instant) {
    guard timed == nil else { return }
    (timed, timedSince) = (end, now)
  }

  /// Notes that `count` of the `inFlight` bytes have arrived, up to `end`.
  mutating func received(_ count: Int, of inFlight: Int, through end: UInt64, at now: Instant, _ limits: Limits) {
    if let timed, end >= timed {
      self.timed = nil
      roundTrip = max(now - timedSince, .nanoseconds(1))
      let free = min(freeRoundTrip, roundTrip)
      freeRoundTrip = free
      if roundTrip > free + limits.queueing / 4 { opensSlowly = true }
      if roundTrip > free + limits.queueing {
        // With this little in flight there is no queueing, so the path's base round trip has grown.
        if bytes == least { freeRoundTrip = roundTrip }
        bytes = max(least, fitting(free + limits.queueing / 2))
        return
      }
    }
    // An underused window gives no evidence that a larger one would fit.
    guard inFlight >= bytes / 2 else { return }
    bytes = max(least, min(limits.bytes, bytes + (opensSlowly ? count / 4 : count)))
  }

  /// Restarts after a loss, so that late responses are not attributed to later messages.
  mutating func startOver() {
    timed = nil
    bytes = least
  }

  /// How much of the window would have arrived within a span.
  private func fitting(_ span: TimeSpan) -> Int {
    func microseconds(_ span: TimeSpan) -> Int { Int(min(max(1, span.nanoseconds / 1_000), 1 << 32)) }
    return min(bytes, 1 << 30) * microseconds(span) / microseconds(roundTrip)
  }
}

/// The congestion window of a background transfer, which yields to other traffic on its path.
///
/// As in LEDBAT (RFC 6817), round-trip time above the minimum counts as queueing. As in TCP Vegas, the window limits the
/// transfer's own bytes in that queue. Alone, it therefore adds about ``target`` of delay; behind a longer queue of other
/// traffic it slows down in proportion, but never stops.
struct TransferWindow: Sendable {
  /// The queueing delay that a transfer may cause.
  static var target: TimeSpan { .milliseconds(5) }
  /// The smallest window and chunk.
  static var leastBytes: Int { 2 << 10 }
  /// The first window. It fits into TCP's, so that slow start does not look like a queue.
  static var initialBytes: Int { 8 << 10 }
  /// A round trip that stays high for this long belongs to a new path.
  private static var baseLifetime: TimeSpan { .seconds(5) }
  /// Decisions use the minimum of a round, which lasts a round trip and at least this long, so that bursts do not count.
  private static var shortestRound: TimeSpan { .milliseconds(10) }

  private(set) var bytes = TransferWindow.initialBytes
  /// The lowest round trip of the last round; zero before the first acknowledgement.
  private(set) var roundTrip = TimeSpan.zero
  /// The round trip without queueing; nil before the first acknowledgement.
  private(set) var base: TimeSpan?
  /// When a round was last close to `base`, and the lowest round trip since.
  private var baseConfirmed = Instant.zero
  private var nextBase = TimeSpan(nanoseconds: .max)
  /// The delay that is attributed to noise: the spread of round trips that every recent round had.
  private var jitter = TimeSpan.zero
  /// The highest delivery rate of a round, in bytes per second.
  private(set) var peakRate = 0.0
  /// The share of the acknowledged bytes by which the window grows: at one it doubles every round trip.
  private var gain = 1.0
  private var round = Round(start: .zero)

  private struct Round {
    var start: Instant
    var lowest = TimeSpan(nanoseconds: .max)
    var highest = TimeSpan.zero
    var delivered = 0
  }

  /// The bytes that the transfer may keep in queues.
  private var allowedBacklog: Double { max(Double(2 * Self.leastBytes), peakRate * Self.target.seconds) }

  /// The round trip beyond which a message that others have overtaken counts as lost.
  var longestRoundTrip: TimeSpan { roundTrip + roundTrip / 4 + jitter }

  /// Records that `count` of the `inFlight` bytes have arrived, the newest of which were sent at `sent`.
  mutating func acknowledge(_ count: Int, of inFlight: Int, sent: Instant, at now: Instant, limit: Int) {
    let sample = max(now - sent, .nanoseconds(1))
    if base == nil { (roundTrip, baseConfirmed, round) = (sample, now, Round(start: sent)) }
    let base = min(base ?? sample, sample)
    self.base = base
    round.lowest = min(round.lowest, sample)
    round.highest = max(round.highest, sample)
    round.delivered += count
    let backlog = Double(inFlight) * (sample - base - jitter).seconds / sample.seconds
    // An underused window gives no evidence that a larger one would fit.
    if backlog <= allowedBacklog, inFlight >= bytes / 2 {
      bytes = max(Self.leastBytes, min(limit, bytes + Int(Double(count) * gain)))
    }
    if sent >= round.start, now >= round.start + Self.shortestRound { endRound(base: base, at: now) }
  }

  /// Starts over after a retransmission timeout.
  mutating func restart() { (bytes, gain) = (Self.initialBytes, 1) }

  private mutating func endRound(base: TimeSpan, at now: Instant) {
    let rate = Double(round.delivered) / (now - round.start).seconds
    peakRate = max(peakRate, rate)
    jitter = min(round.highest - round.lowest, jitter + base / 32, base / 2)
    let queueing = round.lowest - base - jitter
    if rate * queueing.seconds > allowedBacklog {
      // Shrink to just below the bandwidth-delay product, so that the queue drains; then grow slowly, to limit
      // overshoot.
      bytes = max(Self.leastBytes, bytes / 2, min(bytes, Int(0.9 * rate * (base + jitter).seconds)))
      gain = 0.01
    } else {
      gain = min(1, gain * 1.4)
    }
    nextBase = min(nextBase, round.lowest)
    if queueing <= Self.target || now >= baseConfirmed + Self.baseLifetime {
      if queueing > Self.target { self.base = nextBase }
      (baseConfirmed, nextBase) = (now, TimeSpan(nanoseconds: .max))
    }
    roundTrip = round.lowest
    round = Round(start: now)
  }
}

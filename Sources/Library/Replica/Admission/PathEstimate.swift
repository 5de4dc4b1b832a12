import Raft

/// What completed requests tell of a bottleneck: its latency without queueing, and its throughput.
struct PathEstimate: Sendable {
  /// The interval over which throughput is measured.
  static var windowLength: TimeSpan { .milliseconds(500) }

  /// The queueing delay to stay below.
  var target: TimeSpan
  /// The latency without queueing.
  var base = TimeSpan(nanoseconds: .max)
  /// The base when it was last measured under light load, or before the last attempt to drain the queue.
  var checkedBase = TimeSpan(nanoseconds: .max)
  /// The latency of the last round, or of the last request that was on time.
  var latest = TimeSpan.zero
  /// The highest throughput seen, in completions per second.
  var peakThroughput = 0.0
  private var window = Window(start: .zero)

  private struct Window {
    var start: Instant
    var completions = 0
    var firstSent = Instant.zero
    var lastSent = Instant.zero
  }

  init(target: TimeSpan) { self.target = target }

  /// The latency to aim for: below the target, so that noise does not cause a reduction in every round.
  var setPoint: TimeSpan { base + target - target / 4 }

  /// Whether the base may include a queue that matters. One that has fallen did include a queue, and may still do so.
  var isBaseSuspect: Bool { base > target / 4 && base < checkedBase - target / 8 }

  func isLate(_ latency: TimeSpan) -> Bool { latency - base > target }

  /// The completions per second in the current window. As in BBR, a burst of replies counts at the rate at which it was sent.
  func throughput(at now: Instant) -> Double {
    Double(window.completions)
      / max(now - window.start, window.lastSent - window.firstSent, LatencyRound.length).seconds
  }

  /// The number in flight that gives the set point at a throughput (Little's law).
  func inFlight(at throughput: Double) -> Int { Int(throughput * setPoint.seconds) }

  /// Shares of a bottleneck vary from moment to moment, so a queue that `isDraining` is measured in one window.
  @inline(__always)
  mutating func recordCompletion(sent: Instant, weight: Int, isDraining: Bool, at now: Instant) {
    base = min(base, now - sent)
    if window.completions > 0, now - window.start >= Self.windowLength {
      peakThroughput = max(peakThroughput, throughput(at: now))
      if !isDraining { restartWindow() }
    }
    if window.completions == 0 { window = Window(start: now, firstSent: sent) }
    window.lastSent = sent
    window.completions += weight
  }

  mutating func restartWindow() { window.completions = 0 }
}

/// The samples behind one decision. Only their minimum counts, as in CoDel, so a burst that drains is not overload.
struct LatencyRound: Sendable {
  static var length: TimeSpan { .milliseconds(100) }
  /// After this many rounds, a flat latency is attributed to the path, and a limit that is not reached is lifted.
  static var settling: Int { 10 }
  /// The number of consecutive rounds that rules out noise.
  static var conclusive: Int { 3 }

  let start: Instant
  var hasRejection = false
  var wasPaced = false
  private(set) var latency = TimeSpan(nanoseconds: .max)
  /// When the request with that latency was sent.
  private(set) var sent = Instant.zero
  private(set) var peakInFlight = 0
  private var end = Instant.distantFuture

  init(start: Instant) { self.start = start }

  var isEmpty: Bool { end == .distantFuture }

  /// Returns whether the round is complete.
  mutating func record(sent: Instant, inFlight: Int, at now: Instant) -> Bool {
    peakInFlight = max(peakInFlight, inFlight)
    if now - sent < latency { (latency, self.sent) = (now - sent, sent) }
    if isEmpty { end = now + Self.length }
    return now >= end
  }
}

import Raft

/// The congestion window of a TCP sender. Like Linux, it counts segments whatever their size.
struct CongestionWindow {
  /// The initial window (RFC 6928).
  static var initial: Int { 10 }

  /// How many segments may be in flight.
  private(set) var size: Int
  /// The slow start threshold.
  private(set) var threshold = Int.max
  private let algorithm: CongestionControl
  /// The fraction of a segment that congestion avoidance has added.
  private var fraction = 0.0
  private var cubic = CubicCurve()

  /// The peak number of segments in flight in the last round trip, which ends at a stream offset, and whether they
  /// filled the window.
  private var roundPeak = 0
  private var roundEnd = 0
  private var wasFilled = false
  /// When the window was last needed or decayed, and the peak number of segments in flight since.
  private var validatedAt: Instant
  private var peakSinceValidation = 0

  /// The window when fast recovery began, and the segments delivered and sent since (RFC 6937).
  private var sizeBeforeRecovery = 1
  private var deliveredInRecovery = 0
  private var sentInRecovery = 0

  init(_ algorithm: CongestionControl, at now: Instant) {
    self.algorithm = algorithm
    size = algorithm == .none ? 1 << 40 : Self.initial
    validatedAt = now
  }

  // MARK: Growth

  /// Whether the window limits the sender. A window that is not used does not grow.
  @inline(__always)
  private var isLimiting: Bool { wasFilled || (size < threshold && size < 2 &* roundPeak) }

  /// Grows the window for acknowledged segments: slow start up to the threshold, then congestion avoidance.
  @inline(__always)
  mutating func grow(acknowledged: Int, roundTrip: TimeSpan, at now: Instant) {
    if isLimiting { growLimitingWindow(acknowledged: acknowledged, roundTrip: roundTrip, at: now) }
  }

  @inline(never)
  private mutating func growLimitingWindow(acknowledged: Int, roundTrip: TimeSpan, at now: Instant) {
    let inSlowStart = max(0, min(acknowledged, threshold - size))
    size += inSlowStart
    let rest = acknowledged - inSlowStart
    guard rest > 0 else { return }
    fraction +=
      algorithm == .cubic
      ? cubic.increase(window: Double(size) + fraction, acknowledged: rest, roundTrip: roundTrip, at: now)
      : Double(rest) / Double(size)
    let whole = Int(fraction)
    size += whole
    fraction -= Double(whole)
  }

  // MARK: Validation (RFC 2861)

  /// Records how much of the window is in use after sending. A window that is not needed for an RTO decays.
  ///
  /// - Parameters:
  ///   - inFlight: The segments in flight.
  ///   - unacknowledged: The stream offsets that were sent and are not acknowledged.
  ///   - mayDecay: False during loss recovery.
  ///   - timeout: The RTO.
  ///   - now: The current time.
  @inline(__always)
  mutating func recordUse(inFlight: Int, unacknowledged: SegmentRun, mayDecay: Bool, timeout: TimeSpan, at now: Instant)
  {
    let isFull = inFlight >= size
    if isFull || unacknowledged.start >= roundEnd || (!wasFilled && inFlight > roundPeak) {
      (wasFilled, roundPeak, roundEnd) = (isFull, inFlight, unacknowledged.end)
    }
    if isLimiting {
      (validatedAt, peakSinceValidation) = (now, 0)
      return
    }
    peakSinceValidation = max(peakSinceValidation, inFlight)
    guard now - validatedAt >= timeout else { return }
    let used = max(peakSinceValidation, Self.initial)
    if mayDecay, used < size { shrinkUnused(to: (size + used) / 2) }
    (validatedAt, peakSinceValidation) = (now, 0)
  }

  /// Halves the window for each RTO without a transmission, down to the initial window (`tcp_slow_start_after_idle`).
  mutating func restart(afterIdle idle: TimeSpan, timeout: TimeSpan, at now: Instant) {
    let halvings = Int((idle.nanoseconds - 1) / timeout.nanoseconds)
    shrinkUnused(to: max(size >> halvings, min(size, Self.initial)))
    (validatedAt, peakSinceValidation) = (now, 0)
  }

  @inline(never)
  private mutating func shrinkUnused(to smaller: Int) {
    guard algorithm != .none else { return }
    threshold = max(threshold, size * 3 / 4)
    size = smaller
    cubic.endEpoch()
  }

  // MARK: Loss

  /// Lowers the threshold at the start of fast recovery, and opens the window for the fast retransmit.
  mutating func beginRecovery(inFlight: Int) {
    guard algorithm != .none else { return }
    (sizeBeforeRecovery, deliveredInRecovery, sentInRecovery) = (size, 0, 0)
    lowerThreshold()
    size = inFlight + 1
  }

  /// Counts segments that were sent during fast recovery.
  mutating func recordSentInRecovery(_ segments: Int) { sentInRecovery += segments }

  /// Proportional rate reduction (RFC 6937): spreads the reduction to the threshold over the acks of one round trip.
  mutating func continueRecovery(delivered: Int, inFlight: Int, isProgressing: Bool) {
    guard algorithm != .none else { return }
    deliveredInRecovery += delivered
    let allowed =
      inFlight > threshold
      ? (threshold * deliveredInRecovery + sizeBeforeRecovery - 1) / sizeBeforeRecovery - sentInRecovery
      : min(threshold - inFlight, max(deliveredInRecovery - sentInRecovery, delivered) + (isProgressing ? 1 : 0))
    size = max(1, inFlight + max(allowed, sentInRecovery == 0 ? 1 : 0))
  }

  mutating func endRecovery() {
    if algorithm != .none { size = threshold }
  }

  /// Returns to slow start after an RTO. The threshold is lowered once for each episode of loss.
  mutating func collapse(inFlight: Int, isNewEpisode: Bool) {
    guard algorithm != .none else { return }
    if isNewEpisode { lowerThreshold() }
    cubic.recordTimeout()
    size = inFlight + 1
  }

  private mutating func lowerThreshold() {
    cubic.recordLoss(window: Double(size))
    threshold = max(2, algorithm == .cubic ? Int(Double(size) * CubicCurve.beta) : size / 2)
    fraction = 0
  }
}

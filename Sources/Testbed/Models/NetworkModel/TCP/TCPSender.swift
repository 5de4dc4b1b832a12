import Raft

/// Segments that have crossed the link or were lost on it, with the ack that the sender will get.
struct Transmission: BitwiseCopyable {
  var run: SegmentRun
  var segments: Int
  /// When it was sent and when its ack arrives, in nanoseconds; ``never`` if the data or the ack is lost.
  var sentAt: Int64
  var ackAt: Int64
  /// The cumulative ack number; negative if the data is lost.
  var ackNumber: Int

  static var never: Int64 { .max }

  var isDataLost: Bool { ackNumber < 0 }
}

/// The sending side of a TCP connection: acks, loss detection (RACK-TLP, RFC 8985), timeouts and the congestion window.
///
/// The time of an ack is known as soon as its data has crossed the link, so acks need no events: ``advance(to:)`` processes
/// those that are due. Timers run only while an ack is permanently missing, so there are no spurious timeouts from delay.
struct TCPSender: ~Copyable {
  /// The limit on unacknowledged bytes: the `tcp_wmem` maximum that the netns world sets.
  static var bufferBytes: Int { 32 << 20 }
  /// How many later segments must be acknowledged for a segment to count as lost immediately (RFC 5681).
  private static var duplicateThreshold: Int { 3 }

  private enum Phase { case open, fastRecovery, timeoutRecovery }
  private enum Timer { case reordering, probe, retransmission, giveUp }

  /// A transmission whose ack will not come, and how many later segments have been acknowledged.
  private struct Overdue: BitwiseCopyable {
    var transmission: Transmission
    var overtakenBy = 0
  }

  private(set) var window: CongestionWindow
  private var roundTrip: RoundTripEstimator
  private var phase = Phase.open
  /// From the first unacknowledged byte to the first byte that was never sent.
  private(set) var unacknowledged = SegmentRun(start: 0, end: 0)
  /// Segments that were sent and are neither acknowledged nor marked lost.
  private var inFlight = 0
  /// In the order in which they were sent.
  private var transmissions = RingBuffer<Transmission>()
  private var lastSentAt: Instant
  private var lastAckAt: Instant

  private var overdue = RingBuffer<Overdue>()
  private var retransmissions = RingBuffer<SegmentRun>()
  /// How many of `transmissions` and `overdue` get no ack of their own.
  private var missingAcks = 0
  /// Recovery ends when this stream offset is acknowledged.
  private var recoveryPoint = 0
  private var latestRoundTrip = TimeSpan.zero
  /// State since the last ack: when a probe or an RTO last fired, the number of RTOs, and when the stall began.
  private var lastTimeoutAt = Instant.distantPast
  private var timeouts = 0
  private var stalledSince: Instant?
  private let patience: TimeSpan
  /// Whether no ack arrived for `patience`, so that the connection must be closed.
  private(set) var hasGivenUp = false

  init(_ algorithm: CongestionControl, roundTrip: TimeSpan, patience: TimeSpan, at now: Instant) {
    window = CongestionWindow(algorithm, at: now)
    self.roundTrip = RoundTripEstimator(first: roundTrip)
    self.patience = patience
    (lastSentAt, lastAckAt) = (now, now)
  }

  /// Whether a loss is yet to be detected or repaired.
  @inline(__always)
  var isRepairing: Bool { missingAcks > 0 || !retransmissions.isEmpty || phase != .open || stalledSince != nil }

  // MARK: Sending

  /// How many more segments the congestion window allows.
  @inline(__always)
  var freeSegments: Int { window.size &- inFlight }

  /// How many new bytes the congestion window and the socket buffer allow.
  @inline(__always)
  var freeBytes: Int { max(0, min(freeSegments * TCPSegment.payloadBytes, freeBufferBytes)) }

  @inline(__always)
  var freeBufferBytes: Int { Self.bufferBytes &- (unacknowledged.end &- unacknowledged.start) }

  /// How long new bytes queue behind a backlog, at one window per round trip. Waiting for the next window is no queue, and neither
  /// is the first slow start, which ends sooner the more is sent.
  func wait(behind backlog: Int) -> TimeSpan {
    let isInFirstSlowStart = window.threshold == .max
    let bytes = (isInFirstSlowStart ? window.size : max(window.size, window.threshold)) * TCPSegment.payloadBytes
    guard !isInFirstSlowStart || bytes >= Self.bufferBytes else { return .zero }
    let windows = Double(backlog - freeBytes) / Double(min(bytes, Self.bufferBytes)) - 1
    return TimeSpan(nanoseconds: Int64(max(0, windows) * Double(roundTrip.smoothed.nanoseconds)))
  }

  @inline(__always)
  var canRetransmit: Bool { freeSegments > 0 && !retransmissions.isEmpty }

  /// Shrinks the window if nothing was sent for longer than an RTO; to be called before sending.
  @inline(__always)
  mutating func restartIfIdle(at now: Instant) {
    guard inFlight == 0, now - lastSentAt > roundTrip.timeout, phase == .open else { return }
    window.restart(afterIdle: now - lastSentAt, timeout: roundTrip.timeout, at: now)
    lastSentAt = now
  }

  /// Sends the next bytes of the stream in this many segments.
  @inline(__always)
  mutating func sendNew(bytes: Int, segments: Int, at now: Instant) -> SegmentRun {
    let run = SegmentRun(start: unacknowledged.end, end: unacknowledged.end &+ bytes)
    unacknowledged.end = run.end
    recordSent(segments, at: now)
    return run
  }

  /// Retransmits lost bytes, as far as the window allows.
  mutating func retransmit(at now: Instant) -> SegmentRun? {
    while freeSegments > 0, var rest = retransmissions.first {
      rest.start = max(rest.start, unacknowledged.start)
      guard !rest.isEmpty else {
        retransmissions.removeFirst()
        continue
      }
      let run = rest.removeFirst(segments: freeSegments)
      if rest.isEmpty { retransmissions.removeFirst() } else { retransmissions.replaceFirst(with: rest) }
      recordSent(run.segments, at: now)
      return run
    }
    return nil
  }

  @inline(__always)
  private mutating func recordSent(_ segments: Int, at now: Instant) {
    inFlight &+= segments
    lastSentAt = now
    if phase == .fastRecovery { window.recordSentInRecovery(segments) }
    window.recordUse(
      inFlight: inFlight, unacknowledged: unacknowledged, mayDecay: phase == .open, timeout: roundTrip.timeout, at: now)
  }

  /// Records the outcome of sent segments. Must be called in the order in which they were sent.
  @inline(__always)
  mutating func track(_ transmission: Transmission) {
    if transmission.ackAt == Transmission.never { missingAcks += 1 }
    transmissions.append(transmission)
  }

  // MARK: Acks

  /// Processes the acks that have arrived by `now`, for a sender that is not repairing.
  @inline(__always)
  mutating func advanceWithoutLoss(to now: Instant) {
    while let next = transmissions.first, next.ackAt <= now.nanoseconds {
      transmissions.removeFirst()
      recordAck(of: next)
      window.grow(acknowledged: next.segments, roundTrip: roundTrip.smoothed, at: lastAckAt)
    }
  }

  /// Processes the acks and timers that are due by `now`, in order.
  mutating func advance(to now: Instant) {
    guard isRepairing else { return advanceWithoutLoss(to: now) }
    while !hasGivenUp {
      let (ackAt, timer) = (nextAck(), nextTimer)
      guard min(ackAt, timer.at) <= now else { return }
      if ackAt <= timer.at, let next = transmissions.popFirst() { acknowledge(next) } else { fire(timer.kind, at: now) }
    }
  }

  /// When the next ack or timer is due.
  mutating func nextEvent() -> Instant {
    let ackAt = nextAck()
    return min(ackAt, nextTimer.at)
  }

  /// Sets aside the oldest transmissions that get no ack, and returns when the next ack arrives.
  private mutating func nextAck() -> Instant {
    while let next = transmissions.first {
      guard next.ackAt == Transmission.never else { return Instant(nanoseconds: next.ackAt) }
      transmissions.removeFirst()
      overdue.append(Overdue(transmission: next))
    }
    return .distantFuture
  }

  @inline(__always)
  private mutating func recordAck(of transmission: Transmission) {
    inFlight &-= transmission.segments
    unacknowledged.start = transmission.ackNumber
    lastAckAt = max(lastAckAt, Instant(nanoseconds: transmission.ackAt))
    roundTrip.add(TimeSpan(nanoseconds: transmission.ackAt &- transmission.sentAt))
  }

  private mutating func acknowledge(_ transmission: Transmission) {
    let isProgressing = transmission.ackNumber > unacknowledged.start
    recordAck(of: transmission)
    latestRoundTrip = TimeSpan(nanoseconds: transmission.ackAt - transmission.sentAt)
    (timeouts, stalledSince) = (0, nil)
    // With SACK this ack also reports the earlier segments whose own acks were lost.
    var delivered = transmission.segments
    for _ in 0..<overdue.count {
      guard var earlier = overdue.popFirst() else { break }
      if earlier.transmission.isDataLost {
        earlier.overtakenBy += transmission.segments
        overdue.append(earlier)
      } else {
        delivered += earlier.transmission.segments
        inFlight -= earlier.transmission.segments
        missingAcks -= 1
      }
    }
    let endsFastRecovery = phase == .fastRecovery && unacknowledged.start >= recoveryPoint
    if endsFastRecovery { window.endRecovery() }
    if unacknowledged.start >= recoveryPoint { phase = .open }
    let foundLoss = detectLosses(at: lastAckAt)
    if phase == .fastRecovery {
      window.continueRecovery(delivered: delivered, inFlight: inFlight, isProgressing: isProgressing && !foundLoss)
    } else if isProgressing, !endsFastRecovery {
      window.grow(acknowledged: delivered, roundTrip: roundTrip.smoothed, at: lastAckAt)
    }
  }

  // MARK: Loss detection

  /// When an overtaken transmission counts as lost: the reordering window is a quarter of the minimum round trip.
  private func lossDeadline(of overtaken: Overdue) -> Instant {
    if phase != .open || overtaken.overtakenBy >= Self.duplicateThreshold { return .zero }
    return Instant(nanoseconds: overtaken.transmission.sentAt) + latestRoundTrip + roundTrip.minimum / 4
  }

  /// Marks overtaken transmissions as lost and starts fast recovery; returns whether there were any.
  private mutating func detectLosses(at now: Instant) -> Bool {
    var found = false
    while let oldest = overdue.first, oldest.overtakenBy > 0, lossDeadline(of: oldest) <= now {
      overdue.removeFirst()
      markLost(oldest.transmission)
      found = true
    }
    if found, phase == .open { beginFastRecovery() }
    return found
  }

  private mutating func markLost(_ transmission: Transmission) {
    inFlight -= transmission.segments
    missingAcks -= 1
    retransmissions.append(transmission.run)
  }

  private mutating func beginFastRecovery() {
    (phase, recoveryPoint) = (.fastRecovery, unacknowledged.end)
    window.beginRecovery(inFlight: inFlight)
  }

  // MARK: Timers

  @inline(__always)
  private var nextTimer: (kind: Timer, at: Instant) {
    guard let oldest = overdue.first else { return (.retransmission, .distantFuture) }
    if oldest.overtakenBy > 0 { return (.reordering, lossDeadline(of: oldest)) }
    let start = max(Instant(nanoseconds: oldest.transmission.sentAt), lastAckAt, lastTimeoutAt)
    let timeout = start + roundTrip.timeout(after: timeouts)
    if let stalledSince {
      return stalledSince + patience <= timeout ? (.giveUp, stalledSince + patience) : (.retransmission, timeout)
    }
    guard phase == .open else { return (.retransmission, timeout) }
    return (.probe, min(timeout, max(lastSentAt, lastAckAt) + roundTrip.probeTimeout(segmentsInFlight: inFlight)))
  }

  private mutating func fire(_ timer: Timer, at now: Instant) {
    switch timer {
    case .reordering: _ = detectLosses(at: now)
    case .giveUp: hasGivenUp = true
    case .probe:
      recordTimeout(at: now)
      guard let tail = overdue.popLast()?.transmission else { return }
      markLost(tail)
      // A probe that repairs a loss reduces the window; Linux applies the reduction one round trip later.
      if tail.isDataLost { beginFastRecovery() }
    case .retransmission:
      recordTimeout(at: now)
      while let next = overdue.popFirst() { markLost(next.transmission) }
      window.collapse(inFlight: inFlight, isNewEpisode: phase == .open)
      (phase, recoveryPoint) = (.timeoutRecovery, unacknowledged.end)
      timeouts += 1
    }
  }

  private mutating func recordTimeout(at now: Instant) {
    lastTimeoutAt = now
    guard stalledSince == nil, let oldest = overdue.first else { return }
    stalledSince = max(Instant(nanoseconds: oldest.transmission.sentAt), lastAckAt)
  }
}

/// Pacing of a state transfer: decides when a replica that is catching up gets its next snapshot chunk or entries.
///
/// The transfer gets the spare capacity: it sends while the host's interface is idle and the ``TransferWindow`` has room. It is
/// also owed a minimum rate, which it makes up with credit unless the path to the replica is backed up:
///
/// * the growth of the log plus an eighth, since the replica needs that rate from now on and must gain on the log;
/// * a tenth of the host's egress while the interface is never idle, since the new replica is the cure for overload.
struct TransferPacer: Sendable {
  /// A paced message takes about this long at the window's rate, so foreground traffic never waits long behind one.
  private static var quantum: TimeSpan { .microseconds(1_500) }
  /// An interface that is busy for this long is overloaded.
  static var overloadedAfter: TimeSpan { .milliseconds(200) }
  /// A busy interface is checked again after at most this long.
  private static var longestPoll: TimeSpan { .milliseconds(20) }
  /// A path is backed up if a message is unacknowledged for this long beyond the base round trip.
  private static var backedUpAfter: TimeSpan { .milliseconds(250) }
  private static var mostCredit: Int { 4 << 20 }
  /// Messages that are due this soon are sent immediately, which saves a turn.
  private static var timerSlack: TimeSpan { .microseconds(250) }

  /// Permission to send one message.
  struct Grant: Sendable {
    /// Its size, unless a single entry is larger.
    var bytes: Int
    fileprivate var usesCredit: Bool
  }

  private struct Flight: Sendable {
    var end: UInt64
    var bytes: Int
    var sent: Instant
    var usedCredit: Bool
    var isRepeated: Bool
  }

  var progress = TransferProgress()
  /// When to ask again; `distantFuture` if only an acknowledgement or new entries can bring a grant.
  private(set) var deadline = Instant.distantFuture
  private var window = TransferWindow()
  private var flights = Queue<Flight>()
  private var bytesInFlight = 0
  /// The bytes in flight that count against the window.
  private var pacedInFlight = 0
  private var nextSend = Instant.zero
  /// The bytes by which the transfer is behind its minimum rate; negative if it is ahead.
  private var credit = 0
  private var isGuaranteed = true
  private var waitsForStorage = false
  /// The last entry that has earned credit.
  private var credited: LogIndex?
  private var busySince: Instant?
  private var hostBytesSent = 0
  private var resentAt = Instant.zero
  /// The highest end of any message. The ack of one below it may be that of the original, which was only late.
  private var sentThrough: UInt64 = 0

  var roundTrip: TimeSpan { window.roundTrip }

  /// Accounts for the log growth and the host's egress since the last call.
  ///
  /// - Parameters:
  ///   - end: The last entry that the replica is to get.
  ///   - isGuaranteed: Whether the transfer may use credit. A source grants that to one member and one feed
  ///     at a time, or they would overload it.
  ///   - hasSlowStorage: Whether the replica's fsyncs are so slow that they look like a queue, and keep the window shut. While
  ///     the interface is idle it then gets the growth of the log three times, however late its acknowledgements are.
  mutating func update(
    _ log: borrowing RaftLog, end: LogIndex, egress: EgressStatus, isGuaranteed: Bool = true,
    hasSlowStorage: Bool = false, at now: Instant
  ) {
    var growth = 0
    if let credited, credited < end, credited >= log.base.index { growth = log.cost(from: credited.next, through: end) }
    credited = end
    let hostBytes = max(0, egress.bytesSent - hostBytesSent)
    let toGain = growth + growth / 8
    progress.update(logGrowth: growth, owed: toGain, hostBytes: hostBytes, at: now)
    waitsForStorage = hasSlowStorage && !egress.isBusy
    var owed = waitsForStorage ? 3 * growth : toGain
    if let busySince, egress.isBusy, now >= busySince + Self.overloadedAfter { owed += hostBytes / 10 }
    self.isGuaranteed = isGuaranteed
    credit = min(credit + owed, isGuaranteed ? Self.mostCredit : 0)
    busySince = egress.isBusy ? busySince ?? now : nil
    hostBytesSent = egress.bytesSent
    deadline = .distantFuture
  }

  /// Permission for a message of at most `largest` bytes, with at most `limit` in flight; nil sets ``deadline``.
  mutating func grant(largest: Int, limit: Int, at now: Instant) -> Grant? {
    deadline = .distantFuture
    guard flights.isEmpty || bytesInFlight < limit else { return nil }
    let least = min(largest, TransferWindow.leastBytes)
    // A window of very small chunks would be hundreds of messages.
    if pacedInFlight < min(window.bytes, largest * 1_024), window.base != nil || pacedInFlight < 2 * least {
      if let busySince {
        progress.recordBlocked(at: now)
        deadline = now + min(max((now - busySince) / 4, .milliseconds(1)), Self.longestPoll)
      } else if nextSend > now + Self.timerSlack {
        deadline = nextSend
      } else {
        // The first messages are small, so that their round trip includes little transmission time.
        let share = window.base == nil ? 0 : min(0.5, Self.quantum.seconds / window.roundTrip.seconds)
        return Grant(bytes: min(largest, max(least, Int(Double(window.bytes) * share))), usesCredit: false)
      }
    }
    guard isGuaranteed, credit >= least else { return nil }
    let isBackedUp = flights.first.map { now > $0.sent + (window.base ?? .zero) + Self.backedUpAfter } ?? false
    guard !isBackedUp || waitsForStorage else { return nil }
    return Grant(bytes: min(largest, credit), usesCredit: true)
  }

  /// Records the message of a grant. `end` is the offset or index that acknowledges it.
  mutating func sent(_ bytes: Int, through end: UInt64, under grant: Grant, at now: Instant) {
    flights.append(
      Flight(end: end, bytes: bytes, sent: now, usedCredit: grant.usesCredit, isRepeated: end <= sentThrough))
    (bytesInFlight, sentThrough) = (bytesInFlight + bytes, max(sentThrough, end))
    progress.recordSent(bytes, isSpare: !grant.usesCredit)
    guard !grant.usesCredit else { return credit -= bytes }
    // A lead of a quarter of a second bridges bursts of other traffic, but not an overload.
    credit = max(credit - bytes, min(credit, -Int(window.peakRate / 4)))
    pacedInFlight += bytes
    // At twice the window's rate, as Linux paces TCP in slow start.
    let gap = Double(window.roundTrip.nanoseconds) * min(1, Double(bytes) / Double(window.bytes)) / 2
    nextSend = max(nextSend, now) + .nanoseconds(Int64(gap))
  }

  /// The size of the oldest message in flight, which the caller sends again; nil unless its acknowledgement is overdue.
  mutating func resendOldestIfOverdue(at now: Instant) -> Int? {
    guard let oldest = flights.first, window.base != nil, now >= oldest.sent + window.longestRoundTrip else {
      return nil
    }
    (flights[0].sent, flights[0].isRepeated) = (now, true)
    resentAt = now
    return oldest.bytes
  }

  /// Whether an acknowledgement at this time can be that of the last message that was sent again, even on a path that got shorter.
  func resendMayHaveArrived(at now: Instant) -> Bool { now - resentAt >= (window.base ?? .zero) / 2 }

  /// Records a cumulative acknowledgement, and returns how many messages it covers.
  @discardableResult
  mutating func acknowledge(through end: UInt64, limit: Int, at now: Instant) -> Int {
    var (count, paced, sent) = (0, 0, Instant.zero)
    let isRepeated = flights.first?.isRepeated ?? false
    while let flight = flights.first, flight.end <= end {
      bytesInFlight -= flights.removeFirst().bytes
      count += 1
      if !flight.usedCredit { (paced, sent) = (paced + flight.bytes, flight.sent) }
    }
    guard paced > 0 else { return count }
    // Messages held up by a lost one are timed from its retransmission, unless the original was only late.
    // That ack would set a base round trip that is too short, and keep the window shut.
    if resentAt <= sent && !isRepeated || now - max(sent, resentAt) >= window.base ?? .zero {
      window.acknowledge(paced, of: pacedInFlight, sent: max(sent, resentAt), at: now, limit: limit)
    }
    pacedInFlight -= paced
    return count
  }

  /// Forgets the messages in flight, because others follow: entries after a snapshot, or another snapshot.
  mutating func forgetFlights() {
    rewind(afterTimeout: false)
    sentThrough = 0
  }

  /// Forgets the messages in flight, because they are sent again.
  mutating func rewind(afterTimeout: Bool) {
    flights.removeAll()
    (bytesInFlight, pacedInFlight, deadline) = (0, 0, .distantFuture)
    if afterTimeout { window.restart() }
  }
}

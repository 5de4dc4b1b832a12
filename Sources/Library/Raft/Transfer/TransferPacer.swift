/// Decides when a replica that is catching up gets its next message, whether that holds a snapshot chunk or entries.
///
/// | bytes | sent when |
/// | --- | --- |
/// | spare capacity | the host's interface is idle and the ``TransferWindow`` has room |
/// | the growth of the log, plus an eighth | always: the replica needs that rate from now on, and must gain on the log |
/// | a tenth of the host's egress | while the interface is never idle, since the new replica is the cure for overload |
///
/// The last two are credit, which is not spent while the path to the replica is backed up.
struct TransferPacer: Sendable {
  /// A paced message takes about this long at the window's rate, so foreground traffic never waits long behind one.
  private static var quantum: TimeSpan { .microseconds(1_500) }
  /// An interface that is busy for this long is overloaded.
  private static var overloadedAfter: TimeSpan { .milliseconds(20) }
  /// A path is backed up if a message is unacknowledged for this long beyond the base round trip.
  private static var backedUpAfter: TimeSpan { .milliseconds(250) }
  private static var mostCredit: Int { 4 << 20 }
  /// Messages that are due this soon leave now, which saves a turn.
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
  }

  /// When to ask again; `distantFuture` if only an acknowledgement or new entries can bring a grant.
  private(set) var deadline = Instant.distantFuture
  private var window = TransferWindow()
  private var flights = Queue<Flight>()
  private var bytesInFlight = 0
  /// The part of them that counts against the window.
  private var pacedInFlight = 0
  private var nextSend = Instant.zero
  private var credit = 0
  /// The last entry that has earned credit.
  private var credited: LogIndex?
  private var busySince: Instant?
  private var hostBytesSent = 0

  var roundTrip: TimeSpan { window.roundTrip }

  /// Takes in what happened at the source since the last call; `end` is the last entry that the replica is to get.
  mutating func update(_ log: borrowing RaftLog, end: LogIndex, egress: EgressStatus, at now: Instant) {
    if let credited, credited < end, credited >= log.base.index {
      let growth = log.cost(from: credited.next, through: end)
      credit += growth + growth / 8
    }
    credited = end
    if let busySince, egress.isBusy, now >= busySince + Self.overloadedAfter {
      credit += max(0, egress.bytesSent - hostBytesSent) / 10
    }
    credit = min(credit, Self.mostCredit)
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
    if pacedInFlight < min(window.bytes, largest * 1_024), window.base != nil || flights.count < 2 {
      if let busySince {
        deadline = now + min(max((now - busySince) / 4, .milliseconds(1)), Self.overloadedAfter)
      } else if nextSend > now + Self.timerSlack {
        deadline = nextSend
      } else {
        // The first messages are small, so that their round trip includes little transmission time.
        let share = window.base == nil ? 0 : min(0.5, Self.quantum.seconds / window.roundTrip.seconds)
        return Grant(bytes: min(largest, max(least, Int(Double(window.bytes) * share))), usesCredit: false)
      }
    }
    guard credit >= least else { return nil }
    if let oldest = flights.first, now > oldest.sent + (window.base ?? .zero) + Self.backedUpAfter { return nil }
    return Grant(bytes: min(largest, credit), usesCredit: true)
  }

  /// Records the message of a grant. `end` is the offset or index that acknowledges it.
  mutating func sent(_ bytes: Int, through end: UInt64, under grant: Grant, at now: Instant) {
    flights.append(Flight(end: end, bytes: bytes, sent: now, usedCredit: grant.usesCredit))
    bytesInFlight += bytes
    if grant.usesCredit {
      credit -= bytes
    } else {
      pacedInFlight += bytes
      // At twice the window's rate, as Linux paces TCP in slow start.
      let gap = Double(window.roundTrip.nanoseconds) * min(1, Double(bytes) / Double(window.bytes)) / 2
      nextSend = max(nextSend, now) + .nanoseconds(Int64(gap))
    }
  }

  /// Records a cumulative acknowledgement.
  mutating func acknowledge(through end: UInt64, limit: Int, at now: Instant) {
    var (paced, sent) = (0, Instant.zero)
    while let flight = flights.first, flight.end <= end {
      bytesInFlight -= flights.removeFirst().bytes
      if !flight.usedCredit { (paced, sent) = (paced + flight.bytes, flight.sent) }
    }
    guard paced > 0 else { return }
    window.acknowledge(paced, of: pacedInFlight, sent: sent, at: now, limit: limit)
    pacedInFlight -= paced
  }

  /// Forgets the messages in flight, because they are lost or because entries follow a snapshot.
  mutating func forgetFlights(areLost: Bool) {
    flights.removeAll()
    (bytesInFlight, pacedInFlight, deadline) = (0, 0, .distantFuture)
    if areLost { window.restart() }
  }
}

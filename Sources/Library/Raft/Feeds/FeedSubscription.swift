/// One observer's feed at its source: soft state that expires.
struct FeedSubscription: Sendable {
  let observer: NodeID
  var stream: FeedStream
  /// The next entry to send, and the last one within the observer's window.
  var next: LogIndex
  private(set) var limit: LogIndex
  /// When the feed expires unless another request arrives.
  var expires: Instant
  /// The last entry that the observer acknowledged.
  var received: LogIndex
  /// The messages with entries in flight.
  var inflights = Inflights()
  /// Set while the observer is catching up; nil once it has been sent everything.
  var sender: PacedSender?
  /// The end of the log when an empty observer subscribed. Until it has that much, the feed counts as a transfer.
  var initialEnd = LogIndex.zero
  /// Until when a saturated source keeps the observer, which knows of no better one; nil if it always does.
  var staysUntil: Instant?
  /// A log end that the observer has yet to reach, and when it was recorded.
  private var awaited: (end: LogIndex, since: Instant)?
  /// Whether the observer is overdue in reaching `awaited`. The feed then stays paced, even if everything has been
  /// sent.
  private(set) var isLagging = false
  var content = FeedContent.any

  init(observer: NodeID, stream: FeedStream, after received: LogIndex, expires: Instant) {
    (self.observer, self.stream, self.received, self.expires) = (observer, stream, received, expires)
    (next, limit) = (received.next, received)
  }

  var isPaced: Bool { if case nil = sender { false } else { true } }
  var sendsEntries: Bool { sender?.sendsEntries ?? true }
  var transfer: SnapshotTransfer? { sender?.transfer }
  var isStarved: Bool { sender?.pacer.progress.isStarved == true }
  var hasLittleToLose: Bool { sender?.pacer.progress.hasLittleToLose == true }

  /// The first entry that the observer is missing, or will be after its snapshot; nil while that is not known.
  var firstNeeded: LogIndex? { sendsEntries ? received.next : transfer?.last.next }

  /// Whether a state transfer is in progress.
  var isTransferring: Bool { sendsEntries ? isPaced && received < initialEnd : transfer != nil }

  /// Whether the subscription is live, and is being sent a snapshot or entries in the background.
  func isReceivingBacklog(at now: Instant) -> Bool { isPaced && firstNeeded != nil && expires > now }

  /// Continues with the entries after a position; whatever is in flight is obsolete.
  mutating func restart(after position: LogIndex) {
    (received, next, limit) = (position, position.next, position)
    inflights.removeAll()
    sender?.resumeEntries()
    sender?.pacer.forgetFlights()
  }

  mutating func awaitSnapshot(by plan: CatchUpPlan, latest: LogIndex) {
    sender = sender ?? PacedSender()
    sender?.awaitSnapshot(after: plan == .newSnapshot ? latest : nil)
  }

  /// Moves the feed to the background if it lags behind a log that ends at `end`. Call it after each acknowledgement.
  mutating func paceIfLagging(behind end: LogIndex, by limit: TimeSpan, at now: Instant) {
    isLagging = awaited.map { received < $0.end && now - $0.since > limit } ?? false
    if received >= awaited?.end ?? .zero { awaited = (end, now) }
    if isLagging, !isPaced { sender = PacedSender() }
  }

  /// Records the observer's position and its window in entries.
  mutating func acknowledge(_ position: LogIndex, window: Int, _ limits: TransferLimits, at now: Instant) {
    (received, next, limit) = (position, max(next, position.next), position + window)
    inflights.free(through: position)
    sender?.pacer.acknowledge(through: position.rawValue, limit: limits.inflightBytes, at: now)
  }
}

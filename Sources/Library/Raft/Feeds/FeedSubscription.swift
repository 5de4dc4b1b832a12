/// One observer's feed at its source: soft state that expires.
struct FeedSubscription: Sendable {
  enum State: Sendable {
    /// The next entry to send, and the last one within the observer's window.
    case entries(next: LogIndex, limit: LogIndex)
    /// Waiting for a free transfer slot, and for a snapshot that is newer than `stale` if that is set.
    case awaitingSnapshot(stale: LogIndex?)
    indirect case snapshot(SnapshotTransfer)
  }

  let observer: NodeID
  var stream: FeedStream
  var state: State
  /// When the feed expires unless another request arrives.
  var expires: Instant
  /// The last entry that the observer acknowledged.
  var received: LogIndex
  /// The messages with entries in flight.
  var inflights = Inflights()
  /// Paces the feed while the observer is catching up; nil once it has been sent everything.
  var pacer: TransferPacer?
  /// The end of the log when an empty observer subscribed. Until it has that much, the feed counts as a transfer.
  var initialEnd = LogIndex.zero
  /// Until when a saturated source keeps the observer, which knows of no better one; nil if it always does.
  var staysUntil: Instant?
  /// A log end that the observer has yet to reach, and when it was recorded.
  private var awaited: (end: LogIndex, since: Instant)?
  /// Whether the observer is overdue in reaching `awaited`. The feed then stays paced, even if everything has been
  /// sent.
  private(set) var isLagging = false
  /// Whether the observer acknowledges every message while it catches up, which pacing entries needs.
  var acknowledgesPromptly = false
  var content = FeedContent.any

  init(observer: NodeID, stream: FeedStream, after received: LogIndex, expires: Instant) {
    self.observer = observer
    self.stream = stream
    self.received = received
    self.expires = expires
    state = .entries(next: received.next, limit: received)
  }

  var transfer: SnapshotTransfer? { if case .snapshot(let transfer) = state { transfer } else { nil } }

  /// The first entry that the observer is missing, or will be after its snapshot; nil while that is not known.
  var firstNeeded: LogIndex? {
    switch state {
    case .entries: received.next
    case .awaitingSnapshot: nil
    case .snapshot(let transfer): transfer.last.next
    }
  }

  /// Whether a state transfer is in progress.
  var isTransferring: Bool {
    switch state {
    case .entries: pacer != nil && received < initialEnd
    case .awaitingSnapshot: false
    case .snapshot: true
    }
  }

  /// Whether the subscription is live, and is being sent a snapshot or entries in the background.
  func isReceivingBacklog(at now: Instant) -> Bool { pacer != nil && firstNeeded != nil && expires > now }

  /// Continues with the entries after a position; whatever is in flight is obsolete.
  mutating func restart(after position: LogIndex) {
    received = position
    state = .entries(next: position.next, limit: position)
    inflights.removeAll()
    pacer?.forgetFlights()
  }

  /// Moves the feed to the background if it lags behind a log that ends at `end`. Call it after each acknowledgement.
  mutating func paceIfLagging(behind end: LogIndex, by limit: TimeSpan, at now: Instant) {
    isLagging = awaited.map { received < $0.end && now - $0.since > limit } ?? false
    if received >= awaited?.end ?? .zero { awaited = (end, now) }
    if isLagging, pacer == nil { pacer = TransferPacer() }
  }

  /// Records the observer's position and its window in entries.
  mutating func acknowledge(_ position: LogIndex, window: Int, _ limits: TransferLimits, at now: Instant) {
    guard case .entries(let next, _) = state else { return }
    received = position
    inflights.free(through: position)
    pacer?.acknowledge(through: position.rawValue, limit: limits.inflightBytes, at: now)
    state = .entries(next: max(next, position.next), limit: position + window)
  }
}

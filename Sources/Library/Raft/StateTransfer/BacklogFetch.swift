/// The state of a member that fetches the committed entries that it is missing from a delegate, as a feed.
struct BacklogFetch: Sendable {
  /// A leader's append that arrived before the entries that it follows.
  struct EarlyAppend: Sendable {
    var message: AppendEntries
    var secretary: NodeID?

    /// Empty appends count too, so that their number is bounded.
    fileprivate var bytes: Int { Entry.overhead + message.entries[...].cost }
  }

  let source: NodeID
  var stream: FeedStream
  var nextRequest: Instant
  var state = HeartbeatResponse.Fetch.catchingUp
  /// Whether a message of this stream was lost or overtaken.
  var hasGap = false
  private var early = Queue<EarlyAppend>()
  private var earlyBytes = 0

  init(from source: NodeID, at now: Instant) {
    self.source = source
    stream = FeedStream(startedAt: now)
    nextRequest = now
  }

  /// Holds an append until the feed reaches it; false if more than `limit` bytes are held already.
  mutating func hold(_ append: EarlyAppend, limit: Int) -> Bool {
    guard earlyBytes <= limit else { return false }
    early.append(append)
    earlyBytes += append.bytes
    return true
  }

  /// Removes the oldest append that is held, unless it follows an entry after `last`.
  mutating func removeAppend(within last: LogIndex) -> EarlyAppend? {
    guard let first = early.first, first.message.previous.index <= last else { return nil }
    earlyBytes -= first.bytes
    return early.removeFirst()
  }
}

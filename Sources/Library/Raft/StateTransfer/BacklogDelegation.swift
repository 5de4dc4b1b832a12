/// A leader's state for a member that fetches its backlog from a delegate.
struct BacklogDelegation: Sendable {
  /// The wait before another attempt doubles from 1 s to this. The first failure has none.
  private static var longestBackoff: TimeSpan { .seconds(32) }

  /// Nil while the leader sends the entries.
  private(set) var source: NodeID?
  /// The last entry that the member has to fetch, once it gets the later ones with its site's batches.
  var end: LogIndex?
  /// The slots of the delegates that have failed.
  private(set) var failed: Set<Int> = []
  /// What the member last reported; nil until it has responded to the first heartbeat that names the source.
  private var report: HeartbeatResponse.Fetch?
  private var firstRound = Round.zero
  private var match = LogIndex.zero
  private var lastProgress = Instant.zero
  private var nextAttempt = Instant.zero
  private var backoff = TimeSpan.zero

  var isLive: Bool { report == .live }

  func mayStart(at now: Instant) -> Bool { source == nil && now >= nextAttempt }

  mutating func start(from source: NodeID, match: LogIndex, in round: Round, at now: Instant) {
    (self.source, self.match, firstRound, lastProgress) = (source, match, round, now)
  }

  mutating func stop() { (source, end, report) = (nil, nil, nil) }

  mutating func record(_ response: HeartbeatResponse) {
    if source != nil, response.round >= firstRound { report = response.fetch }
  }

  /// A member that is waiting for its turn at the source makes no progress, through no fault of the source.
  mutating func record(match: LogIndex, isWaiting: Bool, at now: Instant) {
    if match > self.match || isWaiting { (self.match, lastProgress) = (match, now) }
  }

  /// Whether the source has rejected the member or delivers nothing, or the member is of an earlier version.
  func hasFailed(after timeout: TimeSpan, at now: Instant) -> Bool { report == .idle || now - lastProgress > timeout }

  mutating func fail(at now: Instant) {
    if let source { failed.insert(source.slot) }
    nextAttempt = now + backoff
    backoff = min(max(backoff * 2, .seconds(1)), Self.longestBackoff)
    stop()
  }
}

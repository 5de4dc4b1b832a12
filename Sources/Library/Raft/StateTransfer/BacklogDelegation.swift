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
  /// Whether the member's lag grew in the last period, although its source had the entries.
  private(set) var isLosingGround = false
  private var period: (end: Instant, lag: Int, gap: Int)?
  /// What the member last reported; nil until it has responded to the first heartbeat that names the source.
  private var report: HeartbeatResponse.Fetch?
  private var firstRound = Round.zero
  private var match = LogIndex.zero
  private var lastProgress = Instant.zero
  private var nextAttempt = Instant.zero
  private var backoff = TimeSpan.zero

  var isLive: Bool { report == .live }
  /// Whether the member gets entries only from its source.
  var hasOnlyFeed: Bool { source != nil && end == nil }

  func mayStart(at now: Instant) -> Bool { source == nil && now >= nextAttempt }

  mutating func start(from source: NodeID, match: LogIndex, in round: Round, at now: Instant) {
    (self.source, self.match, firstRound, lastProgress) = (source, match, round, now)
  }

  mutating func stop() { (source, end, report, period, isLosingGround) = (nil, nil, nil, nil, false) }

  mutating func record(_ response: HeartbeatResponse) {
    if source != nil, response.round >= firstRound { report = response.fetch }
  }

  /// A member that is waiting makes no progress, through no fault of the source.
  mutating func record(match: LogIndex, isWaiting: Bool, at now: Instant) {
    if match > self.match || isWaiting { (self.match, lastProgress) = (match, now) }
  }

  /// Records how many entries the member and its source lack. Returns whether a period of this length has ended.
  mutating func record(lag: Int, ofSource: Int, every length: TimeSpan, at now: Instant) -> Bool {
    guard now >= period?.end ?? now else { return false }
    let gap = max(0, lag - ofSource)
    guard let last = exchange(&period, with: (now + length, lag, gap)) else { return false }
    // What a source loses, all members behind it lose too. Only the one that fell behind its source is at fault.
    isLosingGround = lag > last.lag && 2 * (gap - last.gap) > lag - last.lag
    return true
  }

  /// Whether the source has rejected the member or delivers nothing.
  func hasFailed(after timeout: TimeSpan, at now: Instant) -> Bool { report == .idle || now - lastProgress > timeout }

  mutating func fail(at now: Instant) {
    if let source { failed.insert(source.slot) }
    nextAttempt = now + backoff
    backoff = min(max(backoff * 2, .seconds(1)), Self.longestBackoff)
    stop()
  }
}

/// What an observer knows of the log and of the leader. Only ``ObserverNode`` changes it, and lends it to its components.
@usableFromInline
struct ObserverState: Sendable {
  @usableFromInline let id: NodeID
  @usableFromInline let settings: ObserverSettings
  let started: Instant
  var now: Instant
  @usableFromInline var term = Term.zero
  @usableFromInline var leader: NodeID?
  @usableFromInline var last = LogPosition.zero
  @usableFromInline var isReady = false
  @usableFromInline var isCaughtUp = false
  @usableFromInline var isContradicted = false
  /// When a new entry last arrived, or a new leader became known: the time of an election is not the source's fault.
  var lastProgress: Instant
  /// When any node last named a leader.
  var leaderNamed = Instant.zero
  /// The highest read index received: a source that has less is lagging.
  var knownCommit = LogIndex.zero
  /// When the leader will have left its requests for a read index unanswered for a source's timeout.
  var readIndexDue = Instant.distantFuture
  /// A leader that left its requests unanswered. Another observer may reach it, so this one merges none of theirs.
  var silentLeader: NodeID?

  init(id: NodeID, settings: ObserverSettings, now: Instant) {
    self.id = id
    self.settings = settings
    self.now = now
    started = now
    lastProgress = now
  }

  /// How long an observer may go without a working source before it counts as cut off.
  var longestSilence: TimeSpan { settings.sourceTimeout * Upstream.longestTimeout }
}

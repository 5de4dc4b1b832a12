/// An observer: a sans-I/O state machine that receives committed entries from a nearby node and requests read indices
/// (elastic Raft, 4.3).
///
/// It has no durable state and no vote, and no node depends on it. It receives only committed entries, so it never
/// truncates and can resume from any source.
public struct ObserverNode: Sendable {
  /// This node; never a member of a configuration.
  public let id: NodeID
  /// The observer's settings.
  public let settings: ObserverSettings
  /// The pending actions for the host.
  public var effects = ObserverEffects()
  /// The highest term seen.
  public internal(set) var term: Term = .zero
  /// The leader of that term, if known.
  public internal(set) var leader: NodeID? {
    didSet { if let leader, leader != sources.leader { sources.leader = leader } }
  }
  /// The last entry handed to the host.
  public internal(set) var last: LogPosition = .zero
  /// Statistics since the start.
  public internal(set) var counters = ObserverCounters()
  /// Whether its sources disagreed about committed entries. If so, it accepts no more entries.
  public internal(set) var isContradicted = false
  /// Whether it has caught up with a source since its start. Until then its state is too old to serve reads.
  public internal(set) var isReady = false
  /// Whether its source has no backlog for it at present.
  package internal(set) var isCaughtUp = false

  var sources: SourceTable
  /// All that the host has listed; `sources` has a sample of them.
  var candidates: [FeedCandidate] = []
  var shape = FeedTreeShape(observers: 1)
  /// The subscription in use, and one at another source that is to replace it.
  var upstream: Upstream?
  var trial: Upstream?
  /// When any source last responded.
  var lastFed: Instant
  /// When a new entry last arrived, or a new leader became known: the time of an election is not the source's fault.
  var lastProgress: Instant
  /// When any node last named a leader.
  var leaderNamed = Instant.zero
  /// The newest stream ID.
  var stream: FeedStream
  var arriving = SnapshotAssembler<FeedSnapshot>()
  /// The highest read index received: a source that has less is lagging.
  var knownCommit = LogIndex.zero
  /// When the leader will have left its requests for a read index unanswered for a source's timeout.
  var readIndexDue = Instant.distantFuture
  /// A leader that left its requests unanswered. Another observer may reach it, so this one merges none of theirs.
  var silentLeader: NodeID?
  /// The timeout for a new source's first response. It doubles after each source that timed out.
  var firstTimeout: TimeSpan
  /// How many hops it is from the leader.
  var depth = UInt8.max
  /// Until then, observers below it may not know that its depth has grown, and pass for shortcuts.
  var depthSettles = Instant.zero
  /// The position of the last request.
  var askedFrom: LogIndex = .zero
  /// The bytes of entries received since the last request.
  var unaskedBytes = 0
  var requestDeadline: Instant
  var now: Instant
  let started: Instant
  /// The observers that it feeds, and the entries that it keeps for them; nil unless the host enables that.
  var feeds: FeedSource?
  var host = HostStatus(snapshotSizes: SnapshotSizes(latest: nil, new: nil))
  var log = RaftLog(after: .zero)
  var retainedBytes = 0
  var bytesSinceTrim = 0
  var isLeaving = false
  /// The reads that wait for a quorum, oldest first, and the voters as of the last successful quorum read.
  var quorumReads: ContiguousArray<QuorumRead> = []
  var knownVoters: [NodeID] = []
  #if Mutants
    /// A mutant: counts any majority of the voters asked as a quorum, whatever configuration they report.
    package var trustsAnyVoter = false
    /// See ``Mutant/quorumReadByMajority``.
    package var ignoresCommitQuorum = false
  #endif

  /// The observer reports its progress after this many bytes of entries, often enough to keep the link busy.
  static let bytesForRequest = 128 << 10
  /// The maximum bytes of out-of-order snapshot chunks to buffer.
  static let longestEarly = 16 << 20

  /// Starts an empty observer that subscribes to the first source that responds. Use a new incarnation each time.
  public init(id: NodeID, incarnation: Incarnation, settings: ObserverSettings, sources: [NodeID], now: Instant) {
    self.id = id
    self.settings = settings
    self.now = now
    stream = FeedStream(incarnation.rawValue << 32)
    (started, lastFed, lastProgress) = (now, now, now)
    self.sources = SourceTable(settings)
    firstTimeout = settings.sourceTimeout
    requestDeadline = now
    setSources(sources)
  }

  /// Call it before any input if the host already has the state up to `position`.
  package mutating func start(after position: LogPosition) {
    last = position
    log.reset(after: position)
  }

  /// When ``advance(to:)`` is to be called next.
  @inline(__always)
  public var nextDeadline: Instant { min(requestDeadline, feeds?.deadline ?? .distantFuture) }

  /// The current source of the feed.
  @inline(__always)
  public var source: NodeID? { upstream?.node }

  /// Processes a message. Malformed messages, and those not meant for an observer, are dropped.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard envelope.to == id, envelope.from != id, envelope.message.isPlausible, !isContradicted else { return }
    observe(now)
    switch envelope.message {
    case .feedEntries(let message): handleFeedEntries(message, from: envelope.from)
    case .feedSnapshot(let message): handleFeedSnapshot(message, from: envelope.from)
    case .feedRefusal(let message): handleRefusal(message, from: envelope.from)
    case .feedRequest(let message): handleFeedRequest(message, from: envelope.from)
    case .feedCancel(let message): handleFeedCancel(message, from: envelope.from)
    case .readIndexResponse(let message):
      if message.term >= term, message.index == nil, leader == envelope.from { leader = nil }
      if let index = message.index {
        (knownCommit, silentLeader, readIndexDue) = (max(knownCommit, index), nil, .distantFuture)
      }
      effects.reads.append(ReadOutcome(id: message.id, index: message.index))
    case .quorumReadResponse(let message): handleQuorumRead(message, from: envelope.from)
    default: break
    }
  }

  /// Tells the observer that time has passed ``nextDeadline``; early calls do nothing.
  public mutating func advance(to now: Instant) {
    observe(now)
    guard self.now >= requestDeadline, !isContradicted else { return }
    giveUpQuorum()
    superviseSources()
  }

  /// Requests a read index for linearizable reads. The result appears in `effects.reads`.
  ///
  /// The request or the response can be lost, so the host should retry with a new ID after a timeout.
  public mutating func requestReadIndex(_ id: ReadID, at now: Instant) {
    observe(now)
    if let mergingSource { return send(.readIndexRequest(ReadIndexRequest(term: term, id: id)), to: mergingSource) }
    switch settings.readIndex {
    case .leader: askLeader(id)
    case .quorum: askQuorum(id)
    }
  }

  /// The source, if read index requests go through it. One that has missed a reply is bypassed before the feed times out.
  package var mergingSource: NodeID? {
    // Mutating, since every turn asks and the node would be copied otherwise.
    mutating get {
      guard let upstream, upstream.progress?.mergesReads == true, now < upstream.heard + settings.requestInterval * 2
      else { return nil }
      return upstream.node
    }
  }

  mutating func askLeader(_ id: ReadID) {
    guard let leader else {
      effects.reads.append(ReadOutcome(id: id, index: nil))
      return
    }
    readIndexDue = min(readIndexDue, now + settings.sourceTimeout)
    send(.readIndexRequest(ReadIndexRequest(term: term, id: id)), to: leader)
  }

  /// Whether the leader seems to be lost. The source may be slow to say so, and never does unless it is a voter.
  var suspectsElection: Bool { leader == nil || now >= readIndexDue || upstream?.leaderlessSince != nil }

  mutating func observe(_ now: Instant) {
    if now > self.now { self.now = now }
  }

  mutating func send(_ message: Message, to target: NodeID) {
    effects.messages.append(Envelope(from: id, to: target, message: message))
  }
}

/// An observer: a sans-I/O state machine that receives committed entries from a nearby node and requests read indices
/// from the leader (elastic Raft, 4.3).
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
  public internal(set) var leader: NodeID?
  /// The last entry handed to the host.
  public internal(set) var last: LogPosition = .zero
  /// Statistics since the start.
  public internal(set) var counters = ObserverCounters()
  /// Whether its sources disagreed about committed entries. If so, it accepts no more entries.
  public internal(set) var isContradicted = false

  /// The current source of the feed.
  public internal(set) var source: NodeID?
  var sources: ContiguousArray<Source> = []
  var stream: FeedStream
  var arriving: Arriving?
  /// Whether entries came that do not follow on what is here, since the last request.
  var hasGap = false
  /// When the source was last heard from, and up to where entries were asked for.
  var heard: Instant
  /// Whether the source at work has sent anything since it was chosen.
  var hasAnswered = false
  /// Whether the source was chosen because it is nearer than the previous one, which worked.
  var isTryingNearerSource = false
  /// The highest read index received: a source that has less is lagging.
  var knownCommit = LogIndex.zero
  /// How long the source may be silent: longer after each one that was.
  var sourceTimeout: TimeSpan
  var askedFrom: LogIndex = .zero
  /// The bytes of entries that came since.
  var unaskedBytes = 0
  var requestDeadline: Instant
  var now: Instant
  /// The reads that wait for a quorum, oldest first, and the voters when one answered last.
  var quorumReads: ContiguousArray<QuorumRead> = []
  var knownVoters: [NodeID] = []
  #if Mutants
    /// A mutant: counts any majority of the voters asked as a quorum, whatever configuration they report.
    package var trustsAnyVoter = false
  #endif

  /// A node that may have a feed.
  struct Source: Sendable {
    var node: NodeID
    var avoidedUntil = Instant.zero
    /// How many times in a row it was silent or refused.
    var failures = 0
  }

  /// How many times as long as at first a source is passed over at most.
  static let longestAvoidance: Int64 = 64
  /// How many times as long as at first a source may be silent at most.
  static let longestTimeout: Int64 = 8

  /// The observer reports its progress after this many bytes of entries, often enough to keep the link busy.
  static let bytesForRequest = 128 << 10
  /// The most bytes of a snapshot that are kept while something before them is missing.
  static let longestEarly = 16 << 20

  /// A snapshot on its way.
  struct Arriving: Sendable {
    var description: SnapshotDescription
    var received = 0
    var isComplete = false
    /// Chunks that came before those that they follow on.
    var early = EarlyChunks<FeedSnapshot>()
  }

  /// Starts an empty observer that subscribes to the first source that responds. Use a new incarnation each time.
  public init(id: NodeID, incarnation: Incarnation, settings: ObserverSettings, sources: [NodeID], now: Instant) {
    self.id = id
    self.settings = settings
    self.now = now
    stream = FeedStream(incarnation.rawValue << 32)
    heard = now
    sourceTimeout = settings.sourceTimeout
    requestDeadline = now
    setSources(sources)
  }

  /// When ``advance(to:)`` is to be called next.
  public var nextDeadline: Instant { requestDeadline }

  /// Replaces the feed sources, nearest first. Sources that remain keep their state.
  public mutating func setSources(_ nodes: [NodeID]) {
    let known = sources
    sources = ContiguousArray(nodes.map { node in known.first { $0.node == node } ?? Source(node: node) })
    if let source, !nodes.contains(source) {
      self.source = nil
      requestDeadline = now
    }
  }

  /// Processes a message. Malformed messages, and those not meant for an observer, are dropped.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard envelope.to == id, envelope.from != id, envelope.message.isPlausible, !isContradicted else { return }
    observe(now)
    switch envelope.message {
    case .feedEntries(let message): handleFeedEntries(message, from: envelope.from)
    case .feedSnapshot(let message): handleFeedSnapshot(message, from: envelope.from)
    case .feedRefusal(let message):
      if message.stream == stream, envelope.from == source { changeSource() }
    case .readIndexResponse(let message):
      if message.term >= term, message.index == nil, leader == envelope.from { leader = nil }
      if let index = message.index { knownCommit = max(knownCommit, index) }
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
    if source == nil || self.now >= heard + sourceTimeout || hasBetterSource {
      changeSource()
    } else {
      if hasGap { restartStream() }
      request()
    }
  }

  /// Requests a read index for linearizable reads. The result appears in `effects.reads`.
  ///
  /// The request or the response can be lost, so the host should retry with a new ID after a timeout.
  public mutating func requestReadIndex(_ id: ReadID, at now: Instant) {
    observe(now)
    switch settings.readIndex {
    case .leader: askLeader(id)
    case .quorum: askQuorum(id)
    }
  }

  mutating func askLeader(_ id: ReadID) {
    guard let leader else {
      effects.reads.append(ReadOutcome(id: id, index: nil))
      return
    }
    send(.readIndexRequest(ReadIndexRequest(term: term, id: id)), to: leader)
  }

  /// Reports that reads timed out, which suggests a stale leader or feed source.
  public mutating func noteLagging(at now: Instant) {
    observe(now)
    leader = nil
    changeSource()
  }

  /// Reports that the connection to a node is closed: if it is the source, the next one is asked immediately.
  package mutating func connectionLost(to node: NodeID, at now: Instant) {
    observe(now)
    if node == source, !isContradicted { changeSource() }
  }

  mutating func observe(_ now: Instant) {
    if now > self.now { self.now = now }
  }

  mutating func send(_ message: Message, to target: NodeID) {
    effects.messages.append(Envelope(from: id, to: target, message: message))
  }
}

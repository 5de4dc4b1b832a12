/// An observer: a sans-I/O state machine that receives committed entries from a nearby node and requests read indices
/// (elastic Raft, 4.3).
///
/// It has no durable state and no vote, and no node depends on it. It receives only committed entries, so it never
/// truncates and can resume from any source.
public struct ObserverNode: Sendable {
  /// The pending actions for the host.
  public var effects = ObserverEffects()

  @usableFromInline private(set) var state: ObserverState
  private(set) var subscriber: FeedSubscriber
  private(set) var quorumReader = QuorumReader()
  /// Nil unless the host lets it feed other observers.
  private var downstream: DownstreamFeeds?
  private var snapshotsInstalled = 0
  private var snapshotsTaken = 0

  /// Starts an empty observer that subscribes to the first source that responds. Use a new incarnation each time.
  public init(id: NodeID, incarnation: Incarnation, settings: ObserverSettings, sources: [NodeID], now: Instant) {
    state = ObserverState(id: id, settings: settings, now: now)
    subscriber = FeedSubscriber(incarnation: incarnation, state)
    setSources(sources)
  }

  /// Call it before any input if the host already has the state up to `position`.
  package mutating func start(after position: LogPosition) {
    state.last = position
    downstream?.resetLog(after: position)
  }

  #if Mutants
    package mutating func play(_ mutant: Mutant) { quorumReader.ignoresCommitQuorum = mutant == .quorumReadByMajority }

    /// See ``QuorumReader/trustsAnyVoter``.
    mutating func trustAnyVoter() { quorumReader.trustsAnyVoter = true }
  #endif

  // MARK: Queries. The mutating ones are asked in every turn, and the node would be copied for them otherwise.

  /// This node; never a member of a configuration.
  @inlinable @inline(__always)
  public var id: NodeID { state.id }
  /// The observer's settings.
  @inlinable @inline(__always)
  public var settings: ObserverSettings { state.settings }
  /// The highest term seen.
  @inlinable @inline(__always)
  public var term: Term { state.term }
  /// The leader of that term, if known.
  @inlinable @inline(__always)
  public var leader: NodeID? { state.leader }
  /// The last entry handed to the host.
  @inlinable @inline(__always)
  public var last: LogPosition { state.last }
  /// Whether its sources disagreed about committed entries. If so, it accepts no more entries.
  @inlinable @inline(__always)
  public var isContradicted: Bool { state.isContradicted }
  /// Whether it has caught up with a source since its start. Until then its state is too old to serve reads.
  @inlinable @inline(__always)
  public var isReady: Bool { state.isReady }
  /// Whether its source has no backlog for it at present.
  @inlinable @inline(__always)
  package var isCaughtUp: Bool { state.isCaughtUp }

  /// When ``advance(to:)`` is to be called next.
  @inline(__always)
  public var nextDeadline: Instant { min(subscriber.deadline, downstream?.feeds.deadline ?? .distantFuture) }

  /// The current source of the feed.
  @inline(__always)
  public var source: NodeID? { subscriber.source }

  /// Statistics since the start.
  public var counters: ObserverCounters {
    var counters = ObserverCounters()
    counters.sourceChanges = subscriber.sourceChanges
    counters.streamsRestarted = subscriber.streamsRestarted
    counters.snapshots = snapshotsInstalled
    counters.snapshotsTaken = snapshotsTaken
    return counters
  }

  /// The source, if read index requests go through it. One that has missed a reply is bypassed before the feed times out.
  package var mergingSource: NodeID? {
    mutating get {
      guard let upstream = subscriber.upstream, upstream.progress?.mergesReads == true,
        state.now < upstream.heard + settings.requestInterval * 2
      else { return nil }
      return upstream.node
    }
  }

  /// The last entry of the snapshot that is arriving; nil when none is.
  package var incomingSnapshot: LogIndex? { mutating get { subscriber.arriving.last } }

  /// Whether the node is waiting for its host to restore the snapshot. False if the stream has restarted meanwhile: the
  /// host must then keep its state, because the new stream continues from it.
  public func isAwaiting(_ snapshot: SnapshotDescription) -> Bool { subscriber.arriving.snapshot?.value == snapshot }

  /// The sources that it avoids because they were slow.
  package var ejections: [Ejection] {
    subscriber.sources.outliers.ejected(at: state.now).map { Ejection(node: $0, duty: .source) }
  }

  /// When it will next try one of some sources that is better than its own, but is being avoided; nil if there is none.
  package func nextTrial(after now: Instant, among isEligible: (NodeID) -> Bool) -> Instant? {
    source.flatMap { subscriber.sources.nextImprovement(on: $0, after: now, among: isEligible) }
  }

  // MARK: Messages and time

  /// Processes a message. Malformed messages, and those not meant for an observer, are dropped.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard envelope.to == id, envelope.from != id, envelope.message.isPlausible, !isContradicted else { return }
    observe(now)
    let from = envelope.from
    switch envelope.message {
    case .feedEntries(let message): receive(message, from: from)
    case .feedSnapshot(let chunk):
      if subscriber.receive(chunk, from: from, state, into: &effects.snapshotChunks) { state.isCaughtUp = false }
    case .feedKeepAlive(let keepAlive): receive(keepAlive, from: from)
    case .leaderReply(let reply): observeTerm(reply.term, leader: reply.leader)
    case .feedRefusal(let refusal): subscriber.receive(refusal, from: from, state)
    case .feedRequest(let request):
      downstream?.receive(request, from: from, subscriber, state)
      downstream?.drain(into: &effects)
    case .feedCancel(let cancel): downstream?.receive(cancel, from: from, at: state.now)
    case .readIndexResponse(let response): receive(response, from: from)
    case .quorumReadResponse(let response):
      if let failed = quorumReader.receive(response, from: from) { askLeader(failed) }
      finishQuorumReads()
    default: break
    }
    subscriber.drain(into: &effects.messages)
  }

  /// Tells the observer that time has passed ``nextDeadline``; early calls do nothing.
  public mutating func advance(to now: Instant) {
    observe(now)
    guard state.now >= subscriber.deadline, !isContradicted else { return }
    while let late = quorumReader.removeRead(olderThan: settings.sourceTimeout, at: state.now) { askLeader(late) }
    updateSubscriber { $0.supervise($1) }
  }

  /// Ages what it knows of its sources by a span that a simulation skips.
  package mutating func skip(_ span: TimeSpan) { subscriber.skip(span) }

  /// Accepts entries from any sender and stream, since they are committed.
  private mutating func receive(_ message: FeedEntries, from: NodeID) {
    subscriber.judge(message, from: from, state)
    observeTerm(message.term, leader: message.leader)
    guard subscriber.arriving.isEmpty else { return }
    let isOwnStream = subscriber.owns(message.stream, from: from)
    guard message.previous.index <= last.index else {
      if isOwnStream { subscriber.recordGap() }
      return
    }
    if message.lastIndex > last.index { append(message) }
    guard isOwnStream, !isContradicted else { return }
    // Before the first commit there is nothing to serve.
    state.isCaughtUp = !message.progress.isCatchingUp && message.lastIndex > .zero
    state.isReady = isReady || isCaughtUp
    subscriber.record(message.progress, leader: message.leader, state)
  }

  private mutating func receive(_ keepAlive: FeedKeepAlive, from: NodeID) {
    subscriber.judge(keepAlive, from: from, state)
    observeTerm(keepAlive.term, leader: keepAlive.leader)
    guard subscriber.arriving.isEmpty, subscriber.owns(keepAlive.stream, from: from) else { return }
    state.isCaughtUp = false
    subscriber.record(keepAlive.progress, leader: keepAlive.leader, state)
  }

  private mutating func append(_ message: FeedEntries) {
    let skipped = last.index - message.previous.index
    let joint = skipped == 0 ? message.previous.term : message.entries[skipped - 1].term
    guard joint == last.term else {
      state.isContradicted = true
      return
    }
    let run = CommittedRun(previous: last, entries: message.entries[skipped...])
    effects.entries.append(run)
    state.lastProgress = state.now
    state.last = LogPosition(index: message.lastIndex, term: message.entries[message.entries.count - 1].term)
    finishQuorumReads()
    let bytes = run.entries.cost
    subscriber.recordEntries(bytes: bytes)
    downstream?.append(skipped == 0 ? message.entries : Array(run.entries), bytes: bytes)
  }

  private mutating func observeTerm(_ newTerm: Term, leader newLeader: NodeID?) {
    if newLeader != nil { state.leaderNamed = state.now }
    guard newTerm > term || (newTerm == term && newLeader != nil) else { return }
    if let newLeader, subscriber.recordLeader(newLeader, state) { state.lastProgress = state.now }
    state.term = newTerm
    state.leader = newLeader
  }

  private mutating func observe(_ now: Instant) { state.now = max(state.now, now) }

  private mutating func send(_ message: Message, to target: NodeID) {
    effects.messages.append(Envelope(from: id, to: target, message: message))
  }

  // MARK: Sources

  /// Replaces the feed sources, nearest first. Sources that remain keep their state.
  public mutating func setSources(_ nodes: [NodeID]) {
    setCandidates(nodes.enumerated().map { FeedCandidate(node: $1, distance: Int64($0), kind: .member) })
  }

  /// Replaces the feed sources, which the observer ranks by distance and load.
  package mutating func setCandidates(_ candidates: [FeedCandidate]) {
    updateSubscriber { $0.setCandidates(candidates, $1) }
  }

  /// Reports that reads timed out, which suggests a stale leader or feed source.
  public mutating func noteLagging(at now: Instant) {
    observe(now)
    state.leader = nil
    updateSubscriber { $0.abandonSource($1) }
  }

  /// Reports that reads have waited in vain for entries since a time.
  package mutating func recordLateEntries(since asked: Instant, at now: Instant) {
    if !subscriber.toleratesLateEntries(since: asked, at: now, state) { noteLagging(at: now) }
  }

  /// Reports that the connection to a node is closed: if it is the source, the next one is asked immediately.
  package mutating func connectionLost(to node: NodeID, at now: Instant) {
    observe(now)
    if node == source, !isContradicted { updateSubscriber { $0.recordLostConnection($1) } }
  }

  /// Reports that the host has restored the snapshot.
  public mutating func snapshotInstalled(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    guard isAwaiting(snapshot) else { return }
    state.last = snapshot.last
    downstream?.resetLog(after: snapshot.last)
    finishQuorumReads()
    snapshotsInstalled += 1
    updateSubscriber { $0.continueAfterSnapshot($1) }
  }

  /// Reports that the snapshot could not be restored. The observer requests it from another source, if any.
  public mutating func snapshotRefused(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    if isAwaiting(snapshot) { updateSubscriber { $0.abandonSource($1) } }
  }

  private mutating func updateSubscriber(_ event: (inout FeedSubscriber, ObserverState) -> Void) {
    event(&subscriber, state)
    subscriber.drain(into: &effects.messages)
  }

  // MARK: Reads

  /// Requests a read index for linearizable reads. The result appears in `effects.reads`.
  ///
  /// The request or the response can be lost, so the host should retry with a new ID after a timeout.
  public mutating func requestReadIndex(_ id: ReadID, at now: Instant) {
    observe(now)
    if let mergingSource { return send(.readIndexRequest(ReadIndexRequest(term: term, id: id)), to: mergingSource) }
    guard settings.readIndex == .quorum else { return askLeader(id) }
    let voters = quorumReader.begin(id, members: subscriber.sources.members, at: state.now)
    if voters.isEmpty { return askLeader(id) }
    for voter in voters { send(.quorumReadRequest(QuorumReadRequest(id: id)), to: voter) }
  }

  /// Reports that requests for a read index went unanswered since a time. If entries have arrived since, the leader is only slow.
  /// Otherwise an election is the likely cause: clients must not be sent to that leader, but no other source would be better.
  package mutating func recordSilentLeader(since asked: Instant) {
    if mergingSource == nil { state.silentLeader = leader }
    if state.lastProgress < asked, subscriber.isRoot { state.leader = nil }
  }

  private mutating func askLeader(_ id: ReadID) {
    guard let leader else { return effects.reads.append(ReadOutcome(id: id, index: nil)) }
    state.readIndexDue = min(state.readIndexDue, state.now + settings.sourceTimeout)
    send(.readIndexRequest(ReadIndexRequest(term: term, id: id)), to: leader)
  }

  private mutating func receive(_ response: ReadIndexResponse, from: NodeID) {
    if let index = response.index {
      state.knownCommit = max(state.knownCommit, index)
      state.silentLeader = nil
      state.readIndexDue = .distantFuture
    } else if response.term >= term, leader == from {
      state.leader = nil
    }
    effects.reads.append(ReadOutcome(id: response.id, index: response.index))
  }

  private mutating func finishQuorumReads() {
    while let id = quorumReader.removeRead(coveredBy: state.last) {
      effects.reads.append(ReadOutcome(id: id, index: last.index))
      state.readIndexDue = .distantFuture
    }
  }

  // MARK: Feeding other observers

  /// Lets the observer feed others. Its host must then call ``endTurn(at:)``, take the snapshots that it
  /// ``wantsSnapshot``, supply their chunks, and answer their read index requests.
  package mutating func serveFeeds(_ settings: Settings, retaining bytes: Int) {
    downstream = DownstreamFeeds(settings, retaining: bytes, state)
  }

  /// Redirects its observers to other sources, because it is about to be shut down.
  package mutating func stopServingFeeds() {
    downstream?.stop()
    downstream?.drain(into: &effects)
  }

  /// Whether another observer is catching up from this one.
  package var isTransferringState: Bool { mutating get { downstream?.feeds.isCatchingUp ?? false } }

  /// Whether it may yet send an observer that is catching up to another source.
  package var mayShedTransfer: Bool { mutating get { downstream?.feeds.mayShedTransfer ?? false } }

  /// Whether another observer waits for the host to take a snapshot.
  package var wantsSnapshot: Bool { mutating get { downstream?.wantsSnapshot ?? false } }

  /// The last entry of the latest snapshot.
  package var snapshotIndex: LogIndex { mutating get { downstream?.log.snapshot.last.index ?? .zero } }

  package mutating func isSending(snapshotAt last: LogIndex) -> Bool {
    downstream?.feeds.isSending(snapshotAt: last) ?? false
  }

  package mutating func setEgressStatus(_ status: EgressStatus) { downstream?.host.egress = status }

  package mutating func setSnapshotSizes(_ sizes: SnapshotSizes) { downstream?.host.snapshotSizes = sizes }

  /// The description of a snapshot at an applied position. Observers ignore configurations, so it has a placeholder.
  package func snapshotDescription(at position: LogPosition) -> SnapshotDescription {
    SnapshotDescription(last: position, configuration: Configuration(voters: [id]))
  }

  /// Reports that the host has a snapshot to send.
  package mutating func snapshotTaken(_ snapshot: SnapshotDescription) {
    snapshotsTaken += 1
    downstream?.snapshotTaken(snapshot)
  }

  /// Supplies a chunk requested in `effects.snapshotChunkRequests`.
  package mutating func supplySnapshotChunk(
    _ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant
  ) {
    observe(now)
    downstream?.supply(request, bytes: bytes, isLast: isLast, at: state.now)
    downstream?.drain(into: &effects)
  }

  /// Drops the entries before `first`.
  package mutating func dropEntries(before first: LogIndex) {
    downstream?.dropEntries(through: min(first.previous, state.last.index))
  }

  /// Forwards what arrived in this turn; call after the turn's last input.
  package mutating func endTurn(at now: Instant) {
    guard case .some = downstream else { return }
    observe(now)
    downstream!.endTurn(depth: subscriber.depth, isReceivingSnapshot: !subscriber.arriving.isEmpty, state)
    downstream!.drain(into: &effects)
  }
}

/// A member's side of catching up: it receives a snapshot, and fetches that or a backlog from the delegate that its leader names.
///
/// Both hold only committed entries, so they are the same from any member. The leader keeps offering its own snapshot, which is
/// accepted if the delegate fails. Heartbeats are the only timer. Its owner drains ``nextDecision()`` after every event.
struct StateFetcher: Sendable {
  enum Decision: Sendable, Equatable {
    case send(Envelope)
    case sendWhenDurable(Envelope)
    /// Tell the leader how much of the delegate's snapshot has arrived.
    case report(last: LogIndex, received: Int)
    case reportBusyDelegate
  }

  /// A leader's append that arrived before the entries that it follows.
  typealias EarlyAppend = (message: AppendEntries, secretary: NodeID?)

  private struct Fetch: Sendable {
    var feed: FeedReceiver
    let content: FeedContent
    var nextRequest: Instant
    /// A snapshot must cover this entry, because the leader may have no earlier ones.
    var needed = LogIndex.zero
    /// The requests for a snapshot since the source was last heard from.
    var unanswered = 0
    var state = HeartbeatResponse.Fetch.catchingUp
    var early = Queue<EarlyAppend>()
    var earlyBytes = 0
  }

  /// After this many unanswered requests a delegate is abandoned: before its snapshot has started, and once it has.
  private static var mostUnanswered: (initially: Int, later: Int) { (4, 32) }
  /// In entries. The source also limits the bytes in flight.
  private static var backlogWindow: UInt32 { 65_536 }

  private(set) var arriving = SnapshotAssembler<InstallSnapshot>()
  /// Who sent the last chunk, and the round to echo once the snapshot is installed.
  private(set) var sender = (node: NodeID(0), round: Round.zero)
  /// Stored, since every heartbeat asks.
  private(set) var isFetching = false
  private var fetch: Fetch? { didSet { isFetching = fetch != nil } }
  /// A delegate gets one attempt for each snapshot that is installed.
  private var mayDelegateSnapshot = true
  private var decisions: [Decision] = []
  private let id: NodeID

  init(id: NodeID) { self.id = id }

  var backlogState: HeartbeatResponse.Fetch { fetch?.content == .entries ? fetch!.state : .idle }

  mutating func nextDecision() -> Decision? { decisions.isEmpty ? nil : decisions.removeFirst() }

  // MARK: Ending

  /// A backlog ends with the term. The source of a delegated snapshot is the same under the next leader.
  mutating func beginTerm() {
    endBacklog()
    if !isFetching { dropSnapshot() }
  }

  /// The leader repairs the loss of the appends that were held like any other.
  mutating func endBacklog() { if fetch?.content == .entries { unsubscribe() } }

  /// Drops an incomplete snapshot, since another source may encode the same state differently.
  mutating func dropSnapshot() {
    if fetch?.content == .snapshot { unsubscribe() }
    if !arriving.isComplete { arriving.reset() }
  }

  /// Records that the host has restored the snapshot, or failed to. Returns false if it is not the one that arrived.
  mutating func finish(_ snapshot: SnapshotDescription, isInstalled: Bool) -> Bool {
    guard arriving.snapshot?.value == snapshot else { return false }
    arriving.reset()
    if isInstalled { mayDelegateSnapshot = true }
    return true
  }

  private mutating func abandonSnapshotDelegate() {
    guard fetch?.content == .snapshot else { return }
    mayDelegateSnapshot = false
    dropSnapshot()
  }

  private mutating func unsubscribe() {
    decisions.append(.send(fetch!.feed.cancellation(from: id)))
    fetch = nil
  }

  private func request(_ want: FeedRequest.Want) -> Envelope {
    fetch!.feed.request(want, FeedConditions(fetching: fetch!.content), from: id)
  }

  private mutating func subscribe(to source: NodeID, for content: FeedContent, at now: Instant) {
    fetch = Fetch(
      feed: FeedReceiver(from: source, stream: FeedStream(startedAt: now)), content: content, nextRequest: now)
  }

  private mutating func isRequestDue(_ state: ReplicationState) -> Bool {
    guard state.now >= fetch!.nextRequest else { return false }
    fetch!.nextRequest = state.now + state.settings.timeouts.fetchRequest
    return true
  }

  /// What is being fetched, if a message belongs to that.
  private mutating func recordResponse(_ stream: FeedStream, from sender: NodeID) -> FeedContent? {
    guard fetch?.feed.owns(stream, from: sender) == true else { return nil }
    fetch!.unanswered = 0
    return fetch!.content
  }

  mutating func receive(_ keepAlive: FeedKeepAlive, from sender: NodeID) {
    _ = recordResponse(keepAlive.stream, from: sender)
  }

  mutating func receive(_ refusal: FeedRefusal, from sender: NodeID) {
    switch recordResponse(refusal.stream, from: sender) {
    case .entries: fetch!.state = .idle
    case .snapshot where refusal.load == nil: abandonSnapshotDelegate()
    case .snapshot: decisions.append(.reportBusyDelegate)
    case .any, nil: break
    }
  }

  // MARK: Snapshots

  /// Receives the leader's chunk, and returns the offset to acknowledge; nil if a delegate sends the snapshot instead.
  mutating func receive(
    _ chunk: InstallSnapshot, from leader: NodeID, _ state: ReplicationState,
    into ordered: inout ContiguousArray<InstallSnapshot>
  ) -> Int? {
    if chunk.recallsDelegate {
      abandonSnapshotDelegate()
    } else if let source = chunk.delegate, source != id, mayDelegateSnapshot, arriving.isEmpty,
      fetch?.content != .snapshot
    {
      endBacklog()
      subscribe(to: source, for: .snapshot, at: state.now)
      let oldest = LogIndex(UInt64(chunk.snapshot.value.last.index - LogIndex(UInt64(chunk.retainedEntries))))
      fetch!.needed = max(oldest, state.commitIndex.next)
      superviseSnapshot(state)
    }
    return fetch?.content == .snapshot ? nil : stage(chunk, from: leader, state, into: &ordered)
  }

  /// Whether a delegate's chunk is of use. If the node cannot install it yet, it is sent again.
  mutating func accepts(_ chunk: FeedSnapshot, from sender: NodeID, canInstall: Bool) -> Bool {
    guard recordResponse(chunk.stream, from: sender) == .snapshot, canInstall else { return false }
    if chunk.snapshot.value.last.index < fetch!.needed { abandonSnapshotDelegate() }
    return isFetching
  }

  /// Passes on a chunk that was accepted, and returns how many contiguous bytes have arrived.
  @discardableResult
  mutating func stage(
    _ chunk: InstallSnapshot, from node: NodeID, _ state: ReplicationState,
    into ordered: inout ContiguousArray<InstallSnapshot>
  ) -> Int {
    let isOld = arriving.add(chunk, limit: state.settings.maximumInflightBytes, to: &ordered) == .ofOlderSnapshot
    if !isOld { sender = (node, chunk.round) }
    if arriving.isComplete { abandonSnapshotDelegate() } else if fetch?.content == .snapshot { requestSnapshot() }
    return isOld ? 0 : arriving.received
  }

  /// Repeats the request for a snapshot, and reports its progress.
  mutating func superviseSnapshot(_ state: ReplicationState) {
    guard fetch?.content == .snapshot, isRequestDue(state) else { return }
    let limit = arriving.isEmpty ? Self.mostUnanswered.initially : Self.mostUnanswered.later
    guard fetch!.unanswered < limit else { return abandonSnapshotDelegate() }
    fetch!.unanswered += 1
    requestSnapshot()
    if let last = arriving.last { decisions.append(.report(last: last, received: arriving.received)) }
  }

  private mutating func requestSnapshot() {
    let position = LogPosition(index: fetch!.needed.previous, term: .zero)
    decisions.append(.send(request(arriving.rest ?? .entries(after: position, window: 1))))
  }

  // MARK: Backlogs

  /// Starts, repairs or ends the fetch of a backlog, as a heartbeat says.
  mutating func fetchBacklog(from source: NodeID?, _ state: ReplicationState) {
    if fetch?.feed.source != source { endBacklog() }
    guard let source, source != id, fetch?.content != .snapshot else { return }
    if !isFetching { subscribe(to: source, for: .entries, at: state.now) }
    guard isRequestDue(state) else { return }
    if fetch!.feed.hasGap { fetch!.feed.restart(as: FeedStream(fetch!.feed.stream.rawValue + 1)) }
    requestBacklog(state)
  }

  /// Whether a delegate's message has entries to append. They must be of the term of the node's leader, which has them too.
  mutating func accepts(
    _ message: FeedEntries, from sender: NodeID, hasLeader: Bool, _ state: ReplicationState
  ) -> Bool {
    let content = recordResponse(message.stream, from: sender)
    // A delegate feeds entries instead if its snapshot is too old.
    if content == .snapshot { abandonSnapshotDelegate() }
    guard content == .entries, message.term == state.term, hasLeader else { return false }
    guard message.previous.index <= state.commitIndex else {
      fetch!.feed.recordGap()
      return false
    }
    fetch!.state = message.progress.isCatchingUp ? .catchingUp : .live
    return !message.entries.isEmpty
  }

  /// The request acknowledges all before it. It waits for the disk only if a fast source would otherwise fill the node's memory.
  mutating func requestBacklog(_ state: ReplicationState) {
    guard let committed = state.log.position(at: state.commitIndex) else { return }
    let request = request(.entries(after: committed, window: Self.backlogWindow))
    let unwritten = state.log.bytes(
      after: max(state.writes.durableIndex, state.log.base.index), through: state.log.lastIndex)
    let waits = !state.writes.isSettled && unwritten > state.settings.maximumInflightBytes
    decisions.append(waits ? .sendWhenDurable(request) : .send(request))
  }

  /// Holds an append that is ahead of the log until the backlog closes the gap; false if it is to be rejected.
  mutating func hold(_ append: EarlyAppend, _ state: ReplicationState) -> Bool {
    guard append.message.previous.index > state.log.lastIndex, fetch?.content == .entries,
      fetch!.earlyBytes <= state.settings.maximumInflightBytes
    else { return false }
    fetch!.early.append(append)
    fetch!.earlyBytes += Self.size(of: append)
    return true
  }

  /// Removes the oldest append that is held, unless it follows an entry after `last`.
  mutating func removeAppend(within last: LogIndex) -> EarlyAppend? {
    guard let first = fetch?.early.first, first.message.previous.index <= last else { return nil }
    fetch!.earlyBytes -= Self.size(of: first)
    return fetch!.early.removeFirst()
  }

  /// Empty appends count too, so that their number is bounded.
  private static func size(of append: EarlyAppend) -> Int { Entry.overhead + append.message.entries[...].cost }

  var violation: String? {
    if !decisions.isEmpty { return "a request to a delegate was not sent" }
    return arriving.isComplete && fetch?.content == .snapshot ? "a complete snapshot is still being fetched" : nil
  }
}

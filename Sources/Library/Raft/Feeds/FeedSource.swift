/// The sending side of feeds, the same in members, secretaries and observers (elastic Raft, 4.3).
///
/// It admits observers, brings them up to date with a background transfer, and then pushes each committed entry. Its owner
/// passes in its log, and calls ``drain(into:_:)`` after every event.
struct FeedSource: Sendable {
  /// The owner's state at the time of a call.
  struct Context {
    var term: Term
    var leader: NodeID?
    /// See ``FeedProgress/depth``.
    var depth: UInt8
    /// The last entry that observers may have.
    var end: LogIndex
    /// The number of snapshots that the owner is sending to members.
    var otherTransfers = 0
    /// See ``FeedProgress/mergesReads``.
    var mergesReads = false
    var host: HostStatus
    var now: Instant
  }

  /// A silent observer's snapshot transfer is kept for this long, so that it continues after a partition.
  static var transferRetention: TimeSpan { .seconds(60) }
  /// A source with more subscribers asks the newest to move below the others.
  static var widestFanOut: Int { 4 }
  /// How long a last-resort source keeps an observer whose transfer is starved, before it redirects the observer.
  private static var lastResortLifetime: TimeSpan { .seconds(30) }
  /// The size of a message to an observer that keeps up. A longer one would look like silence on a slow link.
  private static var liveMessageBytes: Int { 64 << 10 }

  private var messages: ContiguousArray<Envelope> = []
  private var chunkRequests: ContiguousArray<SnapshotChunkRequest> = []
  /// A feed that lags by more is paced again, and shed if the interface is the cause; nil means never.
  var longestLiveLag: TimeSpan?

  private(set) var subscriptions: ContiguousArray<FeedSubscription> = []
  /// When a paced message is due.
  private(set) var deadline = Instant.distantFuture
  /// Whether an observer is catching up, so that ``push(_:_:)`` is needed in every turn.
  private(set) var isCatchingUp = false
  /// The end of the log at the last push.
  private(set) var pushed = LogIndex.zero
  private let limits: TransferLimits
  private let id: NodeID
  private let expiry: TimeSpan
  private let capacity: Int

  init(id: NodeID, limits: TransferLimits, expiry: TimeSpan, capacity: Int) {
    self.id = id
    self.limits = limits
    self.expiry = expiry
    self.capacity = capacity
  }

  var isEmpty: Bool { subscriptions.isEmpty }

  @inline(__always)
  mutating func drain(
    into outbox: inout ContiguousArray<Envelope>, _ requests: inout ContiguousArray<SnapshotChunkRequest>
  ) {
    if !messages.isEmpty {
      outbox.append(contentsOf: messages)
      messages.removeAll(keepingCapacity: true)
    }
    if !chunkRequests.isEmpty { requests.append(contentsOf: exchange(&chunkRequests, with: [])) }
  }

  /// Whether an observer waits for a snapshot that is newer than `latest`.
  func wantsSnapshot(after latest: LogIndex) -> Bool {
    subscriptions.contains { $0.sender?.wantsSnapshot(after: latest) == true }
  }

  func isSending(snapshotAt last: LogIndex) -> Bool { subscriptions.contains { $0.transfer?.last == last } }

  func hasSubscription(of observer: NodeID) -> Bool { index(of: observer) != nil }

  func hasBacklog(for observer: NodeID) -> Bool {
    subscriptions.contains { $0.observer == observer && $0.isPaced }
  }

  /// Whether a transfer is so slow that its observer may yet be sent to another source.
  var mayShedTransfer: Bool { subscriptions.contains { $0.isStarved && $0.hasLittleToLose } }

  /// The number of observers with a state transfer in progress.
  func transferCount(at now: Instant) -> Int { subscriptions.count { $0.isTransferring && $0.expires > now } }

  // MARK: Requests

  /// Handles an observer's request.
  mutating func receive(_ request: FeedRequest, from observer: NodeID, _ log: borrowing RaftLog, _ context: Context) {
    // A group that commits nothing pushes nothing, so expired feeds are removed here too.
    expire(at: context.now)
    switch request.want {
    case .entries(let position, let window):
      // A position beyond the committed entries cannot be checked, and need not be.
      let isConsistent = position.index > context.end || log.term(at: position.index) ?? position.term == position.term
      guard isConsistent || request.content == .snapshot else {
        return reject(request.stream, of: observer)
      }
      guard let index = subscribe(observer, with: request, after: position.index, log, context) else { return }
      serveEntries(at: index, after: position.index, window: Int(window), log, context)
    case .snapshot(let last, let offset):
      guard let index = index(of: observer), subscriptions[index].stream == request.stream else {
        return reject(request.stream, of: observer)
      }
      subscriptions[index].expires = context.now + expiry
      let isNews = subscriptions[index].sender?.acknowledge(offset, of: last, in: nil, limits, at: context.now)
      if isNews != true { keepTransferAlive(at: index, context) }
    }
    updateCatchingUp()
  }

  mutating func receive(_ cancel: FeedCancel, from observer: NodeID, at now: Instant) {
    expire(at: now)
    subscriptions.removeAll { $0.observer == observer && $0.stream <= cancel.stream }
    updateCatchingUp()
  }

  private mutating func updateCatchingUp() {
    isCatchingUp = subscriptions.contains { $0.isPaced }
    if !isCatchingUp { deadline = .distantFuture }
  }

  /// Rejects an observer's stream. A `load` says that this source could serve it later or as a last resort.
  mutating func reject(_ stream: FeedStream, of observer: NodeID, load: SourceLoad? = nil) {
    var refusal = FeedRefusal(stream: stream)
    refusal.load = load
    send(.feedRefusal(refusal), to: observer)
  }

  /// Rejects and removes all subscriptions.
  mutating func rejectAll() {
    while let feed = subscriptions.popLast() { reject(feed.stream, of: feed.observer) }
    (isCatchingUp, deadline) = (false, .distantFuture)
  }

  /// Rejects all observers, but pushes entries until their feeds expire, which covers their search for another source.
  mutating func redirectObservers() {
    for feed in subscriptions { reject(feed.stream, of: feed.observer) }
    subscriptions.removeAll { $0.isPaced }
    (isCatchingUp, deadline) = (false, .distantFuture)
  }

  mutating func expire(at now: Instant) {
    subscriptions.removeAll { $0.expires <= now && ($0.transfer == nil || $0.expires + Self.transferRetention <= now) }
  }

  /// The index of the observer's subscription, which is created if the observer is admitted.
  private mutating func subscribe(
    _ observer: NodeID, with request: FeedRequest, after position: LogIndex, _ log: borrowing RaftLog,
    _ context: Context
  ) -> Int? {
    let content = request.content
    if let index = index(of: observer) {
      let known = subscriptions[index].stream
      guard request.stream >= known else { return nil }
      // A subscription and its catch-up plan survive a snapshot or a gap, but not a restart of the observer.
      let continues = request.stream.incarnation == known.incarnation && content != .snapshot
      if request.stream == known || continues, subscriptions[index].expires > context.now {
        if request.stream > known { subscriptions[index].restart(after: position) }
        (subscriptions[index].stream, subscriptions[index].expires) = (request.stream, context.now + expiry)
        return index
      }
      subscriptions.remove(at: index)
    }
    let plan: CatchUpPlan? =
      content == .entries
      ? (position >= log.base.index ? .log : nil)
      : .cheapest(
        after: position, through: context.end, needsSnapshot: content == .snapshot, in: log,
        sizes: context.host.snapshotSizes,
        limits)
    guard subscriptions.count < capacity, let plan else {
      reject(request.stream, of: observer)
      return nil
    }
    let isBulk = plan != .log || log.bytes(after: position, through: context.end) > limits.foregroundBytes
    if content != .entries,
      let load = objection(to: request.conditions, isTransfer: plan != .log || (isBulk && position == .zero), context)
    {
      reject(request.stream, of: observer, load: load)
      return nil
    }
    var feed = FeedSubscription(
      observer: observer, stream: request.stream, after: position, expires: context.now + expiry)
    feed.content = content
    if position == .zero { feed.initialEnd = context.end }
    if content == .any {
      feed.staysUntil = request.conditions.mostFeeds == .max ? context.now + Self.lastResortLifetime : .zero
    }
    if isBulk { feed.sender = PacedSender() }
    if plan != .log { feed.awaitSnapshot(by: plan, latest: log.snapshot.last.index) }
    subscriptions.append(feed)
    return subscriptions.count - 1
  }

  /// This source's load if it does not meet an observer's conditions or cannot start another transfer; otherwise nil.
  private func objection(to conditions: FeedConditions, isTransfer: Bool, _ context: Context) -> SourceLoad? {
    let active = subscriptions.filter { $0.expires > context.now }
    let transfers = active.count { $0.isTransferring || $0.firstNeeded == nil } + context.otherTransfers
    let isSaturated = active.contains { $0.isStarved }
    let isBusy = isTransfer && (isSaturated || transfers >= limits.concurrentTransfers)
    guard isBusy || active.count > conditions.mostFeeds || (context.depth == 0 && !conditions.acceptsLeader) else {
      return nil
    }
    return SourceLoad(
      feeds: UInt16(clamping: active.count), depth: context.depth, isBusy: isBusy, isSaturated: isSaturated)
  }

  private mutating func serveEntries(
    at index: Int, after position: LogIndex, window: Int, _ log: borrowing RaftLog, _ context: Context
  ) {
    if let last = subscriptions[index].transfer?.last, position >= last {
      subscriptions[index].restart(after: position)
    }
    // The request was sent before the first chunk arrived.
    guard subscriptions[index].sendsEntries else { return keepTransferAlive(at: index, context) }
    // An acknowledgement in the middle of a catch-up needs no reply.
    let needsReply = !subscriptions[index].isPaced || position <= subscriptions[index].received
    subscriptions[index].acknowledge(position, window: window, limits, at: context.now)
    if let longestLiveLag {
      subscriptions[index].paceIfLagging(behind: context.end, by: longestLiveLag, at: context.now)
    }
    if !pushEntries(at: index, evenIfEmpty: needsReply, log, context) { remove(at: index) }
  }

  // MARK: Pushing

  /// Sends what was committed since the last call, and whatever the pacers allow.
  mutating func push(_ log: borrowing RaftLog, _ context: Context) {
    pushed = context.end
    expire(at: context.now)
    (isCatchingUp, deadline) = (false, .distantFuture)
    var index = 0
    while index < subscriptions.count {
      guard subscriptions[index].expires <= context.now || push(at: index, log, context) else {
        remove(at: index)
        continue
      }
      if subscriptions[index].expires > context.now, let due = subscriptions[index].sender?.pacer.deadline {
        (isCatchingUp, deadline) = (true, min(deadline, due))
      }
      index += 1
    }
    if isCatchingUp { shedTransferIfStarved(context) }
  }

  /// Sheds the newest transfer if the interface has too little capacity for it. A sole transfer is kept if this source
  /// is its last resort.
  private mutating func shedTransferIfStarved(_ context: Context) {
    guard let index = subscriptions.lastIndex(where: { $0.isReceivingBacklog(at: context.now) }),
      subscriptions[index].isStarved,
      // An observer that already had state keeps the entries that it received.
      subscriptions[index].hasLittleToLose
        || (subscriptions[index].initialEnd == .zero && subscriptions[index].transfer == nil),
      let staysUntil = subscriptions[index].staysUntil,
      context.now >= staysUntil || !isFirstBacklog(index, at: context.now)
    else { return }
    let feed = subscriptions.remove(at: index)
    let load = SourceLoad(
      feeds: UInt16(clamping: subscriptions.count), depth: context.depth, isBusy: false, isSaturated: true)
    reject(feed.stream, of: feed.observer, load: load)
    for other in subscriptions.indices { subscriptions[other].sender?.pacer.progress.restartPeriod() }
  }

  private func isFirstBacklog(_ index: Int, at now: Instant) -> Bool {
    !subscriptions.prefix(index).contains { $0.isReceivingBacklog(at: now) }
  }

  /// Returns false if the observer needs a snapshot that this source cannot provide.
  private mutating func push(at index: Int, _ log: borrowing RaftLog, _ context: Context) -> Bool {
    if subscriptions[index].isReceivingBacklog(at: context.now) {
      let isFirst = isFirstBacklog(index, at: context.now)
      subscriptions[index].sender!.pacer.update(
        log, end: context.end, egress: context.host.egress, isGuaranteed: isFirst, at: context.now)
    }
    guard pushEntries(at: index, evenIfEmpty: false, log, context) else { return false }
    if subscriptions[index].sender?.awaitsSnapshot == true {
      let (latest, sizes) = (log.snapshot.last.index, context.host.snapshotSizes)
      if subscriptions[index].sender!.wantsSnapshot(after: latest), sizes?.new != nil { return true }
      // The latest snapshot must be ahead of the observer, and the host and the log must still have it and its successors.
      guard latest > subscriptions[index].received, latest >= log.base.index, sizes == nil || sizes?.latest != nil
      else {
        return replan(at: index, log, context)
      }
      guard transferCount(at: context.now) + context.otherTransfers < limits.concurrentTransfers else { return true }
      subscriptions[index].sender = PacedSender()
      subscriptions[index].sender!.start(log.snapshot, at: context.now)
    }
    requestChunk(at: index, at: context.now)
    return true
  }

  /// Chooses a new catch-up plan for an observer whose entries or snapshot are gone; false if there is none.
  private mutating func replan(at index: Int, _ log: borrowing RaftLog, _ context: Context) -> Bool {
    let position = subscriptions[index].received
    guard subscriptions[index].content != .entries,
      let plan = CatchUpPlan.cheapest(
        after: position, through: context.end, needsSnapshot: subscriptions[index].content == .snapshot, in: log,
        sizes: context.host.snapshotSizes, limits)
    else { return false }
    subscriptions[index].restart(after: position)
    if plan != .log { subscriptions[index].awaitSnapshot(by: plan, latest: log.snapshot.last.index) }
    return true
  }

  private mutating func pushEntries(at index: Int, evenIfEmpty: Bool, _ log: borrowing RaftLog, _ context: Context)
    -> Bool
  {
    guard subscriptions[index].sendsEntries else { return true }
    guard subscriptions[index].next > log.base.index else { return replan(at: index, log, context) }
    var needsMessage = evenIfEmpty
    while true {
      let next = subscriptions[index].next
      let entries = nextEntries(at: index, through: min(context.end, subscriptions[index].limit), log, at: context.now)
      if next + entries.count > context.end, !subscriptions[index].isLagging, subscriptions[index].isPaced {
        (subscriptions[index].sender, needsMessage) = (nil, true)
      }
      guard exchange(&needsMessage, with: false) || !entries.isEmpty else { return true }
      // An observer that is ahead gets no entries; it knows the term of its last entry.
      send(
        entries, after: LogPosition(index: next.previous, term: log.term(at: next.previous) ?? .zero), at: index,
        context)
    }
  }

  /// The entries of the next message, recorded as sent; none if flow control allows none.
  private mutating func nextEntries(at index: Int, through last: LogIndex, _ log: borrowing RaftLog, at now: Instant)
    -> [Entry]
  {
    let first = subscriptions[index].next
    guard first <= last, !subscriptions[index].inflights.isFull(limit: .max, bytes: limits.inflightBytes) else {
      return []
    }
    let count = min(last - first + 1, limits.messageEntries)
    let slice =
      subscriptions[index].isPaced
      ? subscriptions[index].sender!.nextEntries(from: first, maximumCount: count, log, limits, at: now)
      : log.cut(from: first, maximumCount: count, maximumBytes: min(limits.messageBytes, Self.liveMessageBytes))
    guard let (entries, bytes) = slice else { return [] }
    subscriptions[index].next = first + entries.count
    subscriptions[index].inflights.add(first.previous + entries.count, bytes: bytes)
    return entries
  }

  // MARK: Snapshots

  /// Ends the wait for a new snapshot. Without writes it has the same index as an earlier one that the host has dropped.
  mutating func snapshotTaken() {
    for index in subscriptions.indices where subscriptions[index].sender?.awaitsSnapshot == true {
      subscriptions[index].sender?.awaitSnapshot(after: nil)
    }
  }

  /// Sends a chunk that the host supplied; false if no feed has requested it.
  mutating func supply(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant) -> Bool {
    guard let index = index(of: request.to),
      let snapshot = subscriptions[index].sender?.supply(bytes.count, for: request, isLast: isLast, at: now)
    else { return false }
    let chunk = FeedSnapshot(
      stream: subscriptions[index].stream, snapshot: snapshot, offset: request.offset, bytes: bytes, isLast: isLast)
    send(.feedSnapshot(chunk), to: request.to)
    requestChunk(at: index, at: now)
    deadline = min(deadline, subscriptions[index].sender!.pacer.deadline)
    return true
  }

  private mutating func requestChunk(at index: Int, at now: Instant) {
    let observer = subscriptions[index].observer
    if let request = subscriptions[index].sender?.nextChunk(for: observer, limits, at: now) {
      chunkRequests.append(request)
    }
  }

  /// Replies to an observer that made no progress, so that it does not mistake a slow source for a dead one, and
  /// retransmits what seems lost.
  private mutating func keepTransferAlive(at index: Int, _ context: Context) {
    if subscriptions[index].sendsEntries { return remove(at: index) }
    if subscriptions[index].sender!.hasTimedOut(limits, at: context.now) {
      // A host that supplies no chunk no longer has the snapshot.
      if subscriptions[index].transfer!.waitsForHost { return remove(at: index) }
      subscriptions[index].sender!.retransmit(at: context.now)
    }
    let keepAlive = FeedKeepAlive(
      stream: subscriptions[index].stream, term: context.term, leader: context.leader,
      progress: progress(at: index, context))
    send(.feedKeepAlive(keepAlive), to: subscriptions[index].observer)
  }

  // MARK: Messages

  private func index(of observer: NodeID) -> Int? { subscriptions.firstIndex { $0.observer == observer } }

  private mutating func remove(at index: Int) {
    let feed = subscriptions.remove(at: index)
    reject(feed.stream, of: feed.observer)
  }

  private mutating func send(_ entries: [Entry], after previous: LogPosition, at index: Int, _ context: Context) {
    let message = FeedEntries(
      stream: subscriptions[index].stream, term: context.term, previous: previous, entries: entries,
      leader: context.leader, progress: progress(at: index, context))
    send(.feedEntries(message), to: subscriptions[index].observer)
  }

  @inline(__always)
  private func progress(at index: Int, _ context: Context) -> FeedProgress {
    var progress = FeedProgress(depth: context.depth, isCatchingUp: subscriptions[index].isPaced)
    progress.mergesReads = context.mergesReads
    if index >= Self.widestFanOut {
      // Any earlier one, and another each time, since it may be full or at another site.
      let choice = RandomSource.mix(UInt64(truncatingIfNeeded: context.now.nanoseconds) &+ UInt64(index))
      progress.sibling = subscriptions[Int(choice % UInt64(index))].observer
    }
    return progress
  }

  private mutating func send(_ message: Message, to observer: NodeID) {
    messages.append(Envelope(from: id, to: observer, message: message))
  }
}

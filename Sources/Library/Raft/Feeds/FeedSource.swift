/// The sending side of feeds, the same in members, secretaries and observers (elastic Raft, 4.3).
///
/// It admits observers, brings them up to date with a background transfer, and then pushes each committed entry. Its owner
/// passes in its log, and drains ``messages`` and ``chunkRequests`` after every call.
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

  var messages: ContiguousArray<Envelope> = []
  var chunkRequests: ContiguousArray<SnapshotChunkRequest> = []
  /// The interface status that the host last reported.
  var egress = EgressStatus.idle
  var snapshotSizes: SnapshotSizes?
  /// A feed that lags by more is paced again, and shed if the interface is the cause; nil means never.
  var longestLiveLag: TimeSpan?

  private(set) var subscriptions: ContiguousArray<FeedSubscription> = []
  /// When a paced message is due.
  private(set) var deadline = Instant.distantFuture
  /// Whether an observer is catching up, so that ``push(_:_:)`` is needed in every turn.
  private(set) var isCatchingUp = false
  /// The end of the log at the last push.
  private(set) var pushed = LogIndex.zero
  let limits: TransferLimits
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

  /// Whether an observer waits for a snapshot that is newer than `latest`.
  func wantsSnapshot(after latest: LogIndex) -> Bool {
    subscriptions.contains { if case .awaitingSnapshot(let stale?) = $0.state { stale >= latest } else { false } }
  }

  func isSending(snapshotAt last: LogIndex) -> Bool { subscriptions.contains { $0.transfer?.last == last } }

  func hasSubscription(of observer: NodeID) -> Bool { index(of: observer) != nil }

  func hasBacklog(for observer: NodeID) -> Bool {
    subscriptions.contains { $0.observer == observer && $0.pacer != nil }
  }

  /// Whether a transfer is so slow that its observer may yet be sent to another source.
  var mayShedTransfer: Bool {
    subscriptions.contains { $0.pacer.map { $0.progress.isStarved && $0.progress.hasLittleToLose } == true }
  }

  /// The number of observers with a state transfer in progress.
  func transferCount(at now: Instant) -> Int { subscriptions.count { $0.isTransferring && $0.expires > now } }

  // MARK: Requests

  /// Handles an observer's request.
  mutating func receive(_ request: FeedRequest, from observer: NodeID, _ log: borrowing RaftLog, _ context: Context) {
    // A group that commits nothing pushes nothing, so expired feeds are removed here too.
    expire(at: context.now)
    switch request.want {
    case .entries(_, 0) where request.conditions != nil:
      subscriptions.removeAll { $0.observer == observer && $0.stream <= request.stream }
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
      if !acknowledgeChunks(at: index, of: last, through: offset, context) {
        keepTransferAlive(at: index, log, context)
      }
    }
    isCatchingUp = subscriptions.contains { $0.pacer != nil }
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
    subscriptions.removeAll { $0.pacer != nil }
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
        after: position, through: context.end, needsSnapshot: content == .snapshot, in: log, sizes: snapshotSizes,
        limits)
    guard subscriptions.count < capacity, let plan else {
      reject(request.stream, of: observer)
      return nil
    }
    let isBulk = plan != .log || log.bytes(after: position, through: context.end) > limits.foregroundBytes
    if let conditions = request.conditions, content != .entries,
      let load = objection(to: conditions, isTransfer: plan != .log || (isBulk && position == .zero), context)
    {
      reject(request.stream, of: observer, load: load)
      return nil
    }
    var feed = FeedSubscription(
      observer: observer, stream: request.stream, after: position, expires: context.now + expiry)
    (feed.acknowledgesPromptly, feed.content) = (request.conditions != nil, content)
    if position == .zero { feed.initialEnd = context.end }
    if let conditions = request.conditions, content == .any {
      feed.staysUntil = conditions.mostFeeds == .max ? context.now + Self.lastResortLifetime : .zero
    }
    if plan != .log { feed.state = .awaitingSnapshot(stale: plan == .newSnapshot ? log.snapshot.last.index : nil) }
    if plan != .log || (isBulk && feed.acknowledgesPromptly) { feed.pacer = TransferPacer() }
    subscriptions.append(feed)
    return subscriptions.count - 1
  }

  /// This source's load if it does not meet an observer's conditions or cannot start another transfer; otherwise nil.
  private func objection(to conditions: FeedConditions, isTransfer: Bool, _ context: Context) -> SourceLoad? {
    let active = subscriptions.filter { $0.expires > context.now }
    let transfers = active.count { $0.isTransferring || $0.firstNeeded == nil } + context.otherTransfers
    let isSaturated = active.contains { $0.pacer?.progress.isStarved == true }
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
    switch subscriptions[index].state {
    case .entries: break
    case .snapshot(let transfer) where position >= transfer.last: subscriptions[index].restart(after: position)
    // The request was sent before the first chunk arrived.
    case .snapshot, .awaitingSnapshot: return keepTransferAlive(at: index, log, context)
    }
    // An acknowledgement in the middle of a catch-up needs no reply.
    let needsReply = subscriptions[index].pacer == nil || position <= subscriptions[index].received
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
      if subscriptions[index].expires > context.now, let due = subscriptions[index].pacer?.deadline {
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
      let progress = subscriptions[index].pacer?.progress, progress.isStarved,
      // An observer that already had state keeps the entries that it received.
      progress.hasLittleToLose || (subscriptions[index].initialEnd == .zero && subscriptions[index].transfer == nil),
      let staysUntil = subscriptions[index].staysUntil,
      context.now >= staysUntil || !isFirstBacklog(index, at: context.now)
    else { return }
    let feed = subscriptions.remove(at: index)
    let load = SourceLoad(
      feeds: UInt16(clamping: subscriptions.count), depth: context.depth, isBusy: false, isSaturated: true)
    reject(feed.stream, of: feed.observer, load: load)
    for other in subscriptions.indices { subscriptions[other].pacer?.progress.restartPeriod() }
  }

  private func isFirstBacklog(_ index: Int, at now: Instant) -> Bool {
    !subscriptions.prefix(index).contains { $0.isReceivingBacklog(at: now) }
  }

  /// Returns false if the observer needs a snapshot that this source cannot provide.
  private mutating func push(at index: Int, _ log: borrowing RaftLog, _ context: Context) -> Bool {
    if subscriptions[index].isReceivingBacklog(at: context.now) {
      let isFirst = isFirstBacklog(index, at: context.now)
      subscriptions[index].pacer!.update(log, end: context.end, egress: egress, isGuaranteed: isFirst, at: context.now)
    }
    guard pushEntries(at: index, evenIfEmpty: false, log, context) else { return false }
    if case .awaitingSnapshot(let stale) = subscriptions[index].state {
      let isAwaited = stale.map { $0 >= log.snapshot.last.index } ?? false
      if isAwaited, snapshotSizes?.new != nil { return true }
      guard isUsable(log, for: index) else { return replan(at: index, log, context) }
      guard transferCount(at: context.now) + context.otherTransfers < limits.concurrentTransfers else { return true }
      subscriptions[index].state = .snapshot(SnapshotTransfer(log.snapshot, at: context.now))
      subscriptions[index].pacer = TransferPacer()
    }
    requestChunk(at: index, at: context.now)
    return true
  }

  /// Whether the latest snapshot is usable, and ahead of the observer.
  private func isUsable(_ log: borrowing RaftLog, for index: Int) -> Bool {
    let last = log.snapshot.last.index
    return last > subscriptions[index].received && last >= log.base.index
      && (snapshotSizes == nil || snapshotSizes?.latest != nil)
  }

  /// Chooses a new catch-up plan for an observer whose entries or snapshot are gone; false if there is none.
  private mutating func replan(at index: Int, _ log: borrowing RaftLog, _ context: Context) -> Bool {
    let position = subscriptions[index].received
    guard subscriptions[index].content != .entries,
      let plan = CatchUpPlan.cheapest(
        after: position, through: context.end, needsSnapshot: subscriptions[index].content == .snapshot, in: log,
        sizes: snapshotSizes, limits)
    else { return false }
    subscriptions[index].restart(after: position)
    guard plan != .log else { return true }
    subscriptions[index].state = .awaitingSnapshot(stale: plan == .newSnapshot ? log.snapshot.last.index : nil)
    subscriptions[index].pacer = subscriptions[index].pacer ?? TransferPacer()
    return true
  }

  private mutating func pushEntries(at index: Int, evenIfEmpty: Bool, _ log: borrowing RaftLog, _ context: Context)
    -> Bool
  {
    guard case .entries(var next, let limit) = subscriptions[index].state else { return true }
    guard next > log.base.index else { return replan(at: index, log, context) }
    if !subscriptions[index].acknowledgesPromptly { subscriptions[index].pacer = nil }
    var needsMessage = evenIfEmpty
    let last = min(context.end, limit)
    while true {
      let entries = next <= last ? nextEntries(at: index, from: next, through: last, log, at: context.now) : []
      if next + entries.count > context.end, !subscriptions[index].isLagging, subscriptions[index].pacer.take() != nil {
        needsMessage = true
      }
      guard needsMessage || !entries.isEmpty else { break }
      // An observer that is ahead only gets a keepalive; it knows the term of its last entry.
      let previous = LogPosition(index: next.previous, term: log.term(at: next.previous) ?? .zero)
      send(entries, after: previous, at: index, context)
      next = next + entries.count
      needsMessage = false
    }
    subscriptions[index].state = .entries(next: next, limit: limit)
    return true
  }

  /// The entries of the next message, recorded as sent; none if flow control allows none.
  private mutating func nextEntries(
    at index: Int, from first: LogIndex, through last: LogIndex, _ log: borrowing RaftLog, at now: Instant
  ) -> [Entry] {
    guard !subscriptions[index].inflights.isFull(limit: .max, bytes: limits.inflightBytes) else { return [] }
    let grant = subscriptions[index].pacer?.grant(largest: limits.messageBytes, limit: limits.inflightBytes, at: now)
    guard grant != nil || subscriptions[index].pacer == nil else { return [] }
    let (entries, bytes) = log.cut(
      from: first, maximumCount: min(last - first + 1, limits.messageEntries),
      maximumBytes: grant?.bytes ?? min(limits.messageBytes, Self.liveMessageBytes))
    let end = first.previous + entries.count
    subscriptions[index].inflights.add(end, bytes: bytes)
    if let grant { subscriptions[index].pacer?.sent(bytes, through: end.rawValue, under: grant, at: now) }
    return entries
  }

  // MARK: Snapshots

  /// Ends the wait for a new snapshot. Without writes it has the same index as an earlier one that the host has dropped.
  mutating func snapshotTaken() {
    for index in subscriptions.indices {
      if case .awaitingSnapshot = subscriptions[index].state {
        subscriptions[index].state = .awaitingSnapshot(stale: nil)
      }
    }
  }

  /// Sends a chunk that the host supplied; false if no feed has requested it.
  mutating func supply(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant) -> Bool {
    guard let index = index(of: request.to), var transfer = subscriptions[index].transfer,
      transfer.supplied(bytes.count, for: request, isLast: isLast, &subscriptions[index].pacer!, at: now)
    else { return false }
    subscriptions[index].state = .snapshot(transfer)
    let chunk = FeedSnapshot(
      stream: subscriptions[index].stream, snapshot: transfer.snapshot.value, offset: request.offset, bytes: bytes,
      isLast: isLast)
    send(.feedSnapshot(chunk), to: request.to)
    requestChunk(at: index, at: now)
    deadline = min(deadline, subscriptions[index].pacer!.deadline)
    return true
  }

  private mutating func requestChunk(at index: Int, at now: Instant) {
    guard var transfer = subscriptions[index].transfer,
      let request = transfer.nextChunk(
        for: subscriptions[index].observer, &subscriptions[index].pacer!, limits, at: now)
    else { return }
    subscriptions[index].state = .snapshot(transfer)
    chunkRequests.append(request)
  }

  /// Returns whether the acknowledgement is new, or reveals a loss.
  private mutating func acknowledgeChunks(at index: Int, of last: LogIndex, through offset: Int, _ context: Context)
    -> Bool
  {
    guard var transfer = subscriptions[index].transfer, transfer.last == last else { return false }
    defer { subscriptions[index].state = .snapshot(transfer) }
    return transfer.acknowledge(offset, in: nil, &subscriptions[index].pacer!, limits, at: context.now)
  }

  /// Replies to an observer that made no progress, so that it does not mistake a slow source for a dead one, and
  /// retransmits what seems lost.
  private mutating func keepTransferAlive(at index: Int, _ log: borrowing RaftLog, _ context: Context) {
    if case .entries = subscriptions[index].state { return remove(at: index) }
    if var transfer = subscriptions[index].transfer,
      transfer.hasTimedOut(subscriptions[index].pacer!, limits, at: context.now)
    {
      // A host that supplies no chunk no longer has the snapshot.
      if transfer.waitsForHost { return remove(at: index) }
      transfer.retransmit(&subscriptions[index].pacer!, at: context.now)
      subscriptions[index].state = .snapshot(transfer)
    }
    send([], after: .zero, at: index, context)
  }

  // MARK: Messages

  private func index(of observer: NodeID) -> Int? { subscriptions.firstIndex { $0.observer == observer } }

  private mutating func remove(at index: Int) {
    let feed = subscriptions.remove(at: index)
    reject(feed.stream, of: feed.observer)
  }

  private mutating func send(_ entries: [Entry], after previous: LogPosition, at index: Int, _ context: Context) {
    var message = FeedEntries(
      stream: subscriptions[index].stream, term: context.term, previous: previous, entries: entries,
      leader: context.leader)
    message.progress = FeedProgress(depth: context.depth, isCatchingUp: subscriptions[index].pacer != nil)
    message.progress?.mergesReads = context.mergesReads
    if index >= Self.widestFanOut {
      // Any earlier one, and another each time, since it may be full or at another site.
      let choice = RandomSource.mix(UInt64(truncatingIfNeeded: context.now.nanoseconds) &+ UInt64(index))
      message.progress?.sibling = subscriptions[Int(choice % UInt64(index))].observer
    }
    send(.feedEntries(message), to: subscriptions[index].observer)
  }

  private mutating func send(_ message: Message, to observer: NodeID) {
    messages.append(Envelope(from: id, to: observer, message: message))
  }
}

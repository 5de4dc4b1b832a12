/// An observer as a source of the state and the feed for other observers: whom it admits, and the log that it keeps for them.
struct DownstreamFeeds: Sendable {
  /// An observer this far from the leader feeds no others. That also breaks a cycle, in which depths keep rising.
  static var deepestSource: UInt8 { 12 }
  /// An observer's machine may be too small to relay the log. Its subscribers are at its site, so the path does not explain this lag.
  private static var longestLiveLag: TimeSpan { .seconds(1) }
  /// The size of the log tail that is kept for observers that change their source.
  private static var keptBytes: Int { 4 << 20 }

  var host = HostStatus(snapshotSizes: SnapshotSizes(latest: nil, new: nil))
  private(set) var feeds: FeedSource
  private(set) var log: RaftLog
  private let retainedBytes: Int
  private var bytesSinceTrim = 0
  private var isLeaving = false

  init(_ settings: Settings, retaining bytes: Int, _ state: ObserverState) {
    feeds = FeedSource(
      id: state.id, limits: TransferLimits(settings), expiry: settings.feedExpiry, capacity: settings.maximumFeeds)
    feeds.longestLiveLag = Self.longestLiveLag
    log = RaftLog(after: state.last)
    retainedBytes = bytes
  }

  /// Whether an observer waits for the host to take a snapshot.
  var wantsSnapshot: Bool { feeds.wantsSnapshot(after: log.snapshot.last.index) }

  mutating func drain(into effects: inout ObserverEffects) {
    feeds.drain(into: &effects.messages, &effects.snapshotChunkRequests)
  }

  // MARK: The log and snapshots

  mutating func append(_ entries: [Entry], bytes: Int) {
    log.append(contentsOf: entries)
    bytesSinceTrim += bytes
  }

  mutating func resetLog(after position: LogPosition) { log.reset(after: position) }

  mutating func dropEntries(through last: LogIndex) { log.removeEntries(through: last) }

  mutating func snapshotTaken(_ snapshot: SnapshotDescription) {
    if snapshot.last.index >= log.snapshot.last.index { log.compact(to: snapshot, keepingFrom: log.firstIndex) }
    feeds.snapshotTaken()
  }

  mutating func supply(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant) {
    _ = feeds.supply(request, bytes: bytes, isLast: isLast, at: now)
  }

  /// Trims the log to a short tail, plus the entries that subscribers need up to the retention limit.
  private mutating func trimLog(through last: LogIndex) {
    bytesSinceTrim = 0
    // A snapshot that is being taken will need the entries from now on.
    let needed = feeds.subscriptions.lazy.map { [log] in $0.firstNeeded ?? log.firstIndex }.min() ?? last
    let usual = log.start(ofLast: Self.keptBytes, through: last, notBefore: log.firstIndex)
    var first = max(min(usual, needed), log.firstIndex)
    let limit = max(retainedBytes, 2 * (host.snapshotSizes?.new ?? 0))
    if first < usual, log.cost(from: first, through: last) > limit { first = usual }
    log.removeEntries(through: first.previous)
  }

  // MARK: Subscribers

  /// Redirects its observers to other sources, because it is about to be shut down.
  mutating func stop() {
    isLeaving = true
    feeds.redirectObservers()
  }

  /// Forwards what arrived in this turn.
  mutating func endTurn(depth: UInt8, isReceivingSnapshot: Bool, _ state: ObserverState) {
    if !feeds.isEmpty, depth >= Self.deepestSource || isReceivingSnapshot || state.isContradicted { feeds.rejectAll() }
    if feeds.isCatchingUp || (!feeds.isEmpty && feeds.pushed < state.last.index) {
      feeds.push(log, context(depth: depth, state))
    }
    if bytesSinceTrim >= Self.keptBytes / 4 { trimLog(through: state.last.index) }
  }

  mutating func receive(
    _ request: FeedRequest, from: NodeID, _ subscriber: borrowing FeedSubscriber, _ state: ObserverState
  ) {
    let (conditions, depth) = (request.conditions, subscriber.depth)
    let isAbove = (depth, state.id) < (conditions.depth, from) && depth < Self.deepestSource
    let canServe = state.isCaughtUp && subscriber.hasWorkingSource(at: state.now) && !conditions.needsSnapshot
    // Keepalives from an observer that is cut off would keep its subscribers from a source that has newer entries.
    let isCutOff = state.now >= subscriber.lastFed + state.longestSilence
    let isKept = isCutOff ? feeds.hasBacklog(for: from) : feeds.hasSubscription(of: from)
    if !isLeaving, isKept || (canServe && isAbove) {
      return feeds.receive(request, from: from, log, context(depth: depth, state))
    }
    // Of observers that start together, the one with the lowest ID fetches the state for all.
    let isInLine =
      state.now < state.started + state.settings.sourceAvoidance * 2 || subscriber.sources.hasBusySource(at: state.now)
    // On a long path a single large entry can look like silence, and a snapshot continues after a partition. The order of IDs
    // keeps two receivers of a dead source from waiting for each other.
    let mayResume =
      !subscriber.arriving.isEmpty && state.id < from && state.now < subscriber.lastFed + FeedSource.transferRetention
    let isFetching = subscriber.upstream?.accepted != nil && (!isCutOff || mayResume)
    let isWorthWaiting = !state.isReady && !isLeaving && (isFetching || (state.id < from && isInLine))
    // Waiting for a slow transfer is no better than starting another.
    let isSlow = subscriber.source.map { subscriber.sources.isSaturated($0, at: state.now) } ?? false
    let load = SourceLoad(feeds: 0, depth: .max, isBusy: true, isSaturated: isSlow)
    feeds.reject(request.stream, of: from, load: isWorthWaiting ? load : nil)
  }

  mutating func receive(_ cancel: FeedCancel, from: NodeID, at now: Instant) {
    if feeds.hasSubscription(of: from) { feeds.receive(cancel, from: from, at: now) }
  }

  private func context(depth: UInt8, _ state: ObserverState) -> FeedSource.Context {
    FeedSource.Context(
      term: state.term, leader: state.leader, depth: depth, end: state.last.index,
      mergesReads: state.silentLeader == nil || state.silentLeader != state.leader, host: host, now: state.now)
  }
}

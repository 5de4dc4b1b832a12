/// An observer as a source of the state and the feed for other observers.
extension ObserverNode {
  /// An observer this far from the leader feeds no others. That also breaks a cycle, in which depths keep rising.
  static var deepestSource: UInt8 { 12 }
  /// An observer's machine may be too small to relay the log. Its subscribers are at its site, so the path does not explain this lag.
  private static var longestLiveLag: TimeSpan { .seconds(1) }
  /// The size of the log tail that is kept for observers that change their source.
  private static var keptBytes: Int { 4 << 20 }

  /// Lets the observer feed others. Its host must then call ``endTurn(at:)``, take the snapshots that it
  /// ``wantsSnapshot``, supply their chunks, and answer their read index requests.
  package mutating func serveFeeds(_ settings: Settings, retaining bytes: Int) {
    feeds = FeedSource(
      id: id, limits: TransferLimits(settings), expiry: settings.feedExpiry, capacity: settings.maximumFeeds)
    feeds?.longestLiveLag = Self.longestLiveLag
    retainedBytes = bytes
  }

  /// Redirects its observers to other sources, because it is about to be shut down.
  package mutating func stopServingFeeds() {
    isLeaving = true
    feeds?.redirectObservers()
    drainFeeds()
  }

  // These queries are mutating, since the node would be copied otherwise.

  /// Whether another observer is catching up from this one.
  package var isTransferringState: Bool { mutating get { feeds?.isCatchingUp ?? false } }

  /// Whether it may yet send an observer that is catching up to another source.
  package var mayShedTransfer: Bool { mutating get { feeds?.mayShedTransfer ?? false } }

  /// Whether another observer waits for the host to take a snapshot.
  package var wantsSnapshot: Bool { mutating get { feeds?.wantsSnapshot(after: log.snapshot.last.index) ?? false } }

  /// The last entry of the latest snapshot.
  package var snapshotIndex: LogIndex { mutating get { log.snapshot.last.index } }

  package mutating func isSending(snapshotAt last: LogIndex) -> Bool { feeds?.isSending(snapshotAt: last) ?? false }

  package mutating func setEgressStatus(_ status: EgressStatus) { host.egress = status }

  package mutating func setSnapshotSizes(_ sizes: SnapshotSizes) { host.snapshotSizes = sizes }

  /// The description of a snapshot at an applied position. Observers ignore configurations, so it has a placeholder.
  package func snapshotDescription(at position: LogPosition) -> SnapshotDescription {
    SnapshotDescription(last: position, configuration: Configuration(voters: [id]))
  }

  /// Reports that the host has a snapshot to send.
  package mutating func snapshotTaken(_ snapshot: SnapshotDescription) {
    counters.snapshotsTaken += 1
    if snapshot.last.index >= log.snapshot.last.index { log.compact(to: snapshot, keepingFrom: log.firstIndex) }
    feeds?.snapshotTaken()
  }

  /// Supplies a chunk requested in `effects.snapshotChunkRequests`.
  package mutating func supplySnapshotChunk(
    _ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant
  ) {
    observe(now)
    _ = feeds?.supply(request, bytes: bytes, isLast: isLast, at: self.now)
    drainFeeds()
  }

  /// Drops the entries before `first`.
  package mutating func dropEntries(before first: LogIndex) {
    log.removeEntries(through: min(first.previous, last.index))
  }

  /// Forwards what arrived in this turn; call after the turn's last input.
  package mutating func endTurn(at now: Instant) {
    guard feeds != nil else { return }
    observe(now)
    if !feeds!.isEmpty, depth >= Self.deepestSource || !arriving.isEmpty || isContradicted { feeds!.rejectAll() }
    if feeds!.isCatchingUp || (!feeds!.isEmpty && feeds!.pushed < last.index) { feeds!.push(log, feedContext) }
    drainFeeds()
    if bytesSinceTrim >= Self.keptBytes / 4 { trimLog() }
  }

  mutating func handleFeedRequest(_ request: FeedRequest, from: NodeID) {
    guard feeds != nil else { return }
    let conditions = request.conditions
    let hasFeed = upstream.map { $0.accepted != nil && !$0.isSilent(at: now) } ?? false
    let isAbove = (depth, id) < (conditions.depth, from) && depth < Self.deepestSource
    // Keepalives from an observer that is cut off would keep its subscribers from a source that has newer entries.
    let isCutOff = now >= lastFed + settings.sourceTimeout * Upstream.longestTimeout
    let isKept = isCutOff ? feeds!.hasBacklog(for: from) : feeds!.hasSubscription(of: from)
    if !isLeaving, isKept || (isCaughtUp && hasFeed && isAbove && !conditions.needsSnapshot) {
      feeds!.receive(request, from: from, log, feedContext)
    } else {
      // Of observers that start together, the one with the lowest ID fetches the state for all.
      let isInLine = now < started + settings.sourceAvoidance * 2 || sources.hasBusySource(at: now)
      // On a long path a single large entry can look like silence, and a snapshot continues after a partition. The order of IDs
      // keeps two receivers of a dead source from waiting for each other.
      let mayResume = !arriving.isEmpty && id < from && now < lastFed + FeedSource.transferRetention
      let isFetching = upstream?.accepted != nil && (!isCutOff || mayResume)
      let isWorthWaiting = !isReady && !isLeaving && (isFetching || (id < from && isInLine))
      // Waiting for a slow transfer is no better than starting another.
      let isSlow = upstream.map { sources.isSaturated($0.node, at: now) } ?? false
      let load = SourceLoad(feeds: 0, depth: .max, isBusy: true, isSaturated: isSlow)
      feeds!.reject(request.stream, of: from, load: isWorthWaiting ? load : nil)
    }
    drainFeeds()
  }

  mutating func handleFeedCancel(_ cancel: FeedCancel, from: NodeID) {
    if feeds?.hasSubscription(of: from) == true { feeds!.receive(cancel, from: from, at: now) }
  }

  private var feedContext: FeedSource.Context {
    FeedSource.Context(
      term: term, leader: leader, depth: depth, end: last.index,
      mergesReads: silentLeader == nil || silentLeader != leader, host: host, now: now)
  }

  private mutating func drainFeeds() { feeds?.drain(into: &effects.messages, &effects.snapshotChunkRequests) }

  /// Trims the log to a short tail, plus the entries that subscribers need up to the retention limit.
  private mutating func trimLog() {
    bytesSinceTrim = 0
    // A snapshot that is being taken will need the entries from now on.
    let needed = feeds!.subscriptions.lazy.map { [log] in $0.firstNeeded ?? log.firstIndex }.min() ?? last.index
    let usual = log.start(ofLast: Self.keptBytes, through: last.index, notBefore: log.firstIndex)
    var first = max(min(usual, needed), log.firstIndex)
    let limit = max(retainedBytes, 2 * (host.snapshotSizes?.new ?? 0))
    if first < usual, log.cost(from: first, through: last.index) > limit { first = usual }
    log.removeEntries(through: first.previous)
  }
}

/// Receiving entries and snapshots from the source.
extension ObserverNode {
  /// Accepts entries from any sender and stream, since they are committed. Only messages from the current source count
  /// for its liveness and for gap detection.
  mutating func handleFeedEntries(_ message: FeedEntries, from: NodeID) {
    if trial?.feed.owns(message.stream, from: from) == true { judgeTrial(by: message) }
    // If a source that is an observer lags, it looks for a better one itself, for its whole subtree.
    if from == source, isUseful(message) || sources.candidate(from)?.kind == .observer {
      judgeSource(by: message)
      recordResponse()
    }
    observeTerm(message.term, leader: message.leader)
    guard arriving.isEmpty else { return }
    let isOwnStream = upstream?.feed.owns(message.stream, from: from) == true
    guard message.previous.index <= last.index else {
      if isOwnStream { upstream?.feed.recordGap() }
      return
    }
    if message.lastIndex > last.index { append(message) }
    guard isOwnStream, !isContradicted else { return }
    let isCatchingUp = message.progress.isCatchingUp
    // Position zero is sent before there is a log, and while a snapshot is being prepared.
    isCaughtUp = !isCatchingUp && message.lastIndex > .zero
    isReady = isReady || isCaughtUp
    upstream?.progress = message.progress
    upstream?.recordLeader(message.leader, at: now)
    if exchange(&depth, with: min(message.progress.depth, .max - 1) + 1) < depth {
      depthSettles = now + settings.requestInterval * Int64(Self.deepestSource)
    }
    // Request more before the source exhausts its window, in entries or in bytes.
    if last.index - askedFrom >= (isCatchingUp ? 1 : max(1, Int(settings.window) / 2))
      || unaskedBytes >= ObserverNode.bytesForRequest
    {
      request()
    }
  }

  private mutating func append(_ message: FeedEntries) {
    let skipped = last.index - message.previous.index
    let joint = skipped == 0 ? message.previous.term : message.entries[skipped - 1].term
    guard joint == last.term else {
      isContradicted = true
      return
    }
    let run = CommittedRun(previous: last, entries: message.entries[skipped...])
    effects.entries.append(run)
    lastProgress = now
    last = LogPosition(index: message.lastIndex, term: message.entries[message.entries.count - 1].term)
    resolveQuorumRead()
    let bytes = run.entries.cost
    unaskedBytes += bytes
    guard feeds != nil else { return }
    log.append(contentsOf: skipped == 0 ? message.entries : Array(run.entries))
    bytesSinceTrim += bytes
  }

  mutating func handleFeedSnapshot(_ message: FeedSnapshot, from: NodeID) {
    if trial?.feed.owns(message.stream, from: from) == true {
      if trial!.isImprovement { rejectTrial() } else { adoptTrial() }
    }
    guard upstream?.feed.owns(message.stream, from: from) == true else { return }
    recordResponse()
    guard message.snapshot.value.last.index > last.index else { return }
    isCaughtUp = false
    let outcome = arriving.add(message, limit: ObserverNode.longestEarly, to: &effects.snapshotChunks)
    // After a gap, the duplicate acknowledgement tells the source of it.
    if outcome == .new, !arriving.isComplete { request() }
  }

  /// Whether the node is waiting for its host to restore the snapshot. False if the stream has restarted meanwhile: the
  /// host must then keep its state, because the new stream continues from it.
  public func isAwaiting(_ snapshot: SnapshotDescription) -> Bool { arriving.snapshot?.value == snapshot }

  /// The last entry of the snapshot that is arriving; nil when none is.
  package var incomingSnapshot: LogIndex? {
    // Mutating, since every read asks and the node would be copied otherwise.
    mutating get { arriving.last }
  }

  /// Reports that the host has restored the snapshot.
  public mutating func snapshotInstalled(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    guard arriving.snapshot?.value == snapshot else { return }
    last = snapshot.last
    log.reset(after: last)
    resolveQuorumRead()
    counters.snapshots += 1
    restartStream()
    request()
  }

  /// Reports that the snapshot could not be restored. The observer requests it from another source, if any.
  public mutating func snapshotRefused(_ snapshot: SnapshotDescription, at now: Instant) {
    observe(now)
    guard arriving.snapshot?.value == snapshot else { return }
    abandonSource()
  }

  /// A member that is behind, cut off from the leader or removed without learning of it keeps replying that it has nothing new.
  /// Such replies must not keep the observer with it.
  private func isUseful(_ message: FeedEntries) -> Bool {
    // Position zero is sent while a snapshot is being prepared.
    !message.entries.isEmpty || message.previous.index == .zero || message.previous.index > last.index
      || message.progress.isCatchingUp || (isLevel(message) && !isCutOff(message))
  }

  /// A reply without entries repeats the observer's position, but with its term only if the sender's log has that entry.
  private func isLevel(_ message: FeedEntries) -> Bool { message.previous == last && last.index >= knownCommit }

  /// Whether the sender has missed an election, or knows no leader long after the source lost one that others still name.
  private func isCutOff(_ message: FeedEntries) -> Bool {
    if message.term < term, leader != nil { return true }
    guard message.leader == nil, let since = upstream?.leaderlessSince else { return false }
    return leaderNamed >= since + settings.sourceTimeout * Upstream.longestTimeout
  }

  /// Accepts or rejects the source on trial. A working source is not replaced by one that knows no leader, or that
  /// would have to send a snapshot. No source is replaced by one that lags as well.
  private mutating func judgeTrial(by message: FeedEntries) {
    let lacksLeader = message.leader == nil && leader != nil && message.term <= term
    if trial!.isImprovement, lacksLeader || message.lastIndex == .zero {
      rejectTrial()
    } else if isUseful(message) {
      // While the log grows, only entries show that a source is not behind, as it is after a restart.
      if trial!.isImprovement, message.entries.isEmpty, now < lastProgress + settings.requestInterval { return }
      adoptTrial()
    }
  }

  private mutating func rejectTrial() {
    sources.recordFailure(of: trial!.node, at: now)
    endTrial()
  }

  private mutating func observeTerm(_ newTerm: Term, leader newLeader: NodeID?) {
    if newLeader != nil { leaderNamed = now }
    guard newTerm > term || (newTerm == term && newLeader != nil) else { return }
    if newLeader != nil, newLeader != sources.leader {
      lastProgress = now
      // A leader that was lost is probably down. It reports no load, so it would otherwise be the first to be tried.
      if suspectsElection, let lost = sources.leader { sources.recordFailure(of: lost, at: now) }
    }
    (term, leader) = (newTerm, newLeader)
  }

  // MARK: Requests

  private var wantedEntries: FeedRequest.Want { .entries(after: last, window: max(1, settings.window)) }

  /// Requests the next entries, or the rest of the snapshot, from the source.
  mutating func request() {
    // Acknowledgements do not reset the timer, which also supervises the sources.
    if requestDeadline <= now { requestDeadline = now + settings.requestInterval }
    guard let upstream else { return }
    (askedFrom, unaskedBytes) = (last.index, 0)
    request(from: upstream, want: arriving.rest ?? wantedEntries)
  }

  mutating func requestFromTrial() {
    if let trial { request(from: trial, want: wantedEntries) }
  }

  /// Asks another member for its term and leader. The members take turns, since some may be down or cut off with the source.
  mutating func pollMember() {
    let others = sources.members.filter { $0 != source }
    guard !others.isEmpty else { return }
    let feed = FeedReceiver(from: others[Int(stream.rawValue % UInt64(others.count))], stream: nextStream())
    // A position beyond any log gets a reply without entries.
    let beyond = LogPosition(index: last.index + Int(UInt32.max), term: .zero)
    effects.messages.append(
      feed.request(.entries(after: beyond, window: 1), FeedConditions(fetching: .entries), from: id))
    effects.messages.append(feed.cancellation(from: id))
  }

  mutating func request(from source: Upstream, want: FeedRequest.Want) {
    // Conditions matter only until the source has accepted.
    let conditions =
      source.accepted == nil
      ? conditions(for: source) : FeedConditions(mostFeeds: .max, depth: depth, acceptsLeader: true)
    effects.messages.append(source.feed.request(want, conditions, from: id))
  }

  private func conditions(for source: Upstream) -> FeedConditions {
    switch source.purpose {
    case .replacement, .betterRank:
      // An observer that feeds no others cannot form a cycle.
      sources.conditions(for: source.node, depth: isReady ? depth : .max, at: now)
    case .sibling:
      // A sibling is no descendant. If it is full, it passes a subscriber on in turn.
      FeedConditions(mostFeeds: UInt16(FeedSource.widestFanOut), depth: min(depth, .max - 1) + 1, acceptsLeader: false)
    case .shortcut:
      // It must be above the current source. At the given depth, a source accepts only if its ID is lower.
      FeedConditions(
        mostFeeds: UInt16(shape.fanOut - 1), depth: max(depth, 2) - (source.node < id ? 2 : 1), acceptsLeader: false)
    }
  }

  /// Starts a new stream from the current position, which makes messages in flight stale.
  mutating func restartStream() {
    let stream = nextStream()
    upstream?.feed.restart(as: stream)
    arriving.reset()
    counters.streamsRestarted += 1
  }

  mutating func nextStream() -> FeedStream {
    stream = FeedStream(stream.rawValue + 1)
    return stream
  }
}

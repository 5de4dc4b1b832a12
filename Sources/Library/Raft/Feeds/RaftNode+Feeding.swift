/// A committed feed for observers, from any member that has one (elastic Raft, 4.3).
extension RaftNode {
  /// The last entry that observers may have.
  var feedEnd: LogIndex { plays(.feedsUncommitted) ? log.lastIndex : commitIndex }

  /// Whether observers need new entries, or may have to be redirected.
  @inline(__always)
  var hasUnfedEntries: Bool { !feeds.isEmpty && (feeds.pushed < feedEnd || !pendingConfigurations.isEmpty) }

  /// Whether it may yet send an observer that is catching up to another source.
  package var mayShedTransfer: Bool { feeds.mayShedTransfer }

  mutating func onFeedRequest(_ message: FeedRequest, from: NodeID) {
    guard admitsFeed(message.stream, of: from) else { return }
    feeds.receive(message, from: from, state.log, feedContext)
    drainFeeds()
  }

  mutating func onFeedCancel(_ message: FeedCancel, from: NodeID) {
    guard admitsFeed(message.stream, of: from) else { return }
    feeds.receive(message, from: from, at: now)
    drainFeeds()
  }

  /// Whether this node can be a source now. If not, it rejects the stream or stays silent.
  private mutating func admitsFeed(_ stream: FeedStream, of subscriber: NodeID) -> Bool {
    // Its log stops growing once the leader's window is full. Silence moves its observers, but only to a source that accepts them.
    if role != .leader, storageCondition == .stalled, !plays(.keepaliveIsProgress) { return false }
    guard isJoining || !state.sendsSnapshots || incomingSnapshot != nil || isBeingRemoved else { return true }
    feeds.reject(stream, of: subscriber)
    drainFeeds()
    return false
  }

  /// Sends observers what was committed since the last time, and continues their transfers.
  @inline(never)
  mutating func pushFeeds() {
    feeds.push(state.log, feedContext)
    if isBeingRemoved { feeds.rejectAll() }
    drainFeeds()
  }

  mutating func drainFeeds() {
    feeds.drain(into: &effects.messages, &effects.snapshotChunkRequests)
    transferDeadline = min(feeds.deadline, leadership.catchUps.deadline)
    isTransferringState = feeds.isCatchingUp || !leadership.catchUps.slots.isEmpty || leadership.router.hasFallbacks
  }

  private var feedContext: FeedSource.Context {
    FeedSource.Context(
      term: term, leader: leader, depth: role == .leader ? 0 : 1, end: feedEnd,
      otherTransfers: leadership.catchUps.transferCount(state), host: state.host,
      now: now)
  }

  /// Whether the log removes this node from the group, committed or not. The leader stops replicating to a member once it
  /// applies the removal, so the member may never learn of the commit: its observers have to move before that.
  private var isBeingRemoved: Bool { !configuration.keeps(id, after: pendingConfigurations.map { log[$0] }) }
}

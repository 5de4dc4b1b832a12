/// A committed feed for observers near the secretary (elastic Raft, 4.3).
extension SecretaryNode {
  mutating func handleFeedRequest(_ request: FeedRequest, from: NodeID) {
    if admitsFeed(request.stream, of: from) { feeds.receive(request, from: from, tail.log, feedContext) }
    drainFeeds()
  }

  mutating func handleFeedCancel(_ cancel: FeedCancel, from: NodeID) {
    if admitsFeed(cancel.stream, of: from) { feeds.receive(cancel, from: from, at: now) }
    drainFeeds()
  }

  /// Rejects a stream while there are no entries to feed.
  private mutating func admitsFeed(_ stream: FeedStream, of observer: NodeID) -> Bool {
    // A rejected observer will retry, so keep the feed current until then.
    feedWantedUntil = now + settings.feedExpiry * 2
    if !tail.hasStarted { feeds.reject(stream, of: observer) }
    return tail.hasStarted
  }

  /// Drops the committed entries before `first`.
  package mutating func dropEntries(before first: LogIndex) {
    tail.drop(through: min(first.previous, tail.lastCommitted))
  }

  /// Whether it needs the status of its interface: an observer is catching up, or it has taken over followers.
  package var isTransferringState: Bool { mutating get { feeds.isCatchingUp || budget.isWatching(at: now) } }

  package mutating func setEgressStatus(_ status: EgressStatus) { host.egress = status }

  mutating func pushFeeds() {
    if tail.hasStarted { feeds.push(tail.log, feedContext) } else { feeds.rejectAll() }
    drainFeeds()
  }

  private var feedContext: FeedSource.Context {
    FeedSource.Context(term: seenTerm, leader: leader, depth: 1, end: tail.lastCommitted, host: host, now: now)
  }

  private mutating func drainFeeds() {
    var none = ContiguousArray<SnapshotChunkRequest>()
    feeds.drain(into: &messages, &none)
  }
}

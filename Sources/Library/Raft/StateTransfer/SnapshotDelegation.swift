/// The state of a member's snapshot fetch from a delegate: a follower that sends it in place of the leader.
indirect enum SnapshotDelegation: Sendable {
  case none
  case fetching(Fetch)
  /// All chunks have arrived, and the host is installing them.
  case fetched
  /// The fetch from the delegate failed, so the leader's chunks are accepted.
  case failed

  struct Fetch: Sendable {
    var source: NodeID
    var stream: FeedStream
    /// The snapshot must cover this entry, because the leader may have no earlier ones.
    var needed: LogIndex
    var nextRequest: Instant
    /// The requests since the source was last heard from.
    var unanswered = 0
  }

  var fetch: Fetch? { if case .fetching(let fetch) = self { fetch } else { nil } }
}

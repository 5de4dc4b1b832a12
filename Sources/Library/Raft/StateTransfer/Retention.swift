/// Decides which entries a member keeps for replicas that lag.
struct Retention: Sendable {
  /// Long enough for an election, and for the new leader to learn what the members need.
  private static var hintLifetime: TimeSpan { .seconds(10) }

  /// What members that are catching up need, as a leader last said. A follower keeps it in case it becomes their delegate or
  /// leader. Otherwise their snapshots would be useless after a leader change, and frequent changes would let none finish.
  private var hint = (first: LogIndex.zero, expires: Instant(nanoseconds: .min))

  mutating func recordHint(_ first: LogIndex, at now: Instant) { hint = (first, now + Self.hintLifetime) }

  /// See ``RaftNode/firstIndexNeeded(behind:maximumBytes:snapshotBytes:)``. Only a leader has `catchUps`.
  func firstIndexNeeded(
    behind last: LogIndex, maximumBytes: Int, snapshotBytes: Int, _ state: ReplicationState,
    _ catchUps: CatchUpScheduler?,
    _ feeds: FeedSource
  ) -> LogIndex {
    var needed = last.next
    func need(_ first: LogIndex?, isSilent: Bool, isCatchingUp: Bool) {
      guard let first, first >= state.log.firstIndex, first < needed else { return }
      var limit = isCatchingUp ? max(maximumBytes, 2 * snapshotBytes) : maximumBytes
      if isSilent { limit = min(maximumBytes, snapshotBytes) }
      // A node needs all of its missing entries, so retain all or none.
      if state.log.cost(from: first, through: last) <= limit { needed = first }
    }
    for slot in state.peers {
      need(
        catchUps?.firstNeeded(by: slot, state), isSilent: state.isSilent(slot),
        isCatchingUp: catchUps?.isCatchingUp(slot) == true)
    }
    // A delegate that lacks the first entries can still send the rest.
    if state.now < hint.expires { need(max(hint.first, state.log.firstIndex), isSilent: false, isCatchingUp: true) }
    for feed in feeds.subscriptions {
      need(feed.firstNeeded, isSilent: feed.expires <= state.now, isCatchingUp: feed.isPaced)
    }
    return needed
  }
}

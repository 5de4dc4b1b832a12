/// When a node that does not lead may campaign, and for how long it ignores others that do.
@usableFromInline
struct ElectionTimer: Sendable {
  @usableFromInline private(set) var deadline = Instant.zero
  /// Until when candidates are ignored because a leader was heard (thesis, 4.2.3).
  private(set) var stickyUntil: Instant
  /// The highest round seen from the leader of this term.
  private(set) var seenRound = Round.zero
  private var timeout = TimeSpan.zero
  private var skipped = 0
  private var random: RandomSource

  init(random: RandomSource, stickyUntil: Instant) { (self.random, self.stickyUntil) = (random, stickyUntil) }

  /// Draws a new timeout, and starts over.
  mutating func restart(_ state: ReplicationState) {
    timeout = random.next(in: state.settings.electionTimeout)
    deadline = state.now + timeout
  }

  mutating func postpone(by span: TimeSpan) { deadline = deadline + span }

  mutating func beginTerm() { seenRound = .zero }

  @inline(__always)
  mutating func recordRound(_ round: Round, stickiness: TimeSpan, at now: Instant) {
    (seenRound, deadline, stickyUntil, skipped) = (max(seenRound, round), now + timeout, now + stickiness, 0)
  }

  mutating func stick(until end: Instant) { stickyUntil = max(stickyUntil, end) }

  mutating func expireWithStickiness() { deadline = stickyUntil }

  /// Returns whether the node may leave another timeout to others. They may be no healthier, or lack committed entries.
  mutating func skipsTimeout() -> Bool {
    defer { skipped = min(skipped + 1, 2) }
    return skipped < 2
  }

  mutating func resetSkips() { skipped = 0 }
}

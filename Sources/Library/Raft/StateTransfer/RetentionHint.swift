/// The entries that a follower keeps for members that are catching up, in case it becomes their delegate or leader.
///
/// Without them, a member's snapshot would be useless after a leader change, and frequent changes would stop it from ever finishing.
struct RetentionHint: Sendable {
  /// Long enough for an election, and for the new leader to learn what the members need.
  private static var lifetime: TimeSpan { .seconds(10) }

  let first: LogIndex
  let expires: Instant

  init(first: LogIndex, at now: Instant) {
    self.first = first
    expires = now + Self.lifetime
  }
}

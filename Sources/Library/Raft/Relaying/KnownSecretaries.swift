/// The secretaries that have probed a member, which it uses from its first append if it is elected (rule L6).
///
/// They are only hints: one that has gone since costs a relay timeout.
struct KnownSecretaries: Sendable {
  private var entries: ContiguousArray<(node: NodeID, enlistment: Enlistment, expires: Instant)> = []

  func all(at now: Instant) -> [(node: NodeID, enlistment: Enlistment)] {
    entries.filter { $0.expires > now }.map { ($0.node, $0.enlistment) }
  }

  mutating func record(_ enlistment: Enlistment, of node: NodeID, _ settings: Settings, at now: Instant) {
    entries.removeAll { $0.node == node || $0.expires <= now }
    guard !enlistment.isRetiring, entries.count < settings.maximumSecretaries else { return }
    // A secretary probes every member once in eight heartbeat intervals, but not during an election.
    entries.append((node, enlistment, now + settings.heartbeatInterval * 8 + settings.electionTimeout.upperBound * 2))
  }
}

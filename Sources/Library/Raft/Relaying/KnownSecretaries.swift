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
    entries.append((node, enlistment, now + settings.timeouts.knownSecretary))
  }
}

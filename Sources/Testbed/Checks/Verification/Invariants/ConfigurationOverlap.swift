import Raft

/// Any election quorum of a configuration intersects any quorum of the next one, and the other way round.
///
/// Raft thesis, sections 4.1 and 4.3: a change adds or removes one voter, or goes through a joint configuration. A
/// violation allows two leaders that are unaware of each other, but only under rare schedules; this check detects it
/// immediately.
package enum ConfigurationOverlap {
  /// Checks two configurations that a node applied consecutively.
  package static func check(
    _ node: NodeID, from old: Configuration, to new: Configuration
  ) -> InvariantViolation? {
    // A joining node has no configuration at first.
    guard !old.voters.isEmpty, !overlap(old, new) else { return nil }
    return InvariantViolation(
      .configurationOverlap, nodes: [node],
      "\(node) went from voters \(words(old)) to \(words(new)), whose quorums need not meet")
  }

  private static func overlap(_ old: Configuration, _ new: Configuration) -> Bool {
    let (before, after) = (old.halves, new.halves)
    switch (old.isJoint, new.isJoint) {
    case (false, true): return after[1] == before[0]
    case (true, false): return after.first == before[0]
    case (true, true): return before == after
    case (false, false):
      guard let first = before.first, let second = after.first else { return false }
      let least = min(first.election + min(second.commit, second.election), first.commit + second.election)
      return Set(old.voters).symmetricDifference(new.voters).count <= 1 && least > Set(old.voters + new.voters).count
    }
  }

  private static func words(_ configuration: Configuration) -> String {
    configuration.isJoint ? "\(configuration.voters) and \(configuration.outgoing)" : "\(configuration.voters)"
  }
}

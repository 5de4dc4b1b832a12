import Raft

/// Any majority of a configuration intersects any majority of the next one.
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
      "\(node) went from voters \(words(old)) to \(words(new)), whose majorities need not meet")
  }

  private static func overlap(_ old: Configuration, _ new: Configuration) -> Bool {
    switch (old.isJoint, new.isJoint) {
    case (false, true): new.outgoing == old.voters
    case (true, false): new.voters == old.voters
    case (false, false): Set(old.voters).symmetricDifference(new.voters).count <= 1
    case (true, true): old.voters == new.voters && old.outgoing == new.outgoing
    }
  }

  private static func words(_ configuration: Configuration) -> String {
    configuration.isJoint ? "\(configuration.voters) and \(configuration.outgoing)" : "\(configuration.voters)"
  }
}

/// The fault tolerance of a group: how many more voters may fail, whichever they are, before it can no longer commit writes in
/// time or elect a leader.
package struct FaultTolerance: Hashable, Sendable {
  /// What the group can expect of a voter, from best to worst.
  package enum Standing: Sendable, Comparable {
    /// Its process runs, the leader hears from it, and it makes the leader's entries durable within the ``allowance(_:)``.
    case effective
    /// The same, but its disk is nearly full. It helps to commit, but would accept no writes as the leader.
    case followerOnly
    /// It stores entries, but too late.
    case slow
    /// It is down, unreachable or stalled. A reply alone proves nothing: a voter whose disk has stalled still replies.
    case absent
  }

  /// In a joint configuration, those of both halves.
  package let voters: [NodeID]
  package let ineffective: [NodeID]
  /// Nil if the group cannot commit writes as it is.
  package let failures: Int?
  /// The figure if all voters were effective.
  package let greatest: Int

  /// - Parameter leader: The last known leader. For as long as it works, the group needs no election quorum.
  package init(_ configuration: Configuration, leader: NodeID? = nil, standing: (NodeID) -> Standing) {
    voters = configuration.members.filter(configuration.isVoter)
    ineffective = voters.filter { standing($0) != .effective }
    let full = voters.filter(configuration.isFullVoter)
    greatest = min(
      configuration.commitQuorum.tolerance(of: voters.count, healthy: voters.count), max(0, full.count - 1))
    let canLead = full.contains { standing($0) == .effective || standing($0) == .slow }
    let needed: Quorum.Kind = leader.map(standing) ?? .absent == .absent ? .both : .commit
    guard canLead, configuration.hasQuorum(needed, where: { standing($0) != .absent }) else {
      failures = nil
      return
    }
    let halves = [
      (configuration.voters, configuration.commitQuorum), (configuration.outgoing, configuration.outgoingCommitQuorum),
    ]
    let margins = halves.filter { !$0.0.isEmpty }.map { half, quorum in
      quorum.tolerance(of: half.count, healthy: half.count { standing($0) <= .followerOnly })
    }
    // One that can lead must remain.
    failures = margins.reduce(max(0, full.count { standing($0) == .effective } - 1), min)
  }

  /// How far a voter may lag. It would delay writes for longer than a failover, if the quorum came to depend on it.
  package static func allowance(_ settings: Settings) -> TimeSpan {
    max(.seconds(1), settings.electionTimeout.upperBound) + settings.thriftInterval
  }
}

import Raft

/// A group's loss or gain of an effective leader.
package enum LeadershipChange: Hashable, Sendable {
  /// The leader stopped working.
  case lost(NodeID, cause: LeaderLoss, at: Instant)
  /// The leader that was lost works again.
  case resumed(NodeID, at: Instant)
  /// A node won an election.
  case elected(NodeID, term: Term, at: Instant)
}

/// Why a leader stopped working.
package enum LeaderLoss: Hashable, Sendable {
  case crash, stop, revocation, pause, partition, stepDown, transfer, removal

  /// Whether a process has ended, and its memory is gone.
  package var endsProcess: Bool { self == .crash || self == .stop || self == .revocation }
}

/// Why a proposal was rejected. A rejected proposal is never appended to the log.
public enum ProposalRefusal: Error, Sendable, Hashable {
  /// The node is not the leader; the hint names the leader, if known.
  case notLeader(hint: NodeID?)
  /// The leader is transferring leadership.
  case transferring(to: NodeID)
  /// The limit on uncommitted bytes is reached.
  case logFull
  /// The leader was removed from the configuration.
  case removed
}

/// Why a configuration change was rejected.
public enum ConfigurationRefusal: Error, Sendable, Hashable {
  /// The proposal itself was rejected.
  case proposal(ProposalRefusal)
  /// An earlier change is not applied yet, or may exist in the log that the leader inherited.
  case changePending(at: LogIndex)
  /// Only leaving is possible in a joint configuration.
  case mustLeaveJointFirst
  /// There is no joint configuration to leave.
  case notJoint
  /// The change would leave no voter.
  case noVotersLeft
  /// The step's node ID is too large, appears twice, or is not a member's.
  case invalidStep(ConfigurationChange.Step)
  /// The learner lags the leader by this many entries and cannot be promoted yet.
  case learnerBehind(NodeID, lag: Int)
}

/// Why leadership was not transferred.
public enum TransferRefusal: Error, Sendable, Hashable {
  /// The node is not the leader; the hint names the leader, if known.
  case notLeader(hint: NodeID?)
  /// The target is the leader itself.
  case alreadyLeader
  /// The target is not a voter.
  case notVoter(NodeID)
  /// A transfer to the same target is in progress.
  case alreadyTransferring(to: NodeID)
}

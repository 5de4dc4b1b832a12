/// Why a proposal was rejected. A rejected proposal is never appended to the log.
public enum ProposalRefusal: Error, Sendable, Hashable {
  /// The node is not the leader; the hint names the leader, if known.
  case notLeader(hint: NodeID?)
  /// The leader is transferring leadership.
  case transferring(to: NodeID)
  /// The limit on uncommitted bytes is reached, or that of a witness's log.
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
  /// The change would leave no voter, or a commit quorum of witnesses only.
  case noVotersLeft
  /// The step's node ID is too large, appears twice, or is not a member's.
  case invalidStep(ConfigurationChange.Step)
  /// The learner lags the leader by this many entries and cannot be promoted yet.
  case learnerBehind(NodeID, lag: Int)
  /// The leader would lose its vote, and no other voter has shown that it could lead without that vote.
  case noSuccessor
}

/// Why leadership was not transferred.
public enum TransferRefusal: Error, Sendable, Hashable {
  /// The node is not the leader; the hint names the leader, if known.
  case notLeader(hint: NodeID?)
  /// The target is the leader itself.
  case alreadyLeader
  /// The target is not a voter, or is a witness.
  case notVoter(NodeID)
  /// A transfer to the same target is in progress.
  case alreadyTransferring(to: NodeID)
  /// The leader hears from too few voters to elect another.
  case tooFewElectors
}

/// Why a node cannot start from its persistent state.
public enum RecoveryRefusal: Error, Sendable, Hashable {
  /// The identifier is beyond ``NodeID/largest``.
  case identifierTooLarge(NodeID)
  /// Entries that were committed are missing.
  case commitBeyondLog(commit: LogIndex, last: LogIndex)
  /// The log holds an entry with a term above the persisted term.
  case entryBeyondTerm(last: LogPosition, term: Term)
}

/// Why a node stopped permanently: continuing could destroy committed data.
public enum NodeFault: Error, Sendable, Hashable {
  /// The leader says that this node acknowledged entries which it does not have.
  case acknowledgedEntriesLost(commit: LogIndex, last: LogIndex)
  /// A leader's log contradicts an entry that this node knows to be committed.
  case committedEntryContradicted(at: LogIndex, held: Term, received: Term)
  /// Two leaders in one term.
  case twoLeaders(term: Term, NodeID, NodeID)
  /// The host could not make a write durable; `after` is the last one that is.
  case durableWriteFailed(after: WriteSequence)
  /// The state machine can no longer apply committed entries or serve reads.
  case stateMachineFailed
}

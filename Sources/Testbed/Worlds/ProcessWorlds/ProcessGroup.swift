import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftWorkload

/// A Raft group of real processes. Groups share no nodes.
struct ProcessGroup {
  /// The initial members.
  let first: [NodeID]
  /// The newest configuration that a majority of its voters has applied.
  var configuration: Configuration
  var confirmations: ConfigurationConfirmations
  /// The newest leader that any node reported.
  var leader: NodeID?
  var leaderTerm = Term.zero
  /// Whether it was removed, and all its nodes with it.
  var isRemoved = false

  /// Creates a group that has not started yet.
  init(_ configuration: Configuration) {
    first = configuration.members
    self.configuration = configuration
    confirmations = ConfigurationConfirmations(configuration)
  }

  /// Updates the known leader from a node's reported role.
  mutating func recordRole(_ role: Role, of node: NodeID, in term: Term) {
    if role == .leader {
      if term > leaderTerm { (leader, leaderTerm) = (node, term) }
    } else if node == leader, term >= leaderTerm {
      leader = nil
    }
  }
}

/// A migration of keys between groups, because a group was added or is being removed.
struct ProcessKeyMove {
  enum Change {
    case added(GroupID)
    case removed(GroupID)
  }

  var mover: KeyMover
  var change: Change
}

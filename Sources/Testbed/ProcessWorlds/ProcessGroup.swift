import Raft
import RaftExperimentEngine
import RaftKeyValue
import RaftWire
import RaftWorkload

/// A group of real processes. Each is complete: a node belongs to one group alone.
struct ProcessGroup {
  /// The members that it began with.
  let first: [NodeID]
  /// The newest configuration that a majority of its voters has applied.
  var configuration: Configuration
  var confirmations: ConfigurationConfirmations
  /// The last status of each member, and when it arrived; asked for only while the membership changes.
  var statuses: [NodeID: (status: NodeStatus, at: Instant)] = [:]
  /// The newest leader that any node reported.
  var leader: NodeID?
  var leaderTerm = Term.zero
  /// Whether it was removed, and all its nodes with it.
  var isRemoved = false

  /// A group that is about to begin.
  init(_ configuration: Configuration) {
    first = configuration.members
    self.configuration = configuration
    confirmations = ConfigurationConfirmations(configuration)
  }

  /// Takes note of a node's part in it.
  mutating func recordRole(_ role: Role, of node: NodeID, in term: Term) {
    if role == .leader {
      if term > leaderTerm { (leader, leaderTerm) = (node, term) }
    } else if node == leader, term >= leaderTerm {
      leader = nil
    }
  }
}

/// Keys on their way between groups, because one was added or is to be removed.
struct ProcessKeyMove {
  enum Change {
    case added(GroupID)
    case removed(GroupID)
  }

  var mover: KeyMover
  var change: Change
}

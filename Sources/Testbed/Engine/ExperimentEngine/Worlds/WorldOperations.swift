import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// A node that a world is to start.
package struct NodeRequest {
  /// A new member starts as a learner.
  package var role: NodeRole
  /// The instance that it runs on.
  package var instance: InstanceID
  package var site: SiteID
  package var type: InstanceTypeName
  package var group = GroupID.first
  /// Nil for the next member name of the site.
  package var name: String?
}

/// A command from the engine to a group's leader.
package enum LeaderCommand {
  case propose(ConfigurationChange, in: GroupID)
  /// `effect` identifies the request if it is rejected. A leader that `isRetiring` is to lose its vote next.
  case transferLeadership(to: NodeID, isRetiring: Bool = false, effect: ActionLog.Effect)
}

/// An operation on the network, other than starting a partition or a link fault.
package enum NetworkOperation {
  case heal(PartitionID)
  case healAll
  case endLinkFault(LinkFaultID)
}

/// What a world reports to the engine.
package enum WorldEvent {
  /// A process that was launched accepts connections. Simulated nodes run from the moment of their launch.
  case started(NodeID)
  /// A process has caught up for the first time since it started, and serves. A restarted one may report it again.
  case ready(NodeID, at: Instant, bytesReceived: Int)
  case elected(NodeID, in: GroupID, at: Instant)
  /// A majority of its voters has applied a configuration.
  case configurationConfirmed(Configuration, in: GroupID, removed: [NodeID], at: Instant)
  /// The reply to ``WorldBackend/requestView(of:)``; nil when no leader replied.
  case groupViewed(GroupID, GroupView?)
  case transferRejected(ActionLog.Effect, reason: String)
  /// The leader rejected a step that changes this member. It is proposed again.
  case changeRejected(NodeID, reason: String)
  /// A new group has its share of the keys.
  case groupAdded(GroupID, at: Instant)
  case groupRemoved(GroupID, at: Instant)
  /// What a node has found out about its real machine: a notice, or the revocation after it.
  case machine(MachineEvent, of: NodeID)
}

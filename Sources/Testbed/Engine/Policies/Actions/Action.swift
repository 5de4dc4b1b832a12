import Raft
import RaftBase

/// One step that a policy may ask for.
package enum Action: Hashable, Sendable {
  /// Request an instance and start a secretary or an observer of a group on it.
  case hire(FleetRole, group: GroupID, at: Placement)
  /// Retire a secretary or an observer and terminate its instance.
  case dismiss(NodeID)
  /// Request an instance and make its node a voter of a group once it has caught up.
  case addVoter(group: GroupID, at: Placement)
  /// The same for a witness, which votes but holds no state.
  case addWitness(group: GroupID, at: Placement)
  /// Remove a voter from its group and terminate its instance.
  case removeVoter(NodeID)
  /// Request an instance and make its node a learner of a group.
  case addLearner(group: GroupID, at: Placement)
  /// Remove a learner from its group and terminate its instance.
  case removeLearner(NodeID)
  /// Make a learner a voter once it has caught up.
  case promote(NodeID)
  /// Make a voter a learner.
  case demote(NodeID)
  /// Request an instance and, once its node has caught up, swap it for a voter, which may be alive or lost.
  case replaceVoter(NodeID, at: Placement)
  /// Transfer a group's leadership to one of its voters.
  case transferLeadership(group: GroupID, to: NodeID)
  /// Add a group, with voters on on-demand instances of this type at ``Limits/newGroupSites``, and move its share of
  /// the keys to it.
  case addGroup(InstanceTypeName)
  /// Move a group's keys to the others and remove it.
  case removeGroup(GroupID)
  /// Let the replicas at these sites hold read leases, and no others.
  case setLeaseSites(Set<SiteID>)
  /// Start the stopped instance of a member again.
  case start(NodeID)
  /// Set a member's priority as leader. Its successors inherit it.
  case setPriority(NodeID, UInt8)

  /// The kinds of action.
  package enum Kind: String, Hashable, Sendable, CaseIterable {
    /// ``Action/hire(_:group:at:)``
    case hire
    /// ``Action/dismiss(_:)``
    case dismiss
    /// ``Action/addVoter(group:at:)``
    case addVoter = "add-voter"
    /// ``Action/removeVoter(_:)``
    case removeVoter = "remove-voter"
    /// ``Action/transferLeadership(group:to:)``
    case transferLeadership = "transfer-leadership"
    /// ``Action/addGroup(_:)``
    case addGroup = "add-group"
    /// ``Action/removeGroup(_:)``
    case removeGroup = "remove-group"
    /// ``Action/addLearner(group:at:)``
    case addLearner = "add-learner"
    /// ``Action/removeLearner(_:)``
    case removeLearner = "remove-learner"
    /// ``Action/promote(_:)``
    case promote
    /// ``Action/demote(_:)``
    case demote
    /// ``Action/replaceVoter(_:at:)``
    case replaceVoter = "replace-voter"
    /// ``Action/setLeaseSites(_:)``
    case setLeaseSites = "set-lease-sites"
    /// ``Action/start(_:)``
    case start
    /// ``Action/setPriority(_:_:)``
    case setPriority = "set-priority"
    /// ``Action/addWitness(group:at:)``
    case addWitness = "add-witness"
  }

  package var kind: Kind {
    switch self {
    case .hire: .hire
    case .dismiss: .dismiss
    case .addVoter: .addVoter
    case .addWitness: .addWitness
    case .removeVoter: .removeVoter
    case .addLearner: .addLearner
    case .removeLearner: .removeLearner
    case .promote: .promote
    case .demote: .demote
    case .replaceVoter: .replaceVoter
    case .transferLeadership: .transferLeadership
    case .addGroup: .addGroup
    case .removeGroup: .removeGroup
    case .setLeaseSites: .setLeaseSites
    case .start: .start
    case .setPriority: .setPriority
    }
  }
}

/// An action and the policy's reason for it.
package struct ProposedAction: Hashable, Sendable {
  /// The maximum length of a reason from an external policy, in UTF-8 bytes.
  package static let longestReason = 200

  package var action: Action
  /// The text for the `reason` column of `actions.csv`.
  package var reason: String

  package init(_ action: Action, because reason: String) {
    self.action = action
    self.reason = reason
  }
}

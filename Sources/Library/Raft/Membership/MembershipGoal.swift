/// The target state of a ``MembershipProcedure``.
package enum MembershipGoal: Hashable, Sendable {
  /// The node is a member. A new one joins as a learner.
  case addLearner(NodeID)
  /// The node votes. A new one joins as a learner, and is promoted when it has caught up.
  case addVoter(NodeID)
  /// The learner votes.
  case promote(NodeID)
  /// The voter is a learner.
  case demote(NodeID)
  /// The node is not a member, and its machine may be shut down.
  case remove(NodeID)
  /// A new voter, or a learner, takes the place of a voter, which may be alive or dead.
  case replace(NodeID, with: NodeID)
  /// This many voters commit an entry.
  case commitQuorum(CommitQuorum)

  /// The node that is added if it is not a member.
  package var joining: NodeID? {
    switch self {
    case .addLearner(let node), .addVoter(let node), .replace(_, let node): node
    case .promote, .demote, .remove, .commitQuorum: nil
    }
  }

  /// The node that gains a vote.
  package var promoted: NodeID? {
    switch self {
    case .addVoter(let node), .promote(let node), .replace(_, let node): node
    case .addLearner, .demote, .remove, .commitQuorum: nil
    }
  }

  /// The node that leaves the group.
  package var removed: NodeID? {
    switch self {
    case .remove(let node), .replace(let node, _): node
    case .addLearner, .addVoter, .promote, .demote, .commitQuorum: nil
    }
  }

  /// The node that loses its vote, if it has one.
  package var retiring: NodeID? {
    if case .demote(let node) = self { node } else { removed }
  }

  /// Whether a configuration meets the goal.
  package func isReached(in configuration: Configuration) -> Bool {
    !configuration.isJoint && joining.map(configuration.members.contains) != false
      && remainingChange(in: configuration) == nil
  }

  /// The final number of voters that a caller expects when it requests the goal in this configuration.
  package func intendedVoterCount(from configuration: Configuration) -> Int {
    let voters = configuration.voters
    // A leader's replacement that was interrupted after the promotion may be finished, if that costs no fault tolerance.
    func tolerance(_ count: Int) -> Int { configuration.commitQuorum.tolerance(of: count, healthy: count) }
    if case .replace(let old, let new) = self, voters.contains(old), voters.contains(new),
      tolerance(voters.count - 1) == tolerance(voters.count)
    {
      return voters.count - 1
    }
    return switch self {
    case .addLearner, .replace, .commitQuorum: voters.count
    case .addVoter(let node), .promote(let node): voters.count { $0 != node } + 1
    case .demote(let node), .remove(let node): voters.count { $0 != node }
    }
  }

  /// The change that remains once a new node has joined as a learner; nil when the goal is reached.
  func remainingChange(in configuration: Configuration) -> ConfigurationChange? {
    var steps: [ConfigurationChange.Step] = []
    if let promoted, !configuration.isVoter(promoted) { steps.append(.addVoter(promoted)) }
    if let removed, configuration.members.contains(removed) { steps.append(.remove(removed)) }
    if case .demote(let node) = self, configuration.isVoter(node) { steps.append(.addLearner(node)) }
    var change = ConfigurationChange(steps)
    if case .commitQuorum(let quorum) = self, quorum != configuration.commitQuorum { change.commitQuorum = quorum }
    return change.leavesJoint ? nil : change
  }
}

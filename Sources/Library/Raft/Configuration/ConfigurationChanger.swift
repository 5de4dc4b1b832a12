/// Membership changes and joint consensus: applies a change to a configuration, or rejects it (Raft thesis, 4.3).
///
/// Every member computes the same result when it applies the entry, so an invalid change is rejected before the entry
/// is appended. Entering a joint configuration whose halves share no voter is legal: both quorums must agree.
extension Configuration {
  /// The configuration after `change` is applied.
  public func applying(_ change: ConfigurationChange) throws(ConfigurationRefusal) -> Configuration {
    let next = try applyingSteps(of: change)
    if next.voters.isEmpty || next.safetyProblem != nil { throw .noVotersLeft }
    return next
  }

  /// The same, whether the resulting voters are safe or not.
  func applyingSteps(of change: ConfigurationChange) throws(ConfigurationRefusal) -> Configuration {
    if change.leavesJoint { return try leavingJoint() }
    if isJoint { throw .mustLeaveJointFirst }
    var result = self
    (result.outgoing, result.outgoingCommitQuorum) = (voters, commitQuorum)
    result.commitQuorum = change.commitQuorum ?? commitQuorum
    for (place, step) in change.steps.enumerated() {
      guard !change.steps[..<place].contains(where: { $0.node == step.node }) else { throw .invalidStep(step) }
      try result.applyStep(step)
    }
    for node in change.witnesses where members.contains(node) || !result.members.contains(node) {
      throw .invalidStep(.addLearner(node))
    }
    result.witnesses = result.members.filter { isWitness($0) || change.witnesses.contains($0) }
    // Only majorities are sure to meet across a change of one voter.
    let mostChanges = commitQuorum == .majority ? 1 : 0
    let isDirect =
      change.transition == .automatic && result.commitQuorum == commitQuorum
      && Set(voters).symmetricDifference(result.voters).count <= mostChanges
    result.leavesAutomatically = change.transition != .jointUntilTold
    return isDirect ? result.incomingHalf : result
  }

  /// The configuration that follows a joint one.
  var incomingHalf: Configuration {
    Configuration(voters: voters, learners: learners + learnersNext, witnesses: witnesses, commitQuorum: commitQuorum)
  }

  private func leavingJoint() throws(ConfigurationRefusal) -> Configuration {
    guard isJoint else { throw .notJoint }
    return incomingHalf
  }

  private mutating func applyStep(_ step: ConfigurationChange.Step) throws(ConfigurationRefusal) {
    let node = step.node
    guard node <= NodeID.largest else { throw .invalidStep(step) }
    switch step {
    case .addVoter:
      guard !voters.contains(node) else { throw .invalidStep(step) }
      learners.removeAll { $0 == node }
      voters = (voters + [node]).sorted()
    case .addLearner:
      guard !learners.contains(node) else { throw .invalidStep(step) }
      if voters.contains(node) {
        // It votes in the outgoing half until the joint configuration is left.
        voters.removeAll { $0 == node }
        learnersNext = (learnersNext + [node]).sorted()
      } else {
        learners = (learners + [node]).sorted()
      }
    case .remove:
      guard voters.contains(node) || learners.contains(node) else { throw .invalidStep(step) }
      voters.removeAll { $0 == node }
      learners.removeAll { $0 == node }
    }
  }

  /// Whether the voters that satisfy the predicate can both elect and commit in each half.
  public func isQuorum(where holds: (NodeID) -> Bool) -> Bool { hasQuorum(.both, where: holds) }

  package func hasQuorum(_ kind: Quorum.Kind, where holds: (NodeID) -> Bool) -> Bool {
    !voters.isEmpty && Quorum(self).isMet(kind) { holds(NodeID(slot: $0)) }
  }

  /// Whether the node votes in either half.
  public func isVoter(_ node: NodeID) -> Bool { voters.contains(node) || outgoing.contains(node) }

  /// Whether the node receives the log without voting.
  public func isLearner(_ node: NodeID) -> Bool { !isVoter(node) && learners.contains(node) }

  /// Whether a node will be a member once the changes in these entries are applied, and any joint configuration is left.
  func keeps(_ node: NodeID, after entries: [Entry]) -> Bool {
    var isMember = voters.contains(node) || learners.contains(node) || learnersNext.contains(node)
    for case .configuration(let change) in entries.lazy.map(\.payload) {
      for step in change.steps where step.node == node { isMember = step != .remove(node) }
    }
    return isMember
  }

  /// All voters and learners, sorted.
  public var members: [NodeID] { Array(Set(voters + outgoing + learners + learnersNext)).sorted() }
}

extension ConfigurationChange.Step {
  /// The node that the step concerns.
  public var node: NodeID {
    switch self {
    case .addVoter(let node), .addLearner(let node), .remove(let node): node
    }
  }
}

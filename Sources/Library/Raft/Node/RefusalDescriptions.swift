extension ProposalRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .notLeader(let hint): leadsElsewhere(hint)
    case .transferring(let target):
      "leadership is being transferred to node \(target.rawValue): retry on that node"
    case .logFull: "too many bytes are uncommitted, or kept by a witness: retry when the voters have caught up"
    case .removed: "the leader has been removed from the group: retry when a new leader is elected"
    }
  }
}

extension ConfigurationRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .proposal(let refusal): refusal.description
    case .changePending(let index):
      "an earlier change, at index \(index) or before, is still pending: retry when it is applied"
    case .mustLeaveJointFirst: "the group is in a joint configuration: retry when it has left it"
    case .notJoint: "the group is not in a joint configuration"
    case .noVotersLeft: "no voter would be left, or witnesses alone could commit: add another voter first"
    case .invalidStep(let step): wrong(step)
    case .learnerBehind(let node, let lag):
      "node \(node.rawValue) lags by \(lag) entries: retry when it has caught up"
    case .noSuccessor: "no other voter could be elected in the leader's place: first connect the voters to each other"
    }
  }

  private func wrong(_ step: ConfigurationChange.Step) -> String {
    let node = step.node
    guard node <= NodeID.largest else {
      return "node \(node.rawValue) exceeds the largest node ID, \(NodeID.largest.rawValue): choose a lower one"
    }
    return switch step {
    case .addVoter: "node \(node.rawValue) is already a voter, or is named twice: leave it out"
    case .addLearner: "node \(node.rawValue) is already a learner, or is named twice: leave it out"
    case .remove: "node \(node.rawValue) is not a member, or is named twice: leave it out"
    }
  }
}

extension TransferRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .notLeader(let hint): leadsElsewhere(hint)
    case .alreadyLeader: "the node leads already: there is nothing to hand over"
    case .notVoter(let node):
      "node \(node.rawValue) is no voter, or is a witness: name a full voter"
    case .alreadyTransferring(let target):
      "leadership is being handed to node \(target.rawValue) already: wait until that is done"
    case .tooFewElectors:
      "too few voters respond to elect another leader, so this one stays: first restart or replace the others"
    }
  }
}

private func leadsElsewhere(_ leader: NodeID?) -> String {
  guard let leader else { return "the node does not lead, and knows of no leader: ask again once there is one" }
  return "the node does not lead: ask node \(leader.rawValue), which does"
}

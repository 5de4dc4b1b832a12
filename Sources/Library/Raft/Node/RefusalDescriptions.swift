extension ProposalRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .notLeader(let hint): leadsElsewhere(hint)
    case .transferring(let target):
      "leadership is being handed to node \(target.rawValue): ask again once that node leads"
    case .logFull: "too much waits to be committed: ask again once a majority of the voters has caught up"
    case .removed: "the leader has been removed from the group: ask again once another node leads"
    }
  }
}

extension ConfigurationRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .proposal(let refusal): refusal.description
    case .changePending(let index):
      "an earlier change, at index \(index) or before, is not in force yet: ask again once it is"
    case .mustLeaveJointFirst: "an earlier change is only half in force: ask again once the group has left it behind"
    case .notJoint: "no change is half in force: there is nothing to leave behind"
    case .noVotersLeft: "no voter would be left: add another voter first"
    case .invalidStep(let step): wrong(step)
    case .learnerBehind(let node, let lag):
      "node \(node.rawValue) lacks \(lag) entries: ask again once it has caught up"
    }
  }

  private func wrong(_ step: ConfigurationChange.Step) -> String {
    let node = step.node
    guard node <= NodeID.largest else {
      return "node \(node.rawValue) is beyond the largest number, \(NodeID.largest.rawValue): choose a lower one"
    }
    return switch step {
    case .addVoter: "node \(node.rawValue) votes already, or is named twice: leave it out"
    case .addLearner: "node \(node.rawValue) is a learner already, or is named twice: leave it out"
    case .remove: "node \(node.rawValue) is no member, or is named twice: leave it out"
    }
  }
}

extension TransferRefusal: CustomStringConvertible {
  /// A description of the error and its remedy.
  public var description: String {
    switch self {
    case .notLeader(let hint): leadsElsewhere(hint)
    case .alreadyLeader: "the node leads already: there is nothing to hand over"
    case .notVoter(let node): "node \(node.rawValue) is no voter: name one, or make this one a voter first"
    case .alreadyTransferring(let target):
      "leadership is being handed to node \(target.rawValue) already: wait until that is done"
    }
  }
}

private func leadsElsewhere(_ leader: NodeID?) -> String {
  guard let leader else { return "the node does not lead, and knows of no leader: ask again once there is one" }
  return "the node does not lead: ask node \(leader.rawValue), which does"
}

/// Why a ``MembershipProcedure`` did not reach its goal.
package enum MembershipFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The node to promote or demote is not a member.
  case notMember(NodeID)
  /// The node to replace is not a voter.
  case notVoter(NodeID)
  /// The change is impossible in this configuration.
  case invalid(ConfigurationRefusal)
  /// The resulting voters have this ``Configuration/safetyProblem``.
  case unsafe(String)
  /// The node was a witness before, and would now vote as a full member.
  case hasNoState(NodeID)
  /// Before or after the change, the voters that are reachable could not both commit and elect.
  case quorumUnreachable([NodeID])
  /// Without the node's vote, the voters that are reachable and keep up would not form a majority.
  case wouldLoseQuorum(NodeID, unreachable: [NodeID])
  /// Without the node, some acknowledged writes would be on one disk, because a full voter is behind.
  case wouldLoseCopy(NodeID, behind: NodeID)
  /// Without the node, the group would depend on voters that have a notice, or that could not lead.
  case stillNeeded(NodeID)
  /// Without the node's vote, the group would be below the ``VoterFloor``.
  case tooFewVoters(NodeID, left: Int, intended: Int)
  /// The learner does not respond.
  case unreachable(NodeID)
  /// The learner responds, and has stopped catching up.
  case stalled(NodeID, lag: Int)
  /// No leader committed the change within this time. One that was proposed may still take effect.
  case timedOut
  /// The leader has applied the change, but a majority of the new voters has not confirmed applying it.
  case unconfirmed

  package var description: String { description { "node \($0.rawValue)" } }

  /// What is wrong and what to do, with the caller's names for nodes.
  package func description(naming name: (NodeID) -> String) -> String {
    switch self {
    case .notMember(let node): return "\(name(node)) is not a member of the group"
    case .notVoter(let node): return "\(name(node)) is not a voter, and only voters are replaced"
    case .invalid(let refusal): return refusal.description
    case .unsafe(let problem): return "\(problem): add a full voter, or remove a witness, first"
    case .hasNoState(let node):
      return "\(name(node)) was a witness, and has no state: add it as a witness, or add a node with a new ID"
    case .quorumUnreachable(let nodes):
      return "too few voters are reachable for that change: first restart, replace or remove "
        + nodes.map(name).joined(separator: " and ")
    case .wouldLoseQuorum(let node, let unreachable):
      let names = unreachable.map(name).joined(separator: " and ")
      return "without \(name(node)) no quorum of the voters would be reachable: first restart, replace or remove "
        + "\(names), which \(unreachable.count == 1 ? "does" : "do") not respond or keep up"
    case .wouldLoseCopy(let node, let behind):
      return "\(name(node)) has the only other copy of writes that \(name(behind)) lacks: first restart or replace "
        + name(behind)
    case .stillNeeded(let node):
      return
        "without \(name(node)) the group would depend on voters that have a notice or a full disk: first replace those"
    case .tooFewVoters(let node, let left, let intended):
      return
        "\(name(node)) keeps its vote: the change would leave \(left) \(left == 1 ? "voter" : "voters") instead of "
        + "\(intended); check whether another command has changed the membership"
    case .unreachable(let node): return "\(name(node)) does not respond, so it cannot be promoted"
    case .stalled(let node, let lag): return "\(name(node)) lags by \(lag) entries and has stopped catching up"
    case .timedOut: return "the change was not committed in time, which needs a leader and a quorum of the voters"
    case .unconfirmed:
      return "the change is committed, but no quorum of the new voters has confirmed it: keep all machines running"
    }
  }
}

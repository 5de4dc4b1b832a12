import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// Why an administrator's command failed.
package enum GroupProblem: Error, Hashable, Sendable, CustomStringConvertible {
  /// No known node responds; this is the first error.
  case nobodyAnswers(AdministrationError)
  /// There is no leader at the moment.
  case nobodyLeads
  /// This node is the leader, and no responding node knows its address.
  case leaderNowhere(NodeID)
  /// This node is reported to be the leader, but does not respond.
  case leaderSilent(NodeID)
  /// Neither the file nor any responding node knows the node; `known` lists the known nodes.
  case unknownNode(NodeID, known: [NodeID])
  /// The node does not respond.
  case silent(NodeID, AdministrationError)
  /// A node rejected a command, which the text names.
  case refused(String, AdminRejection)
  /// A node sent an unexpected reply to a command, which the text names.
  case misunderstood(String)
  /// The node is a voter already.
  case votesAlready(NodeID)
  /// The node is a learner already.
  case learnsAlready(NodeID)
  /// The node is not a member; these are.
  case noMember(NodeID, members: [NodeID])
  /// The leader does not hear from the node, which therefore cannot lead.
  case unheard(NodeID)
  /// The node would not stay leader; the text says why.
  case unfit(NodeID, String)
  /// The node did not take over in time.
  case notLeading(NodeID)
  /// The membership procedure failed.
  case membership(MembershipFailure)
  /// The administrator gave up after a replacement had been proposed.
  case interrupted
  /// The node cannot join, and the group was not changed.
  case cannotJoin(NodeID, JoinFailure)
  /// The node did not become a voter, and was removed again.
  case takenOut(NodeID, JoinFailure)
  /// The node did not become a voter, and could not be removed again; `file` is for the suggested removal command.
  case leftBehind(NodeID, JoinFailure, file: String)
  /// A concurrent command made a replacement impossible; the new node was left as it is.
  case conflict(MembershipFailure, newcomer: NodeID)
  /// The command did not finish, and the node that it would remove again is a voter.
  case promotedMeanwhile(NodeID)
  /// The node to hire has this role, which is a member's.
  case notFleet(NodeID, StartRole)
  /// The node to hire was dismissed, or has a termination notice.
  case leaving(NodeID)
  /// No voter or learner responds.
  case noMemberAnswers

  /// Whether the command line or the file is invalid, or no node responds, as opposed to a rejection.
  package var isOfNoUse: Bool {
    switch self {
    case .nobodyAnswers, .noMemberAnswers, .unknownNode, .silent: true
    default: false
    }
  }

  /// Whether an election may resolve it.
  var isForNow: Bool {
    switch self {
    case .nobodyLeads, .leaderSilent: true
    default: false
    }
  }

  /// The value as a sentence: what is wrong, and what to do.
  package var description: String {
    switch self {
    case .nobodyAnswers(let error): "no node responds: \(error); start the nodes, or pass the file of a running one"
    case .nobodyLeads:
      "no responding node is the leader: the group elects one once a quorum of its voters is running and connected; see `eraft admin status`"
    case .leaderNowhere(let node):
      "node \(node.rawValue) is the leader, but no responding node knows its address: pass its own file, or add it to `nodes` "
        + "in this one"
    case .leaderSilent(let node):
      "node \(node.rawValue) is reported to be the leader, but does not respond: retry once it does, or after an election"
    case .unknownNode(let node, let known):
      "found node \(node.rawValue), expected one of \(list(known, ", ")): no responding node knows any other"
    case .silent(let node, let error): "node \(node.rawValue) at \(error): start it, and retry"
    case .refused(let order, let refusal): "the \(order) was refused: \(refusal)"
    case .misunderstood(let order): "the \(order) got an unexpected reply"
    case .votesAlready(let node): "node \(node.rawValue) is already a voter: there is nothing to add"
    case .learnsAlready(let node):
      "node \(node.rawValue) is already a learner: `eraft admin promote` makes it a voter once it has caught up"
    case .noMember(let node, let members):
      "node \(node.rawValue) is not a member of the group: choose one of its members, \(list(members, " "))"
    case .unheard(let node):
      "the leader cannot reach node \(node.rawValue) and keeps leadership: start the node, or choose another voter"
    case .unfit(let node, let trouble): "node \(node.rawValue) would not stay leader: \(trouble)"
    case .notLeading(let node):
      "node \(node.rawValue) did not take over in time: `eraft admin status` shows its state"
    case .membership(let failure):
      if case .wouldLoseQuorum = failure { "\(failure); `--force` overrides this check" } else { "\(failure)" }
    case .interrupted:
      "interrupted after the change was proposed: keep both machines running until `eraft admin status` shows the result"
    case .conflict(let failure, let node):
      "\(failure). If `eraft admin status` shows node \(node.rawValue) as a learner, promote or remove it"
    case .promotedMeanwhile(let node):
      "the command did not finish, but node \(node.rawValue) has become a voter and stays one: see `eraft admin status`"
    case .notFleet(let node, let role):
      "node \(node.rawValue) is a \(role), expected a secretary or an observer: members join with `eraft admin add`"
    case .leaving(let node): "node \(node.rawValue) was dismissed or has a termination notice: restart it first"
    case .noMemberAnswers: "no member responds: start the members, or pass the file of a running one"
    case .cannotJoin(let node, let trouble): "node \(node.rawValue) cannot join: \(trouble)"
    case .takenOut(let node, let trouble):
      "node \(node.rawValue) did not join, and was removed again: \(trouble)"
    case .leftBehind(let node, let trouble, let file):
      "node \(node.rawValue) did not join: \(trouble); it may still be a learner: once a quorum of the voters "
        + "responds, remove it with `eraft admin remove --config \(file) \(node.rawValue)`"
    }
  }

  private func list(_ nodes: [NodeID], _ separator: String) -> String {
    nodes.map { "\($0.rawValue)" }.joined(separator: separator)
  }
}

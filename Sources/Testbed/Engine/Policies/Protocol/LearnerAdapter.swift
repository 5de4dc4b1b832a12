import Raft

/// Runs a policy that sizes a fleet of observers on plain Raft, where learners serve the reads.
///
/// The policy sees learners as observers, and its hires and dismissals add and remove learners. Both systems are then
/// sized by the same logic, which makes them comparable.
package struct LearnerAdapter: PolicyWrapper {
  package var policy: any MembershipPolicy
  /// Whether learners get the log along relay trees, so that they cost the leader no copies.
  private let followersRelay: Bool

  package init(_ policy: any MembershipPolicy, followersRelay: Bool = false) {
    (self.policy, self.followersRelay) = (policy, followersRelay)
  }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    policy.decide(view(of: observation)).map(Self.translate)
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    policy.react(to: view(of: observation)).map(Self.translate)
  }

  private func view(of observation: Observation) -> Observation {
    var view = observation
    view.limits.fleetRoles = [.observer]
    view.observersServeReads = observation.membersServeReads
    view.leaderFeedsObservers = !(followersRelay && FeedCapacity.allowsRelayTrees(observation))
    let inTransit = Set(observation.groups.flatMap { $0.joining + $0.removing })
    for (index, node) in view.nodes.enumerated() where node.role == .learner {
      if !inTransit.contains(node.id), !node.reason.hasPrefix(VoterKeeper.standbyTag) {
        view.nodes[index].role = .observer
      }
    }
    for index in view.events.indices where view.events[index].role == .learner { view.events[index].role = .observer }
    for (index, outcome) in view.outcomes.enumerated() where !outcome.proposal.reason.hasPrefix(VoterKeeper.standbyTag)
    {
      guard case .addLearner(let group, let at) = outcome.proposal.action else { continue }
      view.outcomes[index].proposal.action = .hire(.observer, group: group, at: at)
    }
    return view
  }

  private static func translate(_ proposal: ProposedAction) -> ProposedAction {
    switch proposal.action {
    case .hire(.observer, let group, let at):
      ProposedAction(.addLearner(group: group, at: at), because: proposal.reason)
    case .dismiss(let node): ProposedAction(.removeLearner(node), because: proposal.reason)
    default: proposal
    }
  }
}

/// Adds a ``VoterKeeper`` to a policy that sizes a fleet.
package struct ManagedVoters: PolicyWrapper {
  package var policy: any MembershipPolicy
  private var keeper: VoterKeeper

  package init(_ policy: any MembershipPolicy, keeper: VoterKeeper) {
    self.policy = policy
    self.keeper = keeper
  }

  package var wakeUps: Set<PolicyEvent.Kind> { policy.wakeUps.union(keeper.wakeUps) }

  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    keeper.review(observation) + policy.decide(observation)
  }

  package mutating func react(to observation: Observation) -> [ProposedAction] {
    keeper.review(observation) + policy.react(to: observation)
  }
}

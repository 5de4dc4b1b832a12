/// Why a proposal is skipped.
package enum SkipReason: String, Hashable, Sendable, CaseIterable {
  /// The system under test does not support this action or role.
  case notInThisSystem = "not-in-this-system"
  /// There is no such group.
  case noSuchGroup = "no-such-group"
  /// There is no such node, or an earlier action of this decision removes it.
  case noSuchNode = "no-such-node"
  /// The node is not a secretary or observer.
  case notInFleet = "not-in-fleet"
  /// The node is not a voter of the group.
  case notAVoter = "not-a-voter"
  /// The node is not a learner, or is about to become a voter or to be removed.
  case notALearner = "not-a-learner"
  /// The voter has a successor already.
  case alreadyReplaced = "already-replaced"
  /// The node already leads.
  case alreadyLeader = "already-leader"
  /// The group has no known leader.
  case noLeader = "no-leader"
  /// The node is not running, or its instance is about to be revoked.
  case notReady = "not-ready"
  /// A change of the group, or of the set of groups, is in progress or is part of this decision.
  case changePending = "change-pending"
  /// Too few voters are alive to carry out a change, or would be after it.
  case noQuorum = "no-quorum"
  /// The group would have fewer voters than configured.
  case belowWishedVoters = "below-wished-voters"
  /// The group would have more voters than allowed.
  case aboveMostVoters = "above-most-voters"
  /// One pool would hold a quorum, which can be avoided.
  case quorumInOneFaultDomain = "quorum-in-one-fault-domain"
  /// Voters cannot be placed in such capacity.
  case notForVoters = "not-for-voters"
  /// The type's memory is too small for the state.
  case stateTooLarge = "state-too-large"
  /// No such capacity is on offer.
  case notOffered = "not-offered"
  /// The site, or the whole run, would have too many instances.
  case instanceLimit = "instance-limit"
  /// The number of groups would leave its range.
  case groupLimit = "group-limit"
  /// The next epoch's cost would exceed the budget.
  case overBudget = "over-budget"
  /// The spec has no `group.read_leases`.
  case noReadLeases = "no-read-leases"
  /// The node's instance is not stopped, or will start anyway.
  case needsNoStart = "needs-no-start"
  /// A voter that runs and stays has a higher priority, so leadership would move on to it.
  case lowerPriority = "lower-priority"
  /// The node is a witness, which would transfer leadership straight on.
  case witnessCannotLead = "witness-cannot-lead"
  /// Witnesses alone could then commit a write.
  case tooManyWitnesses = "too-many-witnesses"
  /// The node has this priority already, or these are the lease sites already.
  case unchanged
}

/// Whether a proposal is allowed.
package enum ActionVerdict: Hashable, Sendable {
  case allowed
  case skipped(SkipReason)
}

/// A proposal and its verdict.
package struct Decision: Hashable, Sendable {
  package var proposal: ProposedAction
  package var verdict: ActionVerdict

  package init(proposal: ProposedAction, verdict: ActionVerdict) {
    self.proposal = proposal
    self.verdict = verdict
  }
}

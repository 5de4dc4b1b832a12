import Raft

/// Something that happened since a policy's previous decision.
package struct PolicyEvent: Hashable, Sendable {
  /// The kinds of event, each of which a policy may ask to be woken for.
  package enum Kind: String, Hashable, Sendable, CaseIterable {
    /// The run began.
    case start
    /// The provider announced a revocation.
    case notice
    /// The provider sent a rebalance recommendation.
    case rebalance
    /// The provider terminated or stopped an instance.
    case termination
    /// A new node began to serve.
    case ready
    /// A pool rejected a request.
    case rejection
    /// The leader changed.
    case leaderChange = "leader-change"
    /// A majority has applied a new configuration.
    case membershipChange = "membership-change"
    /// A voter stopped replying to its leader.
    case voterUnhealthy = "voter-unhealthy"
  }

  package var kind: Kind
  package var at: Instant
  /// Nil for an event that concerns no single node.
  package var node: NodeID?
  /// See ``NodeObservation/instanceID``.
  package var instanceID: Int?
  /// The role that the instance was requested for.
  package var role: NodeObservation.Role?
  package var placement: Placement?
  /// The cause of a termination or rejection.
  package var detail: String?

  package init(_ kind: Kind, at: Instant) {
    self.kind = kind
    self.at = at
  }

  /// Whether it concerns a voter or learner.
  package var concernsMember: Bool { role == .voter || role == .learner }
}

/// The outcome of an earlier action.
package struct ActionOutcome: Hashable, Sendable {
  package enum Status: String, Hashable, Sendable {
    case done
    /// It violated a rule and was not attempted.
    case skipped
    /// The market or the group rejected it.
    case refused
  }

  package var proposal: ProposedAction
  package var requestedAt: Instant
  package var status: Status
  package var refusal: String?

  package init(_ proposal: ProposedAction, requestedAt: Instant, status: Status, refusal: String?) {
    self.proposal = proposal
    self.requestedAt = requestedAt
    self.status = status
    self.refusal = refusal
  }
}

/// The provider's published delays.
package struct ProviderTimes: Hashable, Sendable {
  /// From a request to the launch or rejection.
  package var startUp = TimeSpan.zero
  /// From the launch until the node starts.
  package var boot = TimeSpan.zero
  /// From a notice to the revocation.
  package var notice = TimeSpan.zero

  package init() {}
}

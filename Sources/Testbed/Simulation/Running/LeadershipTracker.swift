import Raft

/// Follows who leads and whether that leader works: it runs and reaches a quorum of voters both ways.
package struct LeadershipTracker: Sendable {
  /// The leader of the highest term that anyone won.
  package private(set) var leader: NodeID?
  /// That term.
  package private(set) var term = Term.zero
  /// Whether that leader is known to work no longer.
  package private(set) var isLost = false
  /// The last term in which a node campaigned because the leader had told it to.
  private var transferTerm: Term?

  /// There has been no leader yet.
  package init() {}

  /// Why a leader stepped down in a term. After a leadership transfer it steps down in the term in which the target
  /// campaigns. Once that term has a leader the transfer is over, so a later step-down has another cause.
  package func causeOfStepDown(in term: Term) -> LeaderLoss {
    term == transferTerm && term > self.term ? .transfer : .stepDown
  }

  /// A node campaigned because the leader had told it to.
  package mutating func campaignsAsTold(in term: Term) { transferTerm = term }

  /// A node won an election; what that changes.
  package mutating func elected(_ node: NodeID, _ term: Term, at now: Instant) -> [LeadershipChange] {
    guard term > self.term else { return [] }
    var changes: [LeadershipChange] = []
    // Another node was elected although the old leader had no visible fault.
    if let old = leader, !isLost, old != node {
      changes.append(.lost(old, cause: causeOfStepDown(in: term), at: now))
    }
    leader = node
    self.term = term
    isLost = false
    changes.append(.elected(node, term: term, at: now))
    return changes
  }

  /// A node works no longer; what that changes.
  package mutating func lost(_ node: NodeID, cause: LeaderLoss, at now: Instant) -> LeadershipChange? {
    guard leader == node, !isLost else { return nil }
    isLost = true
    return .lost(node, cause: cause, at: now)
  }

  /// A node works again; what that changes.
  package mutating func resumed(_ node: NodeID, at now: Instant) -> LeadershipChange? {
    guard leader == node, isLost else { return nil }
    isLost = false
    return .resumed(node, at: now)
  }
}

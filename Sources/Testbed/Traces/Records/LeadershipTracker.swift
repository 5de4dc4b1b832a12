import Raft

/// Tracks the leader, and whether it is effective: running, and connected to a quorum of voters in both directions.
package struct LeadershipTracker: Sendable {
  /// The leader of the highest term that anyone won.
  package private(set) var leader: NodeID?
  /// The leader's term.
  package private(set) var term = Term.zero
  /// Whether the leader is known to be no longer effective.
  package private(set) var isLost = false
  /// The last term in which a node campaigned because of a leadership transfer.
  private var transferTerm: Term?

  package init() {}

  /// Why a leader stepped down in a term. After a leadership transfer it steps down in the term in which the target
  /// campaigns. Once that term has a leader the transfer is over, so a later step-down has another cause.
  package func causeOfStepDown(in term: Term) -> LeaderLoss {
    term == transferTerm && term > self.term ? .transfer : .stepDown
  }

  /// Records that a node campaigned because of a leadership transfer.
  package mutating func campaignsAsTold(in term: Term) { transferTerm = term }

  /// Records an election win, and returns the resulting changes.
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

  /// Records that a node is no longer effective, and returns the resulting change.
  package mutating func lost(_ node: NodeID, cause: LeaderLoss, at now: Instant) -> LeadershipChange? {
    guard leader == node, !isLost else { return nil }
    isLost = true
    return .lost(node, cause: cause, at: now)
  }

  /// Records that a node is effective again, and returns the resulting change.
  package mutating func resumed(_ node: NodeID, at now: Instant) -> LeadershipChange? {
    guard leader == node, isLost else { return nil }
    isLost = false
    return .resumed(node, at: now)
  }
}

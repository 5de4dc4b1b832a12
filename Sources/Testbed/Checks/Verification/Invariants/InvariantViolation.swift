import Raft

/// A property that must hold in every run of Raft.
package enum Invariant: String, Hashable, Sendable, CaseIterable {
  /// At most one leader is elected in a term.
  case electionSafety = "election safety"
  /// A leader never overwrites or deletes entries of its log.
  case leaderAppendOnly = "leader append-only"
  /// Logs that agree on an entry's index and term agree on everything up to it.
  case logMatching = "log matching"
  /// A committed entry is in the logs of all leaders of later terms.
  case leaderCompleteness = "leader completeness"
  /// No two nodes apply different entries at one index.
  case stateMachineSafety = "state-machine safety"
  /// A node's commit index and applied index never decrease while it runs, and stay within its log.
  case commitMonotonic = "commit monotonic"
  /// A node's term never decreases while it runs, and never drops below a term in which it made a promise, even across
  /// restarts.
  case termMonotonic = "term monotonic"
  /// A node grants at most one vote in a term, restarts included.
  case oneVotePerTerm = "one vote per term"
  /// The quorums of a configuration intersect those of the next one.
  case configurationOverlap = "configuration overlap"
  /// A leader commits by counting only entries of its term, and only what is on a commit quorum's disks.
  case commitRule = "commit rule"
  /// What a node acknowledged is in its log after a restart.
  case durableAcknowledgement = "durable acknowledgement"
  /// No member votes while a leader counts on its promise not to, and no later leader is elected during a lease.
  case leaseSafety = "lease safety"
  /// A secretary relays what the leader gave it and what followers accepted or rejected, and nothing else.
  case relayHonesty = "relay honesty"
  /// Secretaries and observers never vote, acknowledge or lead.
  case fleetSilence = "fleet silence"
  /// A leader's match index for a follower never exceeds what that follower acknowledged in the leader's term.
  case countedAcknowledgement = "counted acknowledgement"
  /// Observers hold committed entries only.
  case committedFeed = "committed feed"
  /// A read index covers everything that was committed before it was requested.
  case freshReadIndex = "fresh read index"
}

/// The first observed violation of an invariant.
package struct InvariantViolation: Error, Hashable, Sendable, CustomStringConvertible {
  /// Which invariant.
  package var invariant: Invariant
  /// The nodes concerned; the one observed last comes first.
  package var nodes: [NodeID]
  /// The log index concerned, when there is one.
  package var index: LogIndex?
  /// The term concerned, when there is one.
  package var term: Term?
  /// A description of what was observed.
  package var explanation: String

  init(_ invariant: Invariant, nodes: [NodeID], index: LogIndex? = nil, term: Term? = nil, _ explanation: String) {
    self.invariant = invariant
    self.nodes = nodes
    self.index = index
    self.term = term
    self.explanation = explanation
  }

  package var description: String { "\(invariant.rawValue) violated: \(explanation)" }
}

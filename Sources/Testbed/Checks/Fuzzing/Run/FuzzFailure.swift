import Raft

/// A property that a run violated.
package struct FuzzFailure: Sendable, Hashable {
  /// The name of an invariant, or of an end-of-run check.
  package var property: String
  /// The evidence, one line of text per element.
  package var details: [String]
  /// When the violation was detected, in virtual time.
  package var at: Instant

  package init(property: String, details: [String], at: Instant = .zero) {
    self.property = property
    self.details = details
    self.at = at
  }
}

extension FuzzFailure {
  /// The names of the checks other than the invariants.
  package enum Check {
    static let linearizability = "linearizability"
    /// Nothing acknowledged is lost, and nothing takes effect twice.
    package static let durability = "durability of acknowledged writes"
    /// Members that applied the same commands hold the same state.
    package static let digests = "equal replicas"
    static let liveness = "liveness after the faults"
    /// Liveness when only the membership procedure guards against changes that would lose the quorum.
    static let managedLiveness = "liveness of a managed group"
    static let catchingUp = "members catch up after the faults"
    static let healthyCatchingUp = "healthy replicas catch up despite faulty ones"
    static let handover = "leadership goes only to a voter that can be elected and stays"
    static let copies = "a member leaves only when the others hold what it holds"
    static let nodeFault = "no node stops without a fault of its disk"
    static let recovery = "a sound disk is recovered from"
    static let damage = "damage is refused"
    static let identity = "a wiped node does not return"
    static let vacuity = "faults fire"
  }
}

/// The core's hooks for mutants.
extension RaftNode {
  #if Mutants
    /// Enables a mutant; only for testing the checkers.
    package mutating func play(_ mutant: Mutant) {
      self.mutant.tag = mutant.tag
      state.takesItselfForFull = mutant == .witnessSendsSnapshot
      rebuildMembership()
    }

    /// The mutant treats its own returned batch as a follower would, and truncates its log after it.
    mutating func acceptOwnBatch(_ envelope: Envelope) {
      guard plays(.relaySendsToLeader), role == .leader, case .appendEntries(let message) = envelope.message,
        message.term == term, message.lastIndex >= commitIndex, message.lastIndex < log.lastIndex
      else { return }
      log.truncate(from: message.lastIndex.next)
    }
  #endif

  /// Whether this mutant is active. Without the `Mutants` trait it is always false, at no cost.
  @inlinable
  @inline(__always)
  package func plays(_ variant: Mutant) -> Bool { mutant.plays(variant) }
}

import Raft

/// While a read lease is valid, its grantor waits for the holder, the holder knows of every committed entry, and no later leader exists.
///
/// A stale read also needs a conflicting write and a read at the right moment, so histories rarely show a lease that is too long.
package enum ReadLeaseSafety {
  /// Checks a valid lease against a leader. It `isCounted` if it has not ended by that leader's clock.
  package static func check(
    _ lease: LeaseHolder, of holder: NodeID, leader: NodeID, in term: Term, commit: LogIndex, isCounted: Bool
  ) -> InvariantViolation? {
    let problem: String
    if term > lease.term {
      problem = "leads term \(term)"
    } else if commit > lease.covered {
      problem = "has committed \(commit), beyond the \(lease.covered) that it covers"
    } else if term == lease.term, !isCounted {
      problem = "no longer waits for it"
    } else {
      return nil
    }
    return InvariantViolation(
      .leaseSafety, nodes: [holder, leader], term: term,
      "\(holder) holds a read lease of term \(lease.term), but \(leader) \(problem)")
  }
}

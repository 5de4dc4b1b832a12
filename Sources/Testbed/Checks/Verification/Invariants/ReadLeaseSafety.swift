import Raft

/// While a read lease is valid, its grantor waits for the holder and does not vote, the holder knows of every committed entry, and no later leader exists.
///
/// A stale read also needs a conflicting write and a read at the right moment, so histories rarely show a lease that is too long.
package enum ReadLeaseSafety {
  /// Checks a valid lease against a member. It `isCounted` if it has not ended by that member's clock.
  package static func check(_ lease: LeaseHolder.Lease, against node: UnsafePointer<RaftNode>, isCounted: Bool)
    -> InvariantViolation?
  {
    let (member, term, isLeader) = (node.pointee.id, node.pointee.term, node.pointee.role == .leader)
    let problem: String
    if isLeader, term > lease.term {
      problem = "leads term \(term)"
    } else if isLeader, term == lease.term, !isCounted {
      problem = "no longer waits for it"
    } else if member == lease.grantor, term > lease.term, node.pointee.vote != nil {
      problem = "granted it and has voted in term \(term)"
    } else if node.pointee.commitIndex > lease.covered {
      problem = "has committed \(node.pointee.commitIndex), beyond the \(lease.covered) that it covers"
    } else {
      return nil
    }
    return InvariantViolation(
      .leaseSafety, nodes: [lease.holder, member], term: term,
      "\(lease.holder) holds a read lease of term \(lease.term), but \(member) \(problem)")
  }
}

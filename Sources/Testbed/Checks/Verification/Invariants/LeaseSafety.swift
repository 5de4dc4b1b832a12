import Raft

/// No member votes while a leader counts on its promise not to, and no later leader is elected during a lease.
///
/// Raft thesis, section 6.4.1. A stale read also needs a commit and a read within the rest of the lease, so histories
/// rarely show a broken promise. Votes in a leadership transfer are exempt, because the leader gives up its lease first.
struct LeaseSafety {
  private struct Candidacy: Hashable {
    var candidate: NodeID
    var term: Term
  }

  private var transfers: Set<Candidacy> = []

  mutating func recordTransfer(to candidate: NodeID, in term: Term) {
    transfers.insert(Candidacy(candidate: candidate, term: term))
  }

  func checkVote(
    by voter: NodeID, for candidate: NodeID, in term: Term, leases: [LeaseStatus]
  ) -> InvariantViolation? {
    guard !transfers.contains(Candidacy(candidate: candidate, term: term)),
      let lease = leases.first(where: { $0.term < term && $0.promisers.contains(voter) })
    else { return nil }
    return InvariantViolation(
      .leaseSafety, nodes: [voter, lease.holder], term: term,
      "\(voter) voted for \(candidate) in term \(term) while \(lease.holder), the leader of term \(lease.term), "
        + "counts on its promise not to vote")
  }

  func checkElection(of leader: NodeID, in term: Term, leases: [LeaseStatus]) -> InvariantViolation? {
    guard let lease = leases.first(where: { $0.term < term && $0.isValid }) else { return nil }
    return InvariantViolation(
      .leaseSafety, nodes: [leader, lease.holder], term: term,
      "\(leader) was elected in term \(term) while \(lease.holder) holds a lease of term \(lease.term)")
  }

  mutating func forget(_ node: NodeID) { transfers = transfers.filter { $0.candidate != node } }
}

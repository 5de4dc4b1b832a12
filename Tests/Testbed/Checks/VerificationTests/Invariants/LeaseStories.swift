@testable import Raft
@testable import RaftVerification

extension Story {
  /// Node 1 leads term 2, and counts on the promise of node 2.
  private static func lease(isValid: Bool) -> [LeaseStatus] {
    [LeaseStatus(holder: NodeID(1), term: Term(2), promisers: [NodeID(2)], isValid: isValid)]
  }

  /// A candidate requests a vote and gets it, while node 1 has too few promises for a lease.
  private static func vote(
    of voter: UInt32, for candidate: UInt32, in term: UInt64, isTransfer: Bool = false
  ) -> InvariantViolation? {
    var checker = InvariantChecker()
    let request = Message.voteRequest(VoteRequest(term: Term(term), last: .zero, isTransfer: isTransfer))
    let response = Message.voteResponse(VoteResponse(term: Term(term), isGranted: true))
    let leases = lease(isValid: false)
    let found = checker.observe(sent: Envelope(from: NodeID(candidate), to: NodeID(voter), message: request)) { leases }
    if let found { return found }
    return checker.observe(sent: Envelope(from: NodeID(voter), to: NodeID(candidate), message: response)) { leases }
  }

  static let leases: [Story] = [
    Story("a vote during a promise", breaks: .leaseSafety) { vote(of: 2, for: 3, in: 3) },
    Story("a campaign during a promise", breaks: .leaseSafety) { vote(of: 3, for: 2, in: 3) },
    Story("a vote without a promise", breaks: nil) { vote(of: 4, for: 3, in: 3) },
    Story("a vote in a transfer", breaks: nil) { vote(of: 2, for: 3, in: 3, isTransfer: true) },
    Story("a late vote in the lease's own term", breaks: nil) { vote(of: 2, for: 1, in: 2) },
    Story("an election during a lease", breaks: .leaseSafety) {
      InvariantChecker().observe(elected: NodeID(3), in: Term(3), leases: lease(isValid: true))
    },
    Story("an election after a lease", breaks: nil) {
      InvariantChecker().observe(elected: NodeID(3), in: Term(3), leases: lease(isValid: false))
    },
    Story("a late election in an earlier term", breaks: nil) {
      InvariantChecker().observe(elected: NodeID(3), in: Term(1), leases: lease(isValid: true))
    },
  ]
}

/// The leader lease: reads without a round, while a quorum has promised not to vote (Raft thesis, 6.4.1).
extension RaftNode {
  /// For how long this node neither votes nor campaigns after a new round or a restart; zero without leases.
  @inline(__always)
  var leasePromise: TimeSpan {
    guard case .lease = settings.readConfirmation, settings.checksQuorum else { return .zero }
    return settings.electionTimeout.lowerBound
  }

  /// Counts a follower's promise from the time that its round was sent. Followers state their own promises, because
  /// their settings may differ from the leader's.
  mutating func extendLease(from slot: Int, by response: HeartbeatResponse) {
    guard case .lease(let drift) = settings.readConfirmation, response.round <= leadership.round,
      let sent = leadership.rounds.sent(atMost: response.round)
    else { return }
    let duration = min(response.leasePromise, leasePromise).shortened(byDrift: drift)
    let start = plays(.leaseFromReceipt) ? now : sent
    progress[slot].leaseExpiry = max(progress[slot].leaseExpiry, start + duration)
  }

  /// Whether reads need no round.
  var holdsLease: Bool {
    mutating get {
      guard leasePromise > .zero else { return false }
      guard (leadership.transfer == nil && leadership.timeoutNowIndex == nil) || plays(.leaseDuringTransfer) else {
        return false
      }
      return now < promiseExpiry
    }
  }

  /// Until when a quorum has promised not to vote.
  var promiseExpiry: Instant {
    mutating get {
      progress[id.slot].leaseExpiry = leasePromise > .zero ? .distantFuture : .zero
      let expiry = reached { UInt64(max(0, $0[$1].leaseExpiry.nanoseconds)) }
      // Zero stands for no promise, also on a clock that starts below zero.
      return Instant(nanoseconds: expiry > 0 ? Int64(clamping: expiry) : .min)
    }
  }

  /// What a leader relies on at one instant, for checkers.
  package struct Lease: Sendable, Hashable {
    /// The leader.
    package var holder: NodeID
    /// The leader's term.
    package var term: Term
    /// The other members whose promises have not expired, by the leader's clock.
    package var promisers: [NodeID]
    /// Whether the leader would serve a read without a round.
    package var isValid: Bool

    /// Creates a description of a lease.
    package init(holder: NodeID, term: Term, promisers: [NodeID], isValid: Bool) {
      self.holder = holder
      self.term = term
      self.promisers = promisers
      self.isValid = isValid
    }
  }

  /// The lease when this node's clock shows `now`; nil unless the node leads with leases. Copies the node.
  package func lease(at now: Instant) -> Lease? {
    guard role == .leader, fault == nil, leasePromise > .zero else { return nil }
    var node = self
    node.observe(now)
    let promisers = peers.filter { node.now < progress[$0].leaseExpiry }.map { NodeID(UInt32($0)) }
    return Lease(holder: id, term: term, promisers: promisers, isValid: node.holdsLease)
  }
}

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
    let promise = min(response.leasePromise, leasePromise).nanoseconds
    let duration = TimeSpan(nanoseconds: max(0, promise - (promise / 1_000_000 + 1) * Int64(drift) - 1))
    let start = plays(.leaseFromReceipt) ? now : sent
    progress[slot].leaseExpiry = max(progress[slot].leaseExpiry, start + duration)
  }

  /// Whether reads need no round.
  var holdsLease: Bool {
    mutating get {
      guard leasePromise > .zero else { return false }
      guard (leadership.transfer == nil && !leadership.isLeaseForfeited) || plays(.leaseDuringTransfer) else {
        return false
      }
      progress[id.slot].leaseExpiry = .distantFuture
      return now < Instant(nanoseconds: Int64(reached { UInt64(max(0, $0[$1].leaseExpiry.nanoseconds)) }))
    }
  }
}

/// The leader lease of one term: reads need no round while a quorum has promised not to vote (Raft thesis, 6.4.1).
struct LeaderLease: Sendable {
  private struct Promise: MemberState { var expiry = Instant.zero }
  private static var capacity: Int { 256 }

  /// The end of the log in the last TimeoutNow, while that may still elect another node.
  var timeoutNowIndex: LogIndex?
  private var promises = SlotMap<Promise>()
  /// The send times of recent rounds, as a ring.
  private var rounds = ContiguousArray<(round: Round, sent: Instant)>()
  private var newest = -1

  /// Records a round, unless it follows the last one so closely that the ring would cover less than a promise. Skipping a round
  /// only shortens a lease.
  mutating func recordRound(_ round: Round, promise: TimeSpan, at now: Instant) {
    if newest >= 0 && now - rounds[newest].sent < promise / Int64(Self.capacity) { return }
    newest = (newest + 1) % Self.capacity
    if newest == rounds.count { rounds.append((round, now)) } else { rounds[newest] = (round, now) }
  }

  /// When the latest recorded round up to `round` was sent.
  func sendTime(of round: Round) -> Instant? {
    (0..<rounds.count).lazy.map { rounds[(newest - $0 + rounds.count) % rounds.count] }.first { $0.round <= round }?
      .sent
  }

  mutating func recordPromise(of slot: Int, until end: Instant) {
    promises[slot].expiry = max(promises[slot].expiry, end)
  }

  mutating func forgetPromise(of slot: Int) { promises.reset(slot) }

  func hasPromise(of slot: Int, at now: Instant) -> Bool { now < promises[slot].expiry }

  /// Until when the leader and the members that have promised meet every election quorum.
  func expiry(_ state: ReplicationState) -> Instant {
    let (own, promise) = (state.id.slot, state.settings.leasePromise > .zero ? Int64.max : 0)
    let expiry = state.quorum.reached(.commit) { UInt64($0 == own ? promise : max(0, promises[$0].expiry.nanoseconds)) }
    // Zero stands for no promise, also on a clock that starts below zero.
    return Instant(nanoseconds: expiry > 0 ? Int64(clamping: expiry) : .min)
  }
}

extension Settings {
  /// For how long a node neither votes nor campaigns after a new round or a restart; zero without leases.
  @inline(__always)
  var leasePromise: TimeSpan {
    guard case .lease = readConfirmation, checksQuorum else { return .zero }
    return timeouts.stickiness
  }
}

/// What a leader relies on at one instant, for checkers.
package struct LeaseStatus: Sendable, Hashable {
  package var holder: NodeID
  package var term: Term
  /// The other members whose promises have not expired, by the leader's clock.
  package var promisers: [NodeID]
  /// Whether the leader would serve a read without a round.
  package var isValid: Bool
}

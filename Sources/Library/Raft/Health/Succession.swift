/// Ranks the voters that could take over from a leader, and decides when one should.
///
/// Every leadership transfer that has no given target follows this ranking, whether the node, a ``MembershipProcedure`` or a testbed
/// starts it.
struct Succession: Sendable {
  /// Round trips that differ by less are equal.
  private static var distanceStep: TimeSpan { .milliseconds(5) }

  /// What the leader has learned from a member's heartbeat responses.
  private struct Peer: Sendable {
    /// Nil until it has responded.
    var priority: UInt8?
    var roundTrip: TimeSpan?
    /// The heartbeat whose response will give the next round trip.
    var probe: (round: Round, sent: Instant)?
    /// Since when it has been healthy, and has kept up with the log.
    var fitSince: Instant?
    /// How often it has failed a ``TransferCheck``.
    var failedChecks = 0
  }

  /// By slot.
  private var peers: ContiguousArray<Peer> = []
  /// The end of the log at two recent times. A member keeps up if it has the older one.
  private var marks = (older: LogIndex.zero, newer: LogIndex.zero, next: Instant(nanoseconds: .min))
  /// The leader's priority, and when it was first seen.
  private var ownPriority: (value: UInt8, since: Instant)?
  private var attempts = TransferAttempts()

  // MARK: Observing

  /// Call it after each periodic round of heartbeats.
  mutating func recordHeartbeats(_ state: ReplicationState) {
    let now = state.now
    if now >= marks.next { marks = (marks.newer, state.log.lastIndex, now + state.settings.timeouts.successorLag) }
    while peers.count < state.progress.count { peers.append(Peer()) }
    for slot in peers.indices where slot != state.id.slot {
      guard state.progress[slot].isMember else {
        peers[slot] = Peer()
        continue
      }
      if peers[slot].probe == nil || !state.isAnswering(slot) { peers[slot].probe = (state.round, now) }
      let isFit = keepsUp(slot, state) && Self.penalty(of: slot, state) == LeaderPenalty()
      peers[slot].fitSince = isFit ? peers[slot].fitSince ?? now : nil
    }
  }

  @inline(__always)
  mutating func record(_ response: HeartbeatResponse, from slot: Int, at now: Instant) {
    guard slot < peers.count else { return }
    peers[slot].priority = response.priority
    guard let probe = peers[slot].probe, response.round >= probe.round else { return }
    // It rises slowly, since a lost heartbeat or a queue makes single samples too long.
    let ceiling = peers[slot].roundTrip.map { $0 + $0 / 4 + .milliseconds(1) }
    (peers[slot].roundTrip, peers[slot].probe) = (min(now - probe.sent, ceiling ?? now - probe.sent), nil)
  }

  mutating func recordFailedCheck(of target: NodeID) {
    if target.slot < peers.count { peers[target.slot].failedChecks += 1 }
  }

  // MARK: Ranking

  /// The other full voters, best first: by health, by whether they keep up, by priority, by distance, and by the length of their logs.
  ///
  /// The distance is from this leader, whose site is presumably where the writers are.
  func ranking(_ state: ReplicationState) -> [Int] {
    func rank(_ slot: Int) -> (LeaderPenalty, Int, Int, Int64, UInt64, Int) {
      let peer = slot < peers.count ? peers[slot] : Peer()
      return (
        Self.penalty(of: slot, state), keepsUp(slot, state) && isPunctual(slot, state) ? 0 : 1,
        -Int(peer.priority ?? RaftNode.defaultPriority),
        peer.roundTrip.map { $0.nanoseconds / Self.distanceStep.nanoseconds } ?? .max,
        ~state.progress[slot].match.rawValue, slot
      )
    }
    return state.quorum.incoming.filter { $0 != state.id.slot && !state.progress[$0].isWitness }.sorted {
      rank($0) < rank($1)
    }
  }

  static func penalty(of slot: Int, _ state: ReplicationState) -> LeaderPenalty {
    var penalty = state.progress[slot].handicap
    penalty.isWitness = state.progress[slot].isWitness
    if state.hasSlowStorage(slot) { penalty.isSlow = true }
    return penalty
  }

  /// It has the entry that began the term: it replies to this leader, and not to an earlier one.
  private func follows(_ slot: Int, _ state: ReplicationState) -> Bool {
    state.isAnswering(slot) && state.progress[slot].isReplicating && state.progress[slot].match >= state.termStart
  }

  func keepsUp(_ slot: Int, _ state: ReplicationState) -> Bool {
    follows(slot, state) && state.progress[slot].match >= marks.older
  }

  /// Whether it replies within its round trip, as far as a heartbeat or a stream of entries shows. A transfer to a voter that has
  /// just gone silent would block writes until it times out.
  private func isPunctual(_ slot: Int, _ state: ReplicationState) -> Bool {
    guard state.isPrompt(slot) else { return false }
    guard slot < peers.count, let roundTrip = peers[slot].roundTrip else { return true }
    let due = state.now - roundTrip - OutlierDetector.tolerance
    let isAsked = state.progress[slot].inflights.count > 1 || peers[slot].probe.map { $0.sent < due } == true
    return !isAsked || state.progress[slot].lastHeard >= due
  }

  // MARK: Deciding

  /// Whether a leader that is about to go may count its own vote for a target. It does so only as a last resort: the target has
  /// failed a check without it, or too few other voters are left.
  func needsLeadersVote(_ target: NodeID, _ state: ReplicationState) -> Bool {
    target.slot < peers.count && peers[target.slot].failedChecks > 0
      || !state.quorum.isMet(.both) {
        $0 != state.id.slot && state.isAnswering($0) && !state.progress[$0].handicap.isStopping
      }
  }

  /// The voter to transfer to now, if one that follows is healthier than the leader. Those that did not take over before rank last.
  mutating func successor(fitterThan own: LeaderPenalty, _ state: ReplicationState) -> NodeID? {
    // A pause between attempts leaves time for writes, but a leader that is stalled or stopping applies none.
    let isUrgent = own.storage == .stalled || own.isStopping
    guard own != LeaderPenalty(), isUrgent || attempts.isDue(at: state.now) else { return nil }
    func othersCanElect(_ counts: (LeaderPenalty) -> Bool) -> Bool {
      state.quorum.isMet(.election) {
        $0 != state.id.slot && state.isAnswering($0) && counts(Self.penalty(of: $0, state))
      }
    }
    // The vote of a stalled leader would not become durable.
    guard own.storage != .stalled || othersCanElect({ $0.storage != .stalled }) else { return nil }
    // Being slow is no reason to leave if every quorum has a slow voter.
    var own = own
    own.isSlow = own.isSlow && othersCanElect { !$0.isSlow }
    let candidates = ranking(state).filter { slot in
      let penalty = Self.penalty(of: slot, state)
      return follows(slot, state) && penalty < own && !penalty.isStopping
    }
    // A transfer that another caller began counts if its check failed.
    func tries(_ slot: Int) -> Int {
      max(attempts.count(of: NodeID(slot: slot)), slot < peers.count ? peers[slot].failedChecks : 0)
    }
    guard let best = candidates.min(by: { tries($0) < tries($1) }).map(NodeID.init(slot:)) else { return nil }
    attempts.record(best, state.settings, at: state.now)
    return best
  }

  /// Whether a fit voter has a higher priority than the leader, and will take over if it stays fit.
  func hasPreferredVoter(over own: UInt8, _ state: ReplicationState) -> Bool {
    peers.indices.contains { isPreferred($0, over: own, state) } && TransferCheck.hearsElectors(state)
  }

  /// The best voter with a higher priority than the leader's that has been fit for long enough.
  /// Each attempt that fails adds to its wait, since it blocks writes as a crash would. One that fails its check blocks none.
  mutating func successor(
    preferredTo own: UInt8, _ backoff: TakeoverBackoff, _ state: ReplicationState
  ) -> NodeID? {
    if ownPriority?.value != own { ownPriority = (own, state.now) }
    let timeouts = state.settings.timeouts
    // Priorities that changed together with the leader's arrive only with the next heartbeat responses.
    guard let changed = ownPriority?.since, state.now - changed >= timeouts.reluctantLeader else { return nil }
    guard hasPreferredVoter(over: own, state), attempts.isDue(at: state.now) else { return nil }
    let best = ranking(state).first { slot in
      guard isPreferred(slot, over: own, state), isPunctual(slot, state), let since = peers[slot].fitSince else {
        return false
      }
      let node = NodeID(slot: slot)
      let tries = max(0, attempts.count(of: node) - peers[slot].failedChecks)
      let wait =
        own == 0 && tries == 0 ? timeouts.reluctantLeader : backoff.delay(of: node, failedAttempts: tries, timeouts)
      return state.now - since >= wait
    }
    guard let best else { return nil }
    peers[best].fitSince = state.now
    attempts.record(NodeID(slot: best), state.settings, at: state.now)
    return NodeID(slot: best)
  }

  /// A transfer takes two round trips. One that is aborted before the target campaigns deposes the leader, and elects no one.
  private func isPreferred(_ slot: Int, over own: UInt8, _ state: ReplicationState) -> Bool {
    guard slot < peers.count, peers[slot].priority ?? 0 > own, let roundTrip = peers[slot].roundTrip else {
      return false
    }
    return peers[slot].fitSince != nil && state.progress[slot].votes
      && roundTrip * 5 / 2 < state.settings.timeouts.leadershipTransfer
  }
}

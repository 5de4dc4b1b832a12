/// A member that is slow, is about to leave, or whose storage is nearly full or stalled should not lead.
///
/// It would keep sending heartbeats while delaying all writes. Members report their condition in heartbeat responses.
extension RaftNode {
  /// The current condition of this node's storage.
  @inline(__always)
  public var storageCondition: StorageCondition {
    state.isStalled ? .stalled : isStorageNearlyFull ? .nearlyFull : .sound
  }

  /// How long writes have been in flight without any becoming durable; zero if none is in flight.
  public var writeStandstill: TimeSpan { state.writeStandstill }

  /// This follower's response to a round.
  @inline(__always)
  mutating func healthReport(in round: Round) -> HeartbeatResponse {
    var response = HeartbeatResponse(term: term, round: round, storage: storageCondition)
    (response.isEjected, response.isLeaving, response.priority) = (ownSpeed.isSlow(state), isLeaving, priority)
    response.isStopping = isStopping
    response.isLogFull = witnessRetention.isFull
    response.ignoredCandidate = ignoredCandidate.take()
    if state.storageDelay > OutlierDetector.tolerance / 5 { reportSlowStorage(in: &response) }
    response.leasePromise = settings.leasePromise
    if fetcher.isFetching { response.fetch = fetcher.backlogState }
    return response
  }

  /// Adds this follower's write time to a response, and what it has received meanwhile.
  @inline(never)
  private mutating func reportSlowStorage(in response: inout HeartbeatResponse) {
    (response.storageDelay, response.isStorageSlow) = (
      state.storageDelay, state.storageDelay > settings.timeouts.slowWrite
    )
    response.diskDelay = diskDelay
    // Only an entry of the leader's term shows that the logs match.
    if !writes.isSettled, log.last.term == term { response.received = log.lastIndex }
  }

  /// Tells the node that its storage has only reserved space left, or has free space again.
  ///
  /// A leader transfers leadership immediately if it can. Any other node continues, but lets others be elected first.
  public mutating func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant) {
    guard fault == nil, isNearlyFull != isStorageNearlyFull else { return }
    observe(now)
    isStorageNearlyFull = isNearlyFull
    timer.resetSkips()
    transferLeadershipIfUnfit()
  }

  /// Tells the node that its machine is about to be shut down, as after a spot notice.
  ///
  /// From now on it leads only while no voter that stays can take over.
  public mutating func prepareToLeave(at now: Instant) {
    guard fault == nil, !isLeaving else { return }
    observe(now)
    isLeaving = true
    transferLeadershipIfUnfit()
  }

  /// Tells the node that its process is about to exit. A leader transfers leadership, at first to a voter that `isConnected`.
  /// A follower tells its leader immediately, so that it is not chosen as the successor.
  package mutating func prepareToStop(at now: Instant, isConnected: (NodeID) -> Bool) {
    guard fault == nil, !isStopping else { return }
    observe(now)
    isLeaving = true
    isStopping = !plays(.stopUnannounced)
    if role == .follower, let leader {
      send(healthReport(in: timer.seenRound), to: leader)
    } else if state.transfer == nil, let best = successors.first(where: isConnected) {
      beginTransfer(to: best)
    }
  }

  /// A leader looks for another successor if its target is stopping, and learns of candidates.
  @inline(never)
  mutating func reviewSuccession(after response: HeartbeatResponse, from: NodeID) {
    if let candidate = response.ignoredCandidate { stranding.recordIgnored(candidate, at: now) }
    guard response.isStopping, transferTarget == from else { return }
    abortTransfer()
    transferLeadershipIfUnfit()
  }

  mutating func stepDownIfStranded() {
    let acceptsWrites = storageCondition == .sound && !leadership.isWitnessFull
    guard stranding.stepsDown(acceptsWrites: acceptsWrites, state), !plays(.strandedLeaderStays) else { return }
    counters.strandedStepDowns += 1
    becomeFollower(term: term, leader: nil)
    timer.postpone(by: settings.electionTimeout.upperBound)
  }

  /// The other full voters in the order in which they should succeed this node; empty unless it is the leader.
  package var successors: [NodeID] {
    role == .leader ? leadership.succession.ranking(state).map(NodeID.init(slot:)) : []
  }

  /// Whether this node leads only until a voter with a higher priority has been fit for long enough.
  package var awaitsTakeover: Bool { role == .leader && leadership.succession.hasPreferredVoter(over: priority, state) }

  /// Whether a member has replied to this leader within an election timeout. False for a member that never replied,
  /// although the quorum check initially counts it as alive.
  package func hasRecentReply(from member: NodeID) -> Bool {
    role == .leader && state.isMember(member) && progress[member.slot].acknowledgedRound > .zero
      && state.isAnswering(member.slot)
  }

  /// The time since a member last replied to this leader: zero unless it has missed a heartbeat, and nil if it never replied.
  package func silence(of member: NodeID) -> TimeSpan? {
    guard role == .leader, state.isMember(member), progress[member.slot].acknowledgedRound > .zero else { return nil }
    return state.isPrompt(member.slot) ? .zero : now - progress[member.slot].lastHeard
  }

  var ownPenalty: LeaderPenalty {
    LeaderPenalty(
      isStopping: isStopping, isWitness: isWitness, storage: storageCondition, isSlow: ownSpeed.isSlow(state),
      isLeaving: isLeaving)
  }

  /// Transfers leadership if another voter is healthier, or has a higher priority; tried again with every heartbeat.
  mutating func transferLeadershipIfUnfit() {
    guard role == .leader, transferTarget == nil, leadership.departure == nil else { return }
    let own = ownPenalty
    if let successor = leadership.succession.successor(fitterThan: own, state) {
      if own.storage != .sound || own.isSlow { counters.storageHandovers += 1 }
      beginTransfer(to: successor)
    } else if own == LeaderPenalty(), pendingConfigurations.isEmpty,
      let successor = leadership.succession.successor(preferredTo: priority, takeoverBackoff, state)
    {
      counters.takeovers += 1
      beginTransfer(to: successor)
    }
  }

  /// The nodes that this one denies a duty, itself included.
  package var ejections: [Ejection] {
    let duties: [(Ejection.Duty, OutlierDetector?)] = [
      (.leader, ownSpeed.outliers), (.relay, leadership.router.health.outliers),
      (.source, leadership.catchUps.outliers),
      (.leaseHolder, leadership.grantor?.outliers),
    ]
    return duties.flatMap { duty, outliers in (outliers?.ejected(at: now) ?? []).map { Ejection(node: $0, duty: duty) }
    }
  }

  /// Ages the ejections and backoffs by a span that a simulation skips.
  package mutating func skip(_ span: TimeSpan) {
    takeoverBackoff.skip(span)
    guard role == .leader else { return }
    ownSpeed.outliers.skip(span)
    leadership.router.skip(span)
    leadership.catchUps.skip(span)
    leadership.grantor?.outliers.skip(span)
  }

  /// Reports that the process did not run for a span after its deadline. Only the host can tell that from a busy CPU, which any
  /// other leader would have too.
  package mutating func recordPause(_ span: TimeSpan, at now: Instant) {
    if role == .leader { ownSpeed.recordPause(span, state, at: now) }
  }
}

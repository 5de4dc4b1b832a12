import Raft
import RaftKeyValue

/// Client-side overload control; see ``ClientSettings/maximumQueueing``.
extension SiteClients {
  /// Records an attempt. An operation stays in a lane until it ends; if retries freed its place, a server that rejects
  /// requests would shift unlimited load to the others. Only a read that leaves its replica moves to another lane.
  @inline(__always)
  mutating func recordAttempt(of slot: Int, to server: NodeID, isReplica: Bool, at now: Instant) {
    if sessions[slot].lane == nil {
      enterLane(slot, of: server, isReplica: isReplica && sessions[slot].kind.isRead, at: now)
      // A deferred operation returns. The result of an earlier attempt must not pass for a fast one.
      if sessions[slot].unanswered > 1 { return sessions[slot].timed.server = server }
    } else if sessions[slot].isInReplicaLane, server != sessions[slot].timed.server {
      return moveRead(slot, to: server, at: now)
    } else if sessions[slot].unanswered > 1 {
      // The next result may belong to an earlier attempt.
      return
    }
    sessions[slot].timed = (server, now)
  }

  @inline(__always)
  private mutating func enterLane(_ slot: Int, of server: NodeID, isReplica: Bool, at now: Instant) {
    let lane =
      isReplica
      ? lanes.lane(ofReplica: server, sessions[slot].consistency)
      : lanes.lane(of: sessions[slot].group, .init(sessions[slot].kind, sessions[slot].consistency))
    sessions[slot].isInReplicaLane = isReplica
    sessions[slot].lane = lane
    lanes.enter(lane, weight: weight(slot), at: now)
  }

  /// Counts a retried read at its new server. Otherwise a burst of retries would all go to the replica that looked least loaded,
  /// and no limit would learn that the reads which fall back overload a member.
  @inline(never)
  private mutating func moveRead(_ slot: Int, to server: NodeID, at now: Instant) {
    leaveLane(slot)
    enterLane(slot, of: server, isReplica: replicas[sessions[slot].group].contains(server), at: now)
    // A result of an earlier attempt at this server must not pass for a fast one.
    let mayHaveAsked = sessions[slot].unanswered > 1 && sessions[slot].attempts > 2
    sessions[slot].timed = (server, mayHaveAsked ? sessions[slot].timed.sent : now)
  }

  /// Whether a read that leaves its replica for `server` must wait, because a fallback takes only spare capacity.
  mutating func lacksRoomToFallBack(_ slot: Int, to server: NodeID, at now: Instant) -> Bool {
    guard sessions[slot].lane != nil, sessions[slot].isInReplicaLane, slot >= schedule.loops,
      !replicas[sessions[slot].group].contains(server)
    else { return false }
    let lane = lanes.lane(of: sessions[slot].group, .init(sessions[slot].kind, sessions[slot].consistency))
    return lanes.nextStart(in: lane, isLate: true) > now
  }

  @inline(__always)
  mutating func leaveLane(_ slot: Int) {
    if let lane = sessions[slot].lane.take() { lanes.leave(lane, weight: weight(slot)) }
  }

  /// Records a result.
  @inline(__always)
  mutating func recordResult(of slot: Int, from server: NodeID, queueing: TimeSpan, at now: Instant) {
    retryBudget.recordSuccess(weight: weight(slot))
    schedule.lastSuccess = now
    guard settings.maximumQueueing != nil, let lane = sessions[slot].lane, sessions[slot].timed.server == server,
      sessions[slot].isRead == sessions[slot].kind.isRead
    else { return }
    let excess = lanes.isLimited(lane) ? queues.excessDemand(in: queue(of: slot)) : 1
    lanes.recordResult(
      in: lane, weight: weight(slot), from: server, sent: sessions[slot].timed.sent, queueing: queueing, excess: excess,
      at: now)
  }

  /// Retries a rejected command after the server's hint.
  mutating func backOff(_ slot: Int, retryAfter: TimeSpan, at now: Instant) {
    if settings.maximumQueueing != nil, let lane = sessions[slot].lane,
      sessions[slot].timed.server == sessions[slot].target
    {
      lanes.recordRejection(in: lane, weight: weight(slot), at: now)
    }
    retryWithinBudget(slot, after: retryAfter, at: now)
  }

  /// Treats an attempt without a result as rejected if its server is congested. Returns whether it did.
  mutating func backOffIfCongested(_ slot: Int, at now: Instant) -> Bool {
    guard let lane = sessions[slot].lane, congested.contains(sessions[slot].target, at: now) else { return false }
    lanes.recordRejection(in: lane, weight: weight(slot), at: now)
    retryWithinBudget(slot, after: .zero, at: now)
    return true
  }

  /// Without budget, a command is deferred if arrivals are waiting to take its place, and otherwise waits for the longest backoff.
  private mutating func retryWithinBudget(_ slot: Int, after delay: TimeSpan, at now: Instant) {
    if retryBudget.withdraw(weight: weight(slot)) { return pause(slot, atLeast: delay, at: now) }
    if hasWaitingArrivals(behind: slot) { return postpone(slot, at: now) }
    pause(slot, atLeast: max(delay, settings.longestBackoff), at: now)
  }

  /// Whether to retry after a timeout. Under overload retries need budget, or they would keep the group overloaded.
  mutating func mayRetryAfterTimeout(_ slot: Int, at now: Instant) -> Bool {
    guard let lane = sessions[slot].lane,
      lanes.isOverloaded(lane, timeout: settings.attemptTimeout, at: now)
    else {
      return true
    }
    return !hasWaitingArrivals(behind: slot) || retryBudget.withdraw(weight: weight(slot))
  }

  /// Defers a command, so that newer ones get its place. It is not given up: the overload may be the backlog of an outage, which
  /// ends long before the deadline. But it must not keep a session from them, and like a queued arrival it is not served after the end.
  mutating func postpone(_ slot: Int, at now: Instant) {
    let limit =
      schedule.isWeighted ? settings.openLoopSessions : min(settings.openLoopSessions, SiteClients.maximumSessions)
    guard mayTryAgain(slot, at: now), now < schedule.end, 2 * sessions.busyCount <= limit else {
      return giveUp(slot, at: now)
    }
    leaveLane(slot)
    let next = now + pauseRandom.next(in: settings.longestBackoff / 2...settings.longestBackoff)
    sessions.wait(slot, .deferred, until: min(next, sessions[slot].intended + settings.operationDeadline))
  }

  /// Whether a deferred command fits into the capacity that timely ones leave.
  mutating func mayResume(_ slot: Int, at now: Instant) -> Bool {
    let (kind, consistency, group) = (sessions[slot].kind, sessions[slot].consistency, sessions[slot].group)
    return mayTryAgain(slot, at: now) && now < schedule.end
      && nextStart(of: kind, consistency, in: group, hasBacklog: true, isLate: true, at: now) <= now
  }

  private mutating func hasWaitingArrivals(behind slot: Int) -> Bool {
    settings.maximumQueueing != nil
      && !queues.isEmpty(queue(of: slot))
  }

  private mutating func queue(of slot: Int) -> Int {
    queue(of: sessions[slot].kind, sessions[slot].consistency, in: sessions[slot].group)
  }

  /// Extends the timeout of an attempt that is queued at a working server, where a retry would only add load. Returns whether it did.
  mutating func extendTimeoutIfQueued(_ slot: Int, at now: Instant) -> Bool {
    guard let lane = sessions[slot].lane else { return false }
    let (server, sent) = sessions[slot].timed
    let end = min(
      lanes.queuedUntil(in: lane, at: server, sent: sent, timeout: settings.attemptTimeout),
      sessions[slot].intended + settings.operationDeadline)
    guard end > now else { return false }
    sessions.wait(slot, .waiting, until: end)
    return true
  }
}

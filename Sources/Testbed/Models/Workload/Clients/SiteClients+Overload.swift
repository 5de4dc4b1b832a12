import Raft
import RaftKeyValue

/// Client-side overload control; see ``ClientSettings/maximumQueueing``.
extension SiteClients {
  /// Records an attempt. An operation stays in a lane until it ends; if retries freed its place, a server that rejects
  /// requests would shift unlimited load to the others.
  @inline(__always)
  mutating func recordAttempt(of slot: Int, to server: NodeID, isReplica: Bool, at now: Instant) {
    if sessions[slot].lane == nil {
      let kind = sessions[slot].kind
      sessions[slot].isInReplicaLane = isReplica && kind.isRead
      let lane =
        sessions[slot].isInReplicaLane
        ? lanes.lane(ofReplica: server, sessions[slot].consistency)
        : lanes.lane(of: sessions[slot].group, .init(kind, sessions[slot].consistency))
      sessions[slot].lane = lane
      lanes.enter(lane, weight: weight(slot), at: now)
      // A deferred operation returns. The result of an earlier attempt must not pass for a fast one.
      if sessions[slot].unanswered > 1 { return sessions[slot].timed.server = server }
    } else if sessions[slot].isInReplicaLane, server != sessions[slot].timed.server,
      replicas[sessions[slot].group].contains(server)
    {
      return moveRead(slot, to: server, at: now)
    } else if sessions[slot].unanswered > 1 || (sessions[slot].isInReplicaLane && server != sessions[slot].timed.server)
    {
      // The next result may belong to an earlier attempt, or says nothing about this lane.
      return
    }
    sessions[slot].timed = (server, now)
  }

  /// Counts a retried read at its new replica. Otherwise a burst of retries would all go to the one that looked least loaded,
  /// while the one that they left would look busy and get no reads.
  @inline(never)
  private mutating func moveRead(_ slot: Int, to replica: NodeID, at now: Instant) {
    leaveLane(slot)
    let lane = lanes.lane(ofReplica: replica, sessions[slot].consistency)
    sessions[slot].lane = lane
    lanes.enter(lane, weight: weight(slot), at: now)
    // A result of an earlier attempt at this replica must not pass for a fast one.
    let mayHaveAsked = sessions[slot].unanswered > 1 && sessions[slot].attempts > 2
    sessions[slot].timed = (replica, mayHaveAsked ? sessions[slot].timed.sent : now)
  }

  @inline(__always)
  mutating func leaveLane(_ slot: Int) {
    if let lane = sessions[slot].lane.take() { lanes.leave(lane, weight: weight(slot)) }
  }

  /// Records a result.
  @inline(__always)
  mutating func recordResult(of slot: Int, from server: NodeID, at now: Instant) {
    retryBudget.recordSuccess(weight: weight(slot))
    if sessions[slot].state == .deferred { return lanes.recordLateReply(timeout: settings.attemptTimeout, at: now) }
    guard settings.maximumQueueing != nil, let lane = sessions[slot].lane, sessions[slot].timed.server == server,
      sessions[slot].isRead == sessions[slot].kind.isRead
    else { return }
    lanes.recordResult(in: lane, weight: weight(slot), from: server, sent: sessions[slot].timed.sent, at: now)
  }

  /// Retries a rejected command after the server's hint. Without budget it is deferred if arrivals are waiting to take its place, and
  /// otherwise waits for the longest backoff.
  mutating func backOff(_ slot: Int, retryAfter: TimeSpan, at now: Instant) {
    if settings.maximumQueueing != nil, let lane = sessions[slot].lane,
      sessions[slot].timed.server == sessions[slot].target
    {
      lanes.recordRejection(in: lane, weight: weight(slot))
    }
    if retryBudget.withdraw(weight: weight(slot)) { return pause(slot, atLeast: retryAfter, at: now) }
    if hasWaitingArrivals(behind: slot) { return postpone(slot, at: now) }
    pause(slot, atLeast: max(retryAfter, settings.longestBackoff), at: now)
  }

  /// Records a timeout, and returns whether to retry. Under overload retries need budget, or they would keep the group overloaded.
  mutating func mayRetryAfterTimeout(_ slot: Int, at now: Instant) -> Bool {
    guard let lane = sessions[slot].lane,
      lanes.recordTimeout(in: lane, weight: weight(slot), timeout: settings.attemptTimeout, at: now)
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
      && !queues.isEmpty(queue(of: sessions[slot].kind, sessions[slot].consistency, in: sessions[slot].group))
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

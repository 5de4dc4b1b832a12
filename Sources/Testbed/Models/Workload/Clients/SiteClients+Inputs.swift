import Raft
import RaftKeyValue

/// The inputs.
extension SiteClients {
  /// Begins the run: phases count from `now`. A second call does nothing.
  package mutating func start(at now: Instant) {
    guard !schedule.hasStarted else { return }
    schedule.start(at: now)
    advance(to: now)
  }

  /// Starts no new operations from `now` on; those in flight complete.
  package mutating func stop(at now: Instant) {
    defer { nextDeadline = nextEvent }
    schedule.stop(at: now)
    if queues.count > 0 { nextQueueEvent = min(nextQueueEvent, max(schedule.end, now)) }
    for slot in sessions.indices where sessions[slot].state == .thinking && sessions[slot].intended >= schedule.end {
      sessions.makeIdle(slot)
    }
  }

  /// Stops immediately: operations in flight end as if they timed out, and queued ones fail. Only then does the history
  /// include every operation whose effects it may show.
  package mutating func abandon(at now: Instant) {
    stop(at: now)
    defer { nextDeadline = nextEvent }
    while queues.count > 0 { shedOldestArrival(at: now) }
    nextQueueEvent = .distantFuture
    for slot in sessions.indices where sessions[slot].state.isBusy { giveUp(slot, at: now) }
    sends.removeAll()
  }

  /// Updates the key routing; one that is not newer than the current one is ignored.
  package mutating func setRouter(_ router: KeyRouter) { routes.learn(router) }

  /// Names a group's leader before the first operation, as clients that have been running would know it.
  package mutating func introduceLeader(_ leader: NodeID, of group: GroupID, at now: Instant) {
    if routes[group].nodes.contains(leader) { recordLeader(leader, of: group, at: now) }
  }

  /// A server that forwards requests, and so never redirects, has named the leader of the only group.
  package mutating func learnLeader(_ leader: NodeID, at now: Instant) {
    if routes[.first].isUsable(leader, at: now) { routes[.first].leader = leader }
  }

  /// A server has closed its connections in an orderly shutdown, so its attempts need not wait for their timeout.
  package mutating func recordShutdown(of server: NodeID, at now: Instant) {
    defer { nextDeadline = nextEvent }
    for group in routes.known { routes[group].recordShutdown(of: server) }
    for slot in sessions.indices where sessions[slot].state == .waiting && sessions[slot].target == server {
      pause(slot, at: now)
    }
    startQueuedArrivals(at: now)
  }

  /// Advances the clients' time to `now`.
  package mutating func advance(to now: Instant) {
    guard schedule.hasStarted else { return }
    defer { nextDeadline = nextEvent }
    // At one instant phases change first, then sessions act in order, then operations arrive.
    while true {
      let next = nextEvent
      guard next <= now, next != .distantFuture else { return }
      if schedule.nextPhaseStart == next {
        restartLoops(from: schedule.enterNextPhase(at: now), at: now)
      } else if sessions.deadlines.earliest == next, let slot = sessions.deadlines.earliestSlot {
        reachDeadline(of: slot, at: now)
      } else if schedule.nextArrival == next {
        arrive(at: now)
        continue
      }
      startQueuedArrivals(at: now)
    }
  }

  /// Prefetches the session that a reply is about to reach, which has left the CPU cache since the request.
  package mutating func prefetch(_ client: ClientID) { sessions.prefetch(client) }

  /// Handles a server's reply.
  package mutating func receive(_ reply: ClientReply, from server: NodeID, at now: Instant) {
    // Enter the current phase first, whether the host delivers the reply or advances time first.
    if schedule.nextPhaseStart <= now { advance(to: now) }
    defer { nextDeadline = nextEvent }
    silences.end(of: server)
    // A reply to a finished operation is too late to undo a timeout.
    guard let slot = sessions.slot(of: reply.client), sessions[slot].state.isBusy,
      sessions[slot].sequence == reply.sequence
    else {
      if reply.client == sessions.unsentClient { receiveProbeReply(from: server, at: now) }
      return congested.record(reply.queueing.span, at: server, now: now)
    }
    routes[sessions[slot].group].recordResponse(of: server)
    replicas.recordResponse(of: server, in: sessions[slot].group)
    sessions[slot].server = server
    sessions[slot].role = reply.role
    sessions[slot].unanswered = max(0, sessions[slot].unanswered - 1)
    // Only the latest attempt's response decides the next step; rejections of earlier attempts are just counted.
    let isAwaited = sessions[slot].state == .waiting && sessions[slot].target == server
    switch reply.outcome {
    case .done(let result):
      let group = sessions[slot].group
      if reply.role == .leader, routes.mayBelong(server, to: group), !routes[group].isClosed(server) {
        recordLeader(server, of: group, at: now)
      }
      recordResult(of: slot, from: server, queueing: reply.queueing.span, at: now)
      finish(slot, .ok(result), at: now)
    case .redirect(let hint):
      congested.record(reply.queueing.span, at: server, now: now)
      handleRedirect(from: server, to: hint, slot, at: now)
      if isAwaited { follow(hint, from: server, slot, at: now) }
    case .moved(let router):
      routes.learn(router)
      if isAwaited { followRouting(slot, at: now) }
    case .busy, .sharded:
      if isAwaited { pause(slot, at: now) }
    case .overloaded(let retryAfter):
      if isAwaited { backOff(slot, retryAfter: retryAfter, at: now) }
    case .unknown(let hint):
      sessions[slot].isUncertain = true
      handleRedirect(from: server, to: hint, slot, at: now)
      if isAwaited { pause(slot, at: now) }
    case .sessionExpired(let watermark):
      giveUp(slot, at: now, goingOnAbove: watermark)
    }
    startQueuedArrivals(at: now)
  }
}

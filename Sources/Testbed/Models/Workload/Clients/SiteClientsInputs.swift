import ProcessIntrinsics
import Raft
import RaftKeyValue

/// The inputs.
extension SiteClients {
  /// Begins the run: phases count from `now`. A second call does nothing.
  package mutating func start(at now: Instant) {
    guard origin == nil else { return }
    origin = now
    if let duration { end = min(end, now + duration) }
    advance(to: now)
  }

  /// Starts no new operations from `now` on; those in flight complete.
  package mutating func stop(at now: Instant) {
    defer { nextDeadline = nextEvent }
    end = min(end, now)
    if nextArrival >= end { nextArrival = .distantFuture }
    if queues.count > 0 { nextQueueEvent = min(nextQueueEvent, max(end, now)) }
    for slot in slots.indices where slots[slot].state == .thinking && slots[slot].intended >= end { rest(slot) }
  }

  /// Stops immediately: operations in flight end as if they timed out, and queued ones fail. Only then does the history
  /// include every operation whose effects it may show.
  package mutating func abandon(at now: Instant) {
    stop(at: now)
    defer { nextDeadline = nextEvent }
    while queues.count > 0 { shedOldestArrival(at: now) }
    nextQueueEvent = .distantFuture
    for slot in slots.indices where slots[slot].state.isBusy { giveUp(slot, at: now) }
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
    for slot in slots.indices where slots[slot].state == .waiting && slots[slot].target == server {
      pause(slot, at: now)
    }
    startQueuedArrivals(at: now)
  }

  /// Advances the clients' time to `now`.
  package mutating func advance(to now: Instant) {
    guard origin != nil else { return }
    defer { nextDeadline = nextEvent }
    // At one instant phases change first, then sessions act in order, then operations arrive.
    while true {
      let next = nextEvent
      guard next <= now, next != .distantFuture else { return }
      if nextPhaseStart == next {
        enterNextPhase(at: now)
      } else if deadlines.earliest == next, let slot = deadlines.earliestSlot {
        reachDeadline(of: slot, at: now)
      } else if nextArrival == next {
        arrive(at: now)
        continue
      }
      startQueuedArrivals(at: now)
    }
  }

  /// Prefetches the session that a reply is about to reach, which has left the CPU cache since the request.
  package mutating func prefetch(_ client: ClientID) {
    guard let slot = slot(of: client) else { return }
    slots.withUnsafeBufferPointer { memory_prefetch($0.baseAddress! + slot, MemoryLayout<ClientSlot>.size) }
  }

  /// Handles a server's reply.
  package mutating func receive(_ reply: ClientReply, from server: NodeID, at now: Instant) {
    // Enter the current phase first, whether the host delivers the reply or advances time first.
    if nextPhaseStart <= now { advance(to: now) }
    defer { nextDeadline = nextEvent }
    // A reply to a finished operation is too late, so the server is treated like one that did not reply.
    guard let slot = slot(of: reply.client), slots[slot].state.isBusy, slots[slot].sequence == reply.sequence else {
      if reply.client == unsentClient { return receiveProbeReply(from: server, at: now) }
      switch reply.outcome {
      case .done, .overloaded: lanes.recordLateReply(timeout: settings.attemptTimeout, at: now)
      default: break
      }
      return
    }
    routes[slots[slot].group].recordResponse(of: server)
    recordReplicaResponse(of: server, in: slots[slot].group)
    slots[slot].server = server
    slots[slot].role = reply.role
    slots[slot].unanswered = max(0, slots[slot].unanswered - 1)
    // Only the latest attempt's response decides the next step; rejections of earlier attempts are just counted.
    let isAwaited = slots[slot].state == .waiting && slots[slot].target == server
    switch reply.outcome {
    case .done(let result):
      let group = slots[slot].group
      if reply.role == .leader, routes.mayBelong(server, to: group), !routes[group].isClosed(server) {
        recordLeader(server, of: group, at: now)
      }
      recordResult(of: slot, from: server, at: now)
      finish(slot, .ok(result), at: now)
    case .redirect(let hint):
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
      slots[slot].isUncertain = true
      handleRedirect(from: server, to: hint, slot, at: now)
      if isAwaited { pause(slot, at: now) }
    case .sessionExpired(let watermark):
      giveUp(slot, at: now, goingOnAbove: watermark)
    }
    startQueuedArrivals(at: now)
  }
}

import Raft
import RaftKeyValue

/// Sending, retrying and completing the commands of an operation.
extension SiteClients {
  /// Reads that fall back follow redirects and try the nearest members first, so few members get them, however many there are.
  private static let mostFallbackServers = 5

  /// Begins the next operation of a closed loop in its session.
  mutating func begin(_ slot: Int, phase: Int, intended: Instant, at now: Instant) {
    let draft = source.draw(phase: phase, client: client(slot), sequence: nextSequence(slot))
    begin(slot, draft, phase: phase, intended: intended, at: now)
  }

  /// Begins an arrival of an open loop in an idle session.
  mutating func begin(
    _ slot: Int, _ arrival: ArrivalQueues.Waiting, overflowingTo server: NodeID? = nil, at now: Instant
  ) {
    let draft = source.draft(arrival.choice, client: client(slot), sequence: nextSequence(slot))
    begin(
      slot, draft, phase: arrival.choice.phase, intended: arrival.intended, weight: arrival.weight, overflow: server,
      at: now)
  }

  @inline(__always)
  private mutating func begin(
    _ slot: Int, _ draft: consuming OperationSource.Draft, phase: Int, intended: Instant, weight: Int = 1,
    overflow: NodeID? = nil,
    at now: Instant
  ) {
    let sequence = nextSequence(slot)
    let (kind, continuation) = (draft.kind, draft.continuation)
    slots[slot].startCommand((consume draft).operation, continuation, sequence: sequence, at: now)
    slots[slot].begin(kind, weight: weight, consistency: phases[phase].consistency, intended: intended)
    busyCount += weight
    attempt(slot, to: overflow, isOverflow: overflow != nil, at: now)
    if source.isExhausted { stop(at: now) }
  }

  private func nextSequence(_ slot: Int) -> SequenceNumber { SequenceNumber(slots[slot].sequence.rawValue + 1) }

  /// Sends the command to `target`, or else to a replica that shares reads or the best known server.
  private mutating func attempt(_ slot: Int, to target: NodeID? = nil, isOverflow: Bool = false, at now: Instant) {
    let deadline = slots[slot].intended + settings.operationDeadline
    if !routes.isSingle, slots[slot].kind == .scan { splitScan(slot, at: now) }
    routeAnew(slot)
    let replica =
      target == nil && slots[slot].isRead ? replica(for: slot, at: now) ?? retainingReplica(for: slot, at: now) : nil
    let target = target ?? replica ?? bestServer(for: slot, at: now)
    slots[slot].ask(target, at: now)
    recordAttempt(of: slot, to: target, isReplica: replica != nil || isOverflow, at: now)
    if isWeighted, slots[slot].attempts > 1 || slots[slot].lane.map(lanes.isLimited) == true { refineBundles(at: now) }
    deadlines.set(slot, min(now + settings.attemptTimeout, max(deadline, now + .nanoseconds(1))))
    sends.append(
      ClientSend(
        to: target,
        request: ClientRequest(
          client: client(slot), sequence: slots[slot].sequence, operation: slots[slot].operation,
          consistency: slots[slot].consistency), weight: weight(slot)))
  }

  /// Whether a read keeps trying its site's replicas although all have failed, as they do during an election. If they outnumber
  /// the members that would take it, those could not carry their load, so it falls back only when half of its time is gone.
  private mutating func staysWithReplicas(_ slot: Int, at now: Instant) -> Bool {
    let group = slots[slot].group
    let takers = asksLeader(slot) ? 1 : min(routes[group].positions.count, Self.mostFallbackServers)
    return slots[slot].isRead && sharesReads(of: group, slots[slot].consistency)
      && replicas[Int(group.rawValue)].positions.count > takers
      && now < slots[slot].intended + settings.operationDeadline / 2
  }

  private mutating func retainingReplica(for slot: Int, at now: Instant) -> NodeID? {
    guard staysWithReplicas(slot, at: now) else { return nil }
    let table = replicas[Int(slots[slot].group.rawValue)]
    return table.server((slot + slots[slot].attempts) % table.positions.count, at: now).node
  }

  /// Narrows a scan's command to the keys of one group, and leaves the others for later steps.
  private mutating func splitScan(_ slot: Int, at now: Instant) {
    guard case .getMany(let keys) = slots[slot].operation else { return }
    let router = routes.router
    let group = router.group(of: keys.first)
    var others = keys.elements.filter { router.group(of: $0) != group }
    guard !others.isEmpty, let own = NonEmpty(keys.elements.filter { router.group(of: $0) == group }) else { return }
    if case .scan(let later) = slots[slot].continuation { others += later }
    // A late reply to a command that was already sent must not be taken for the reply to the narrower one.
    let sequence = slots[slot].attempts > 0 ? nextSequence(slot) : slots[slot].sequence
    slots[slot].repetitions += slots[slot].attempts
    slots[slot].startCommand(.getMany(own), .scan(others), sequence: sequence, at: now)
  }

  /// Looks up the key's current group. If it has changed, the count of skipped servers is reset.
  @inline(__always)
  private mutating func routeAnew(_ slot: Int) {
    let group = routes.isSingle ? .first : routes.group(of: slots[slot].operation)
    if group == slots[slot].group { return }
    slots[slot].group = group
    slots[slot].skipped = 0
  }

  @inline(__always)
  private func asksLeader(_ slot: Int) -> Bool {
    guard slots[slot].isRead else { return true }
    return slots[slot].consistency == .linearizable && !settings.linearizableReads.includesMembers
  }

  private mutating func bestServer(for slot: Int, at now: Instant) -> NodeID {
    let group = slots[slot].group
    guard asksLeader(slot) else { return routes[group].pick(skipping: slots[slot].skipped, at: now) }
    return routes[group].leader ?? routes[group].pickForLeader(skipping: slots[slot].skipped, at: now, sites: sites)
  }

  mutating func handleRedirect(from server: NodeID, to hint: NodeID?, _ slot: Int, at now: Instant) {
    let group = slots[slot].group
    guard routes.mayBelong(server, to: group) else { return }
    if let hint, hint != server, routes[group].isUsable(hint, at: now) {
      routes[group].leader = hint
    } else if routes[group].leader == server {
      routes[group].leader = nil
    }
  }

  /// Retries at the key's group under a newly learnt routing; backs off if that is the group that was just tried.
  mutating func followRouting(_ slot: Int, at now: Instant) {
    guard routes.group(of: slots[slot].operation) != slots[slot].group || slots[slot].kind == .scan,
      slots[slot].redirects < SiteClients.redirectsWithoutPause
    else { return pause(slot, at: now) }
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    slots[slot].redirects += 1
    attempt(slot, at: now)
  }

  /// Follows a redirect, immediately unless an earlier one failed. Followers keep redirecting to a dead leader, so
  /// redirects to a server that recently timed out are ignored.
  mutating func follow(_ hint: NodeID?, from server: NodeID, _ slot: Int, at now: Instant) {
    if let replica = replica(after: server, rejected: slot, at: now) {
      guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
      return attempt(slot, to: replica, at: now)
    }
    guard let hint, hint != server, routes[slots[slot].group].isUsable(hint, at: now),
      slots[slot].redirects < SiteClients.redirectsWithoutPause, !staysWithReplicas(slot, at: now)
    else {
      slots[slot].skipped += 1
      return pause(slot, at: now)
    }
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    slots[slot].redirects += 1
    attempt(slot, to: hint, at: now)
  }

  /// Backs off exponentially before the next attempt, with jitter so that clients that were rejected together do not
  /// retry together.
  mutating func pause(_ slot: Int, atLeast hint: TimeSpan = .zero, at now: Instant) {
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    let doublings = Int64(min(slots[slot].pauses, 40))
    let (doubled, overflow) = settings.firstBackoff.nanoseconds.multipliedReportingOverflow(by: 1 << doublings)
    let longest = overflow ? settings.longestBackoff : min(TimeSpan(nanoseconds: doubled), settings.longestBackoff)
    slots[slot].pauses += 1
    slots[slot].redirects = 0
    slots[slot].state = .pausing
    let end = now + pauseRandom.next(in: max(longest / 2, hint)...max(longest, hint * 2))
    deadlines.set(slot, min(end, slots[slot].intended + settings.operationDeadline))
  }

  func mayTryAgain(_ slot: Int, at now: Instant) -> Bool {
    slots[slot].attempts < settings.maximumAttempts && hasTime(slot, at: now)
      && (settings.serversDeduplicate || slots[slot].isRead || slots[slot].unanswered == 0 && !slots[slot].isUncertain)
  }

  private func hasTime(_ slot: Int, at now: Instant) -> Bool {
    now < slots[slot].intended + settings.operationDeadline
  }

  /// Handles the expiry of a session's timer.
  mutating func reachDeadline(of slot: Int, at now: Instant) {
    switch slots[slot].state {
    case .idle:
      deadlines.remove(slot)
    case .thinking:
      guard let phase else { return rest(slot) }
      begin(slot, phase: phase, intended: slots[slot].intended, at: now)
    case .waiting:
      if extendTimeoutIfQueued(slot, at: now) { return }
      // An attempt that the operation's deadline cut short says nothing about the server.
      if now >= slots[slot].asked + settings.attemptTimeout {
        routes[slots[slot].group].recordTimeout(
          of: slots[slot].target, asked: slots[slot].asked, at: now, avoidance: settings.serverAvoidance)
        recordReplicaTimeout(of: slots[slot].target, in: slots[slot].group, asked: slots[slot].asked, at: now)
        guard mayRetryAfterTimeout(slot, at: now) else { return postpone(slot, at: now) }
      }
      guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
      attempt(slot, at: now)
    case .pausing:
      guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
      attempt(slot, at: now)
    case .deferred:
      guard mayResume(slot, at: now) else { return postpone(slot, at: now) }
      attempt(slot, at: now)
    }
  }

  /// Ends a command without a result; the session's next sequence number must be above `watermark`.
  mutating func giveUp(_ slot: Int, at now: Instant, goingOnAbove watermark: SequenceNumber? = nil) {
    if settings.maximumQueueing != nil, !hasTime(slot, at: now), let lane = slots[slot].lane {
      lanes.recordExpiry(in: lane, weight: weight(slot), timeout: settings.attemptTimeout, at: now)
    }
    let isCertain = slots[slot].unanswered == 0 && !slots[slot].isUncertain && settings.trustsRefusals
    finish(slot, slots[slot].isRead || isCertain ? .failed : .unknown, above: watermark, at: now)
  }

  /// Records the end of a command, and continues with the operation's next step or ends the operation.
  mutating func finish(
    _ slot: Int, _ outcome: CommandRecord.Outcome, above watermark: SequenceNumber? = nil, at now: Instant
  ) {
    commands.append(
      CommandRecord(
        client: client(slot), sequence: slots[slot].sequence, site: site, operation: slots[slot].operation,
        consistency: slots[slot].consistency, started: slots[slot].started, ended: now, server: slots[slot].server,
        role: slots[slot].role, attempts: slots[slot].attempts, outcome: outcome, weight: weight(slot)))
    if let watermark { slots[slot].sequence = max(slots[slot].sequence, watermark) }
    if case .none = slots[slot].continuation {
      // The common case: there is no further step.
    } else if case .ok(let result) = outcome {
      let sequence = nextSequence(slot)
      if let step = source.next(
        after: slots[slot].continuation, key: slots[slot].operation.key, result: result, client: client(slot),
        sequence: sequence)
      {
        guard hasTime(slot, at: now) else { return conclude(slot, .failed, at: now) }
        slots[slot].repetitions += slots[slot].attempts - 1
        slots[slot].startCommand(step.operation, step.continuation, sequence: sequence, at: now)
        return attempt(slot, at: now)
      }
    }
    conclude(slot, OperationRecord.Outcome(outcome), at: now)
  }

  /// Records the end of an operation; its session is free for the next one.
  private mutating func conclude(_ slot: Int, _ outcome: OperationRecord.Outcome, at now: Instant) {
    records.append(
      OperationRecord(
        client: client(slot), sequence: slots[slot].first, site: site, kind: slots[slot].kind, key: slots[slot].key,
        consistency: slots[slot].consistency, intended: slots[slot].intended, started: slots[slot].began, ended: now,
        server: slots[slot].server, role: slots[slot].role,
        attempts: slots[slot].repetitions + slots[slot].attempts, outcome: outcome, weight: weight(slot)))
    busyCount -= weight(slot)
    leaveLane(slot)
    release(slot, at: now)
  }
}

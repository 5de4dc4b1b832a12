import Raft
import RaftKeyValue

/// Sending, retrying and completing the commands of an operation.
extension SiteClients {
  /// Reads that fall back follow redirects and try the nearest members first, so few members get them, however many there are.
  private static let mostFallbackServers = 5

  /// Begins the next operation of a closed loop in its session.
  mutating func begin(_ slot: Int, phase: Int, intended: Instant, at now: Instant) {
    let draft = source.draw(phase: phase, client: sessions.client(slot), sequence: nextSequence(slot))
    begin(slot, draft, phase: phase, intended: intended, at: now)
  }

  /// Begins an arrival of an open loop in an idle session.
  mutating func begin(
    _ slot: Int, _ arrival: ArrivalQueues.Waiting, overflowingTo server: NodeID? = nil, at now: Instant
  ) {
    let draft = source.draft(arrival.choice, client: sessions.client(slot), sequence: nextSequence(slot))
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
    sessions[slot].startCommand((consume draft).operation, continuation, sequence: sequence, at: now)
    sessions.begin(slot, kind, weight: weight, consistency: schedule.phases[phase].consistency, intended: intended)
    attempt(slot, to: overflow, isOverflow: overflow != nil, at: now)
    if source.isExhausted { stop(at: now) }
  }

  private func nextSequence(_ slot: Int) -> SequenceNumber { SequenceNumber(sessions[slot].sequence.rawValue + 1) }

  /// Sends the command to `target`, or else to a replica that shares reads or the best known server.
  private mutating func attempt(_ slot: Int, to target: NodeID? = nil, isOverflow: Bool = false, at now: Instant) {
    let deadline = sessions[slot].intended + settings.operationDeadline
    if !routes.isSingle, sessions[slot].kind == .scan { splitScan(slot, at: now) }
    routeAnew(slot)
    let replica =
      target == nil && sessions[slot].isRead ? replica(for: slot, at: now) ?? retainingReplica(for: slot, at: now) : nil
    let target = target ?? replica ?? bestServer(for: slot, at: now)
    if lanes.wasLimited, lacksRoomToFallBack(slot, to: target, at: now) { return postpone(slot, at: now) }
    if weight(slot) > schedule.largestReadAtMember { splitForMember(slot, target, at: now) }
    sessions[slot].ask(target, at: now)
    recordAttempt(of: slot, to: target, isReplica: replica != nil || isOverflow, at: now)
    if schedule.isWeighted, sessions[slot].attempts > 1 { schedule.recordRetry(at: now) }
    sessions.wait(slot, .waiting, until: min(now + settings.attemptTimeout, max(deadline, now + .nanoseconds(1))))
    sends.append(
      ClientSend(
        to: target,
        request: ClientRequest(
          client: sessions.client(slot), sequence: sessions[slot].sequence, operation: sessions[slot].operation,
          consistency: sessions[slot].consistency), weight: weight(slot)))
  }

  /// Whether a read keeps trying its site's replicas although all have failed, as they do during an election. If they outnumber
  /// the members that would take it, those could not carry their load, so it falls back only when half of its time is gone.
  private mutating func staysWithReplicas(_ slot: Int, at now: Instant) -> Bool {
    let group = sessions[slot].group
    let takers = asksLeader(slot) ? 1 : min(routes[group].positions.count, Self.mostFallbackServers)
    return sessions[slot].isRead && replicas.share(readsOf: group, sessions[slot].consistency)
      && replicas[group].positions.count > takers
      && now < sessions[slot].intended + settings.operationDeadline / 2
  }

  private mutating func retainingReplica(for slot: Int, at now: Instant) -> NodeID? {
    guard staysWithReplicas(slot, at: now) else { return nil }
    let table = replicas[sessions[slot].group]
    return table.server((slot + sessions[slot].attempts) % table.positions.count, at: now).node
  }

  /// Narrows a scan's command to the keys of one group, and leaves the others for later steps.
  private mutating func splitScan(_ slot: Int, at now: Instant) {
    guard case .getMany(let keys) = sessions[slot].operation else { return }
    let router = routes.router
    let group = router.group(of: keys.first)
    var others = keys.elements.filter { router.group(of: $0) != group }
    guard !others.isEmpty, let own = NonEmpty(keys.elements.filter { router.group(of: $0) == group }) else { return }
    if case .scan(let later) = sessions[slot].continuation { others += later }
    // A late reply to a command that was already sent must not be taken for the reply to the narrower one.
    let sequence = sessions[slot].attempts > 0 ? nextSequence(slot) : sessions[slot].sequence
    sessions[slot].repetitions += sessions[slot].attempts
    sessions[slot].startCommand(.getMany(own), .scan(others), sequence: sequence, at: now)
  }

  /// Looks up the key's current group. If it has changed, the count of skipped servers is reset.
  @inline(__always)
  private mutating func routeAnew(_ slot: Int) {
    let group = routes.isSingle ? .first : routes.group(of: sessions[slot].operation)
    if group == sessions[slot].group { return }
    sessions[slot].group = group
    sessions[slot].skipped = 0
  }

  @inline(__always)
  private func asksLeader(_ slot: Int) -> Bool {
    guard sessions[slot].isRead else { return true }
    return sessions[slot].consistency == .linearizable && !settings.linearizableReads.includesMembers
  }

  private mutating func bestServer(for slot: Int, at now: Instant) -> NodeID {
    let group = sessions[slot].group
    guard asksLeader(slot) else { return routes[group].pick(skipping: sessions[slot].skipped, at: now) }
    return routes[group].leader
      ?? routes[group].pickForLeader(skipping: sessions[slot].skipped, at: now, sites: replicas.sites)
  }

  mutating func handleRedirect(from server: NodeID, to hint: NodeID?, _ slot: Int, at now: Instant) {
    let group = sessions[slot].group
    guard routes.mayBelong(server, to: group) else { return }
    if let hint, hint != server, routes[group].isUsable(hint, at: now) {
      routes[group].leader = hint
    } else if routes[group].leader == server {
      routes[group].leader = nil
    }
  }

  /// Retries at the key's group under a newly learnt routing; backs off if that is the group that was just tried.
  mutating func followRouting(_ slot: Int, at now: Instant) {
    guard routes.group(of: sessions[slot].operation) != sessions[slot].group || sessions[slot].kind == .scan,
      sessions[slot].redirects < SiteClients.redirectsWithoutPause
    else { return pause(slot, at: now) }
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    sessions[slot].redirects += 1
    attempt(slot, at: now)
  }

  /// Follows a redirect, immediately unless an earlier one failed. Followers keep redirecting to a dead leader, so
  /// redirects to a server that recently timed out are ignored.
  mutating func follow(_ hint: NodeID?, from server: NodeID, _ slot: Int, at now: Instant) {
    if let replica = replica(after: server, rejected: slot, at: now) {
      guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
      return attempt(slot, to: replica, at: now)
    }
    guard let hint, hint != server, routes[sessions[slot].group].isUsable(hint, at: now),
      sessions[slot].redirects < SiteClients.redirectsWithoutPause, !staysWithReplicas(slot, at: now)
    else {
      sessions[slot].skipped += 1
      if backOffIfCongested(slot, at: now) { return }
      return pause(slot, at: now)
    }
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    sessions[slot].redirects += 1
    attempt(slot, to: hint, at: now)
  }

  /// Backs off exponentially before the next attempt, with jitter so that clients that were rejected together do not
  /// retry together.
  mutating func pause(_ slot: Int, atLeast hint: TimeSpan = .zero, at now: Instant) {
    guard mayTryAgain(slot, at: now) else { return giveUp(slot, at: now) }
    let doublings = Int64(min(sessions[slot].pauses, 40))
    let (doubled, overflow) = settings.firstBackoff.nanoseconds.multipliedReportingOverflow(by: 1 << doublings)
    let longest = overflow ? settings.longestBackoff : min(TimeSpan(nanoseconds: doubled), settings.longestBackoff)
    sessions[slot].pauses += 1
    sessions[slot].redirects = 0
    let end = now + pauseRandom.next(in: max(longest / 2, hint)...max(longest, hint * 2))
    sessions.wait(slot, .pausing, until: min(end, sessions[slot].intended + settings.operationDeadline))
  }

  func mayTryAgain(_ slot: Int, at now: Instant) -> Bool {
    sessions[slot].attempts < settings.maximumAttempts && hasTime(slot, at: now)
      && (settings.serversDeduplicate || sessions[slot].isRead
        || sessions[slot].unanswered == 0 && !sessions[slot].isUncertain)
  }

  private func hasTime(_ slot: Int, at now: Instant) -> Bool {
    now < sessions[slot].intended + settings.operationDeadline
  }

  /// An attempt that the deadline cut short says nothing about its server, unless it had half of the operation's time and the server
  /// has been silent for a whole timeout.
  private mutating func hasTimedOut(_ slot: Int, at now: Instant) -> Bool {
    let waited = now - sessions[slot].asked
    return waited >= settings.attemptTimeout
      || waited >= settings.operationDeadline / 2
        && silences.recordMiss(at: sessions[slot].target, now: now) >= settings.attemptTimeout
  }

  /// Handles the expiry of a session's timer.
  mutating func reachDeadline(of slot: Int, at now: Instant) {
    switch sessions[slot].state {
    case .idle:
      sessions.makeIdle(slot)
    case .thinking:
      guard let phase = schedule.phase else { return sessions.makeIdle(slot) }
      begin(slot, phase: phase, intended: sessions[slot].intended, at: now)
    case .waiting:
      if extendTimeoutIfQueued(slot, at: now) || backOffIfCongested(slot, at: now) { return }
      if hasTimedOut(slot, at: now) {
        routes[sessions[slot].group].recordTimeout(
          of: sessions[slot].target, asked: sessions[slot].asked, at: now, avoidance: settings.serverAvoidance)
        replicas.recordTimeout(
          of: sessions[slot].target, in: sessions[slot].group, asked: sessions[slot].asked, at: now)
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
    let isCertain = sessions[slot].unanswered == 0 && !sessions[slot].isUncertain && settings.trustsRefusals
    finish(slot, sessions[slot].isRead || isCertain ? .failed : .unknown, above: watermark, at: now)
  }

  /// Records the end of a command, and continues with the operation's next step or ends the operation.
  mutating func finish(
    _ slot: Int, _ outcome: CommandRecord.Outcome, above watermark: SequenceNumber? = nil, at now: Instant
  ) {
    commands.append(
      CommandRecord(
        client: sessions.client(slot), sequence: sessions[slot].sequence, site: site,
        operation: sessions[slot].operation,
        consistency: sessions[slot].consistency, started: sessions[slot].started, ended: now,
        server: sessions[slot].server,
        role: sessions[slot].role, attempts: sessions[slot].attempts, outcome: outcome, weight: weight(slot)))
    if let watermark { sessions[slot].sequence = max(sessions[slot].sequence, watermark) }
    if case .none = sessions[slot].continuation {
      // The common case: there is no further step.
    } else if case .ok(let result) = outcome {
      let sequence = nextSequence(slot)
      if let step = source.next(
        after: sessions[slot].continuation, key: sessions[slot].operation.key, result: result,
        client: sessions.client(slot),
        sequence: sequence)
      {
        guard hasTime(slot, at: now) else { return conclude(slot, .failed, at: now) }
        sessions[slot].repetitions += sessions[slot].attempts - 1
        sessions[slot].startCommand(step.operation, step.continuation, sequence: sequence, at: now)
        return attempt(slot, at: now)
      }
    }
    conclude(slot, OperationRecord.Outcome(outcome), at: now)
  }

  /// Records the end of an operation; its session is free for the next one.
  private mutating func conclude(_ slot: Int, _ outcome: OperationRecord.Outcome, at now: Instant) {
    records.append(
      OperationRecord(
        client: sessions.client(slot), sequence: sessions[slot].first, site: site, kind: sessions[slot].kind,
        key: sessions[slot].key,
        consistency: sessions[slot].consistency, intended: sessions[slot].intended, started: sessions[slot].began,
        ended: now,
        server: sessions[slot].server, role: sessions[slot].role,
        attempts: sessions[slot].repetitions + sessions[slot].attempts, outcome: outcome, weight: weight(slot)))
    sessions.endOperation(slot)
    leaveLane(slot)
    release(slot, at: now)
  }
}

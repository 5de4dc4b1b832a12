import Raft

/// Processes the core's effects: applies entries to the state machine and replies to clients.
extension ReplicaServer {
  mutating func drainNodeEffects(at now: Instant) {
    if !node.effects.messages.isEmpty { Self.move(&node.effects.messages, into: &effects.messages) }
    if !node.effects.writes.isEmpty { Self.move(&node.effects.writes, into: &effects.writes) }
    if !node.effects.reads.isEmpty {
      for outcome in node.effects.reads { reads.recordOutcome(outcome) }
      node.effects.reads.removeAll(keepingCapacity: true)
    }
    if !node.effects.snapshotChunkRequests.isEmpty { supplySnapshotChunks(at: now) }
    if !node.effects.snapshotChunks.isEmpty { stageSnapshotChunks(at: now) }
    if !node.effects.lags.isEmpty { Self.move(&node.effects.lags, into: &effects.lags) }
    if !node.effects.events.isEmpty {
      for event in node.effects.events { handle(event) }
      Self.move(&node.effects.events, into: &effects.events)
    }
  }

  /// Moves a buffer's contents by exchanging buffers when it can. As an instance method it would get a copy of the server.
  private static func move<Element>(
    _ source: inout ContiguousArray<Element>, into target: inout ContiguousArray<Element>
  ) {
    if target.isEmpty {
      swap(&source, &target)
    } else {
      target.append(contentsOf: source)
      source.removeAll(keepingCapacity: true)
    }
  }

  private mutating func handle(_ event: Event) {
    switch event {
    case .roleChanged(let role, _) where role != .leader && !node.plays(.answersOverwritten):
      // This node cannot know whether the next leader commits its pending proposals.
      while let waiting = writes.popFirst() {
        reply(.unknown(leader: node.leader), to: waiting.address, waiting.client, waiting.sequence)
      }
      writes.resetAdmission()
      reads.refuseAll()
    case .leaderChanged: if node.role != .leader { reads.refuseAll() }
    default: break
    }
  }

  /// Applies the unapplied entries up to an index.
  mutating func applyCommitted(through end: LogIndex, at now: Instant) {
    if node.isWitness { return skipCommitted(through: end, at: now) }
    if store.appliesBatches { return applyBatches(through: end, at: now) }
    var index = node.appliedIndex
    while index < end {
      index = index.next
      let entry = node.entry(at: index)
      guard case .command(let bytes) = entry.payload else { continue }
      bytesSinceSnapshot &+= bytes.count
      apply(bytes, at: LogPosition(index: index, term: entry.term))
    }
    node.applied(through: end, at: now)
  }

  /// A witness only counts the bytes of commands, which make its next snapshot due.
  @inline(never)
  private mutating func skipCommitted(through end: LogIndex, at now: Instant) {
    for offset in 0..<(end - node.appliedIndex) {
      bytesSinceSnapshot &+= node.entry(at: node.appliedIndex + offset + 1).cost
    }
    node.applied(through: end, at: now)
  }

  mutating func apply(_ bytes: [UInt8], at position: LogPosition) {
    guard let command = try? ReplicaCommand<State.Input>(decoding: bytes, at: position, cache: settings.commands)
    else {
      return applyShardEntry(bytes, at: position)
    }
    let outcome = execute(command, at: position.index)
    effects.operations += 1
    if settings.reportsApplied, case .executed = outcome {
      effects.applied.append(
        AppliedCommand(client: command.client, sequence: command.sequence, index: position.index))
    }
    if writes.count > 0 { answerWriters(at: position, answer(outcome)) }
  }

  private mutating func applyShardEntry(_ bytes: [UInt8], at position: LogPosition) {
    // Every replica rejects the same bytes: an entry that is not a valid command changes nothing anywhere.
    guard let (answer, operations) = store.applyShardEntry(bytes, at: position.index) else { return }
    effects.operations += operations
    answerWriters(at: position, .sharded(answer))
  }

  /// Replies to the writes that wait for this index or an earlier one. If a different entry was committed in a write's
  /// place, its outcome is unknown.
  mutating func answerWriters(at position: LogPosition, _ outcome: ReplicaReply<State>.Outcome) {
    while let waiting = writes.popFirst(through: position.index) {
      writes.recordCommit(of: waiting, queueing: max(delays.replication, delays.execution), at: clock)
      let isOurs = waiting.position == position || node.plays(.answersOverwritten)
      reply(
        isOurs ? outcome : .unknown(leader: node.leader), to: waiting.address, waiting.client, waiting.sequence)
      effects.replies[effects.replies.count - 1].reply.queueing.raise(to: delays.replication)
    }
  }

  private mutating func execute(_ command: ReplicaCommand<State.Input>, at index: LogIndex) -> SessionOutcome<State> {
    #if Mutants
      if node.plays(.duplicateExecuted) { return store.applyRepeatedly(command, at: index) }
    #endif
    return store.apply(command, at: index)
  }

  private func answer(_ outcome: SessionOutcome<State>) -> ReplicaReply<State>.Outcome {
    switch outcome {
    case .executed(let result), .repeated(let result): .done(result)
    case .sessionExpired(let watermark): .sessionExpired(above: watermark)
    case .moved(let router): .moved(router)
    case .awaited: .busy
    case .stale, .alreadyApplied: .unknown(leader: node.leader)
    }
  }

  /// The index up to which reads may be served.
  private var readableIndex: LogIndex {
    node.plays(.readBeforeApplied) ? LogIndex(.max) : node.appliedIndex
  }

  /// Answers reads until the turn's budget is used up.
  mutating func answerReads() {
    while let (count, verdict) = reads.endReadyBatch(
      applied: readableIndex, additionalKeys: State.Input.additionalLookups)
    {
      for _ in 0..<count { answer(reads.removeFirst(), verdict) }
    }
  }

  @inline(__always)
  mutating func answer(_ read: PendingReads<State.Input.Read>.Waiting, _ verdict: ReadVerdict) {
    if verdict == .served, store.isSharded, let refusal = ReplicaReply<State>.Outcome(store.place(of: read.query)) {
      reply(refusal, to: read.address, read.client, read.sequence)
    } else if verdict == .served, servesReads {
      effects.countRead(read.query)
      reply(.done(store.answer(read.query)), to: read.address, read.client, read.sequence, isDeferredRead: true)
    } else if verdict == .shed {
      reply(.overloaded(retryAfter: settings.shedReadHint), to: read.address, read.client, read.sequence)
    } else {
      reply(.redirect(to: otherLeader), to: read.address, read.client, read.sequence)
    }
  }
}

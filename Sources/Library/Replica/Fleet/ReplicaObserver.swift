import Raft
import RaftStorage

/// An observer that answers reads: its side of the protocol and a copy of the committed state (elastic Raft, 4.3).
///
/// The host drives it like a ``ReplicaServer``. It has no durable state. ReadIndex requests are pipelined, at most one
/// per ``ReplicaSettings/readIndexInterval``, and each also serves the observers that this one feeds.
package struct ReplicaObserver<State: ReplicatedState>: Sendable {
  /// The observer's side of the protocol.
  package internal(set) var node: ObserverNode
  /// The copy of the state.
  package internal(set) var store: State
  /// The effects for the host to execute.
  package var effects = ReplicaEffects<State>()
  package let settings: ReplicaSettings<State>
  /// The last entry that was applied.
  package private(set) var applied: LogPosition = .zero
  /// When ``advance(to:)`` is to be called next.
  package private(set) var nextDeadline: Instant

  var reads: PendingReads<State.Input.Read>
  private var merged: MergedRequests
  /// The leader and the merging source at the end of the last turn.
  private var route: (leader: NodeID?, source: NodeID?)
  /// Nil if read leases are off.
  var leased: LeasedReads<State>?
  private var backlog = ExecutionBacklog()
  var arriving: RestoringSnapshot<State>?
  var source: ObserverSnapshots
  /// The core's effects while they are processed; kept for its buffers.
  private var taken = ObserverEffects()
  #if Mutants
    /// The mutant that the observer runs; set only by the fuzzer.
    var mutant: Mutant?
    var lastIndex: LogIndex?
  #endif

  /// Starts an observer with an empty state. `raft` bounds what it sends to other observers.
  ///
  /// The seed of `random` must differ between starts. A node without a disk cannot be sure that its incarnation does, and a late
  /// reply to an earlier process must match no read of this one.
  package init(
    id: NodeID, incarnation: Incarnation, observer: ObserverSettings, settings: ReplicaSettings<State>,
    raft: Settings = Settings(), sources: [NodeID], random: RandomSource, now: Instant
  ) {
    self.settings = settings
    store = State(settings.state.inMemory)
    var random = random
    reads = PendingReads<State.Input.Read>(firstID: random.next() >> 1, readsPerTurn: settings.readsPerTurn)
    merged = MergedRequests(timeout: settings.readTimeout, capacity: settings.maximumPending)
    node = ObserverNode(id: id, incarnation: incarnation, settings: observer, sources: sources, now: now)
    leased = LeasedReads(id: id, incarnation: incarnation, raft, now: now)
    node.serveFeeds(raft, retaining: settings.maximumRetainedBytes)
    source = ObserverSnapshots(
      RetainedSnapshots(model: settings.snapshotModel, transfers: raft.maximumConcurrentTransfers))
    nextDeadline = node.nextDeadline
  }

  /// Call it before any input if the initial state is that of the log up to `position`, so that it need not be fetched.
  package mutating func start(after position: LogPosition) {
    applied = position
    node.start(after: position)
  }

  #if Mutants
    /// Runs a mutant from now on.
    package mutating func play(_ mutant: Mutant) {
      self.mutant = mutant
      node.play(mutant)
      leased?.holder.mutant.tag = mutant.tag
    }
  #endif

  /// The last index of the incoming snapshot; nil if there is none.
  package var incomingSnapshot: LogIndex? { mutating get { node.incomingSnapshot } }

  // MARK: Inputs

  package mutating func receive(_ envelope: Envelope, at now: Instant) {
    leased?.holder.receive(envelope, at: now)
    guard case .readIndexRequest(let request) = envelope.message else { return node.receive(envelope, at: now) }
    guard envelope.to == node.id, envelope.from != node.id else { return }
    var servedBy = reads.nextID
    #if Mutants
      if mutant == .mergesIntoSentRequest, reads.newestUnanswered != nil { servedBy.rawValue -= 1 }
    #endif
    merged.append(request.id, from: envelope.from, servedBy: servedBy, at: now)
  }

  /// Replaces the candidate feed sources. Ties are broken by the observer's ID, so that observers that start together
  /// do not all choose the same source.
  package mutating func setCandidates(_ candidates: [FeedCandidate]) {
    let first = node.id.slot % max(1, candidates.count)
    node.setCandidates(Array(candidates[first...] + candidates[..<first]))
    nextDeadline = min(nextDeadline, node.nextDeadline)
  }

  package mutating func setEgressStatus(_ status: EgressStatus) { node.setEgressStatus(status) }

  /// Reports that a state of `effects.frozen` was encoded; nil if that failed.
  package mutating func snapshotEncoded(_ save: SnapshotSave?, at now: Instant) {
    source.finish(save, &node, discarding: &effects.discarded, at: now)
  }

  /// Drops the entries before `first`; observers that still need them get a snapshot.
  package mutating func dropEntries(before first: LogIndex) { node.dropEntries(before: first) }

  /// Redirects its downstream observers to other sources, because it is about to be shut down.
  package mutating func retire() { node.stopServingFeeds() }

  /// Reports that the connection to a node is closed, so that reads need not wait for the source timeout.
  package mutating func connectionLost(to source: NodeID, at now: Instant) { node.connectionLost(to: source, at: now) }

  /// Tells the server that time has passed ``nextDeadline``.
  package mutating func advance(to now: Instant) {
    if now >= node.nextDeadline { node.advance(to: now) }
    let wasPaused = now - settings.readTimeout / 2 > reads.deadline
    let index = reads.oldestIndex
    // Reads that timed out suggest that the known leader or the source is stale.
    guard reads.expire(at: now, applied: applied.index) else { return }
    // Later batches went to the same leader, and each timeout would switch the source again.
    _ = reads.expire(at: .distantFuture, applied: applied.index)
    // A local pause or a snapshot in flight is not the source's fault, and another source may be across the WAN.
    guard !wasPaused, node.incomingSnapshot == nil else { return }
    // Entries that were in flight when the leader failed do not count.
    let since = now - settings.readTimeout / 2
    guard let index else { return node.recordSilentLeader(since: since) }
    // Otherwise older reads only waited for this observer's CPU.
    if index > applied.index { node.recordLateEntries(since: since, at: now) }
  }

  /// Handles a client's request; the reply goes to `address`. Writes are for the leader.
  package mutating func receive(_ request: ReplicaRequest<State>, from address: ClientAddress, at now: Instant) {
    guard let query = request.operation.query, node.isReady else {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    if store.isSharded, let refusal = ReplicaReply<State>.Outcome(store.place(of: query)) {
      return reply(refusal, to: address, request.client, request.sequence)
    }
    if mayServeAtOnce(request, at: now) { return serve(query, to: address, request.client, request.sequence) }
    // The read would wait for the whole transfer, while other replicas can answer now.
    guard node.isCaughtUp else {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    guard reads.load + (leased?.count ?? 0) < settings.maximumPendingReads else {
      return reply(.busy, to: address, request.client, request.sequence)
    }
    leased?.recordRead(request.consistency, isLeader: false, at: now)
    store.prefetch(query)
    reads.append(
      PendingReads<State.Input.Read>.Waiting(
        address: address, client: request.client, sequence: request.sequence, query: query,
        weight: settings.weight(of: address)))
  }

  private mutating func mayServeAtOnce(_ request: ReplicaRequest<State>, at now: Instant) -> Bool {
    #if Mutants
      if mutant == .observerReusesIndex, let lastIndex, applied.index >= lastIndex { return true }
    #endif
    return reads.mayServeAtOnce(request.consistency, boundedAge: settings.boundedAge, at: now)
  }

  /// Ends a turn: applies entries, requests read indexes, and serves the reads that are ready.
  package mutating func endTurn(at now: Instant) {
    node.endTurn(at: now)
    leased?.route(&reads, of: store, applied: applied.index, leader: node.leader, in: node.term, at: now)
    // Requests on the previous route may never be answered, and clients that have timed out send no further reads.
    if exchange(&route, with: (node.leader, node.mergingSource)) != route, node.leader != nil,
      reads.count > 0 || !merged.isEmpty
    {
      requestReadIndex(at: now)
    }
    // A read index that arrived in this turn allows the next request to be sent.
    repeat {
      if nextReadIndexRequest(at: now) <= now { requestReadIndex(at: now) }
      while !node.effects.isEmpty { drainNodeEffects(at: now) }
      answerReads()
    } while nextReadIndexRequest(at: now) <= now
    if source.needsAttention(&node, at: now) { source.attend(to: &node, store, at: applied, &effects, now: now) }
    nextDeadline = min(node.nextDeadline, reads.deadline, nextReadIndexRequest(at: now))
    backlog.endTurn(leaving: reads.turnsLeft(applied: applied.index), &effects.replies, at: now)
    if reads.budget.renew(counting: &effects.bundledReads) { nextDeadline = min(nextDeadline, now) }
    if leased != nil { endLeasedTurn() }
  }

  /// Not inlined, because moving the lease state out of `self` would cost every turn, even without leases.
  @inline(never)
  private mutating func endLeasedTurn() {
    guard var leased = self.leased.take() else { return }
    leased.collect(applied: applied.index)
    for read in leased.ready { answer(read, .served) }
    leased.endTurn(sending: &effects.messages)
    (nextDeadline, self.leased) = (min(nextDeadline, leased.holder.deadline), leased)
  }

  /// When the next ReadIndex request is due.
  private mutating func nextReadIndexRequest(at now: Instant) -> Instant {
    guard reads.needsIndex || merged.awaits(reads.nextID) else { return .distantFuture }
    return reads.earliestRequest(interval: settings.readIndexInterval, at: now)
  }

  private mutating func requestReadIndex(at now: Instant) {
    node.requestReadIndex(reads.ask(at: now, deadline: now + settings.readTimeout), at: now)
  }

  // MARK: Applying the feed

  private mutating func drainNodeEffects(at now: Instant) {
    swap(&taken, &node.effects)
    effects.messages.append(contentsOf: taken.messages)
    for run in taken.entries { apply(run) }
    for outcome in taken.reads {
      reads.recordOutcome(outcome)
      if outcome.id.rawValue < reads.nextID.rawValue {
        merged.answer(with: outcome, as: node.id, in: node.term, into: &effects.messages)
      }
      #if Mutants
        lastIndex = outcome.index ?? lastIndex
      #endif
    }
    for chunk in taken.snapshotChunks { stage(chunk, at: now) }
    for request in taken.snapshotChunkRequests { source.supply(request, to: &node, at: now) }
    if !taken.snapshotChunkRequests.isEmpty { taken.snapshotChunkRequests.removeAll(keepingCapacity: true) }
    if !taken.messages.isEmpty { taken.messages.removeAll(keepingCapacity: true) }
    if !taken.entries.isEmpty { taken.entries.removeAll(keepingCapacity: true) }
    if !taken.reads.isEmpty { taken.reads.removeAll(keepingCapacity: true) }
    if !taken.snapshotChunks.isEmpty { taken.snapshotChunks.removeAll() }
  }

  private mutating func apply(_ run: CommittedRun) {
    // A snapshot that was restored meanwhile covers what came before it.
    guard run.previous == applied else { return }
    for entry in run.entries {
      applied = LogPosition(index: applied.index.next, term: entry.term)
      if settings.reportsObserved { effects.observed.append(ObservedEntry(position: applied, entry: entry)) }
      guard case .command(let bytes) = entry.payload else { continue }
      if let command = try? ReplicaCommand<State.Input>(decoding: bytes, at: applied, cache: settings.commands) {
        _ = store.apply(command, at: applied.index)
      } else if store.applyShardEntry(bytes, at: applied.index) == nil {
        continue
      }
      effects.operations += 1
    }
  }

  private mutating func stage(_ chunk: FeedSnapshot, at now: Instant) {
    let description = chunk.snapshot.value
    guard node.isAwaiting(description) else { return }
    if let model = settings.snapshotModel {
      guard chunk.isLast else { return }
      guard let state = model.state(at: description.last.index) else {
        return node.snapshotRefused(description, at: now)
      }
      store = state.store as! State
      return finishInstalling(description, at: now)
    }
    guard chunk.offset <= settings.maximumSnapshotBytes - chunk.bytes.count else {
      if let arriving = arriving.take() { effects.discarded.append(arriving) }
      return node.snapshotRefused(description, at: now)
    }
    if chunk.offset == 0 {
      if let arriving { effects.discarded.append(arriving) }
      arriving = RestoringSnapshot<State>(
        description: description,
        restorer: StateRestorer<State>(settings.state.inMemory))
    }
    guard var snapshot = arriving, snapshot.description == description, snapshot.received == chunk.offset else {
      return
    }
    arriving = nil
    do throws(SnapshotError) {
      try snapshot.restorer.consume(chunk.bytes)
      snapshot.received += chunk.bytes.count
      if !chunk.isLast {
        arriving = snapshot
        return
      }
      let restored = try snapshot.restorer.finish()
      effects.discarded.append(store)
      store = restored
    } catch {
      return node.snapshotRefused(description, at: now)
    }
    finishInstalling(description, at: now)
  }

  private mutating func finishInstalling(_ description: SnapshotDescription, at now: Instant) {
    applied = description.last
    node.snapshotInstalled(description, at: now)
  }

  // MARK: Replies

  private mutating func serve(
    _ query: State.Input.Read, to address: ClientAddress, _ client: ClientID, _ sequence: SequenceNumber
  ) {
    effects.countRead(query)
    reply(.done(store.answer(query)), to: address, client, sequence)
  }

  /// Answers reads until the turn's budget is used up.
  private mutating func answerReads() {
    var readable = applied.index
    #if Mutants
      if mutant == .observerReadsEarly { readable = LogIndex(.max) }
    #endif
    while let (count, verdict) = reads.endReadyBatch(applied: readable, additionalKeys: State.Input.additionalLookups) {
      for _ in 0..<count { answer(reads.removeFirst(), verdict) }
    }
  }

  private mutating func answer(_ read: PendingReads<State.Input.Read>.Waiting, _ verdict: ReadVerdict) {
    if verdict == .served, store.isSharded, let refusal = ReplicaReply<State>.Outcome(store.place(of: read.query)) {
      reply(refusal, to: read.address, read.client, read.sequence)
    } else if verdict == .served {
      serve(read.query, to: read.address, read.client, read.sequence)
    } else if verdict == .shed {
      reply(.overloaded(retryAfter: settings.shedReadHint), to: read.address, read.client, read.sequence)
    } else {
      reply(.redirect(to: node.leader), to: read.address, read.client, read.sequence)
    }
  }

  private mutating func reply(
    _ outcome: ReplicaReply<State>.Outcome, to address: ClientAddress, _ client: ClientID, _ sequence: SequenceNumber
  ) {
    effects.replies.append(
      RoutedReply<State>(
        to: address, reply: ReplicaReply<State>(client: client, sequence: sequence, outcome: outcome, role: .observer)))
  }
}

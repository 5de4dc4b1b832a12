import Raft
import RaftKeyValue

/// An observer that answers reads: its side of the protocol and a copy of the committed state (elastic Raft, 4.3).
///
/// The host treats it as it treats ``Server``. Nothing of it is durable. ReadIndex requests are pipelined, one for each
/// ``ServerSettings/readIndexInterval`` at most: the leader's cost grows with observers, not with reads.
@usableFromInline
package struct ObserverServer: Sendable {
  /// The observer's side of the protocol.
  package internal(set) var node: ObserverNode
  /// The copy of the state.
  package internal(set) var store: Store
  /// What the host is to do.
  @usableFromInline package var effects = ServerEffects()
  /// How the server answers.
  package let settings: ServerSettings
  /// The last entry that was applied.
  package private(set) var applied: LogPosition = .zero
  /// When ``advance(to:)`` is to be called next.
  @usableFromInline package private(set) var nextDeadline: Instant

  var reads: PendingReads
  var arriving: RestoringSnapshot?
  /// What the node wanted, while it is carried out; kept for the sake of its buffers.
  private var taken = ObserverEffects()
  #if Mutants
    /// The known-bad variant that the observer plays; none but under the fuzzer.
    var mutant: Mutant?
    var lastIndex: LogIndex?
  #endif

  /// Starts an observer with nothing; `incarnation` must differ between starts.
  package init(
    id: NodeID, incarnation: Incarnation, observer: ObserverSettings, settings: ServerSettings, sources: [NodeID],
    now: Instant
  ) {
    self.settings = settings
    store = Store(limits: settings.limits, prepared: settings.prepared, machine: settings.machine)
    reads = PendingReads(firstID: incarnation.rawValue << 40)
    node = ObserverNode(id: id, incarnation: incarnation, settings: observer, sources: sources, now: now)
    nextDeadline = node.nextDeadline
  }

  #if Mutants
    /// Plays a known-bad variant from now on; for checking the checkers only.
    package mutating func play(_ mutant: Mutant) { self.mutant = mutant }
  #endif

  /// The last entry of the snapshot that is arriving; nil when none is.
  package var incomingSnapshot: LogIndex? { mutating get { node.incomingSnapshot } }

  // MARK: Inputs

  /// Takes a message.
  package mutating func receive(_ envelope: Envelope, at now: Instant) { node.receive(envelope, at: now) }

  /// Replaces the nodes to take a feed from, nearest first.
  package mutating func setSources(_ nodes: [NodeID]) { node.setSources(nodes) }

  /// Tells the server that time has passed ``nextDeadline``.
  package mutating func advance(to now: Instant) {
    if now >= node.nextDeadline { node.advance(to: now) }
    // Reads that waited in vain show that the leader or the source is not what it seems.
    guard reads.expire(at: now) else { return }
    // The batches behind them asked the same leader, and each would change the source again.
    reads.expireAll()
    node.noteLagging(at: now)
  }

  /// Takes a client's request; the answer goes to `address`. Writes are for the leader.
  package mutating func receive(_ request: ClientRequest, from address: ClientAddress, at now: Instant) {
    guard let query = request.operation.query, applied.index > .zero else {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    if store.isSharded, let refusal = store.refusal(of: query) {
      return reply(refusal, to: address, request.client, request.sequence)
    }
    if mayServeAtOnce(request, at: now) { return serve(query, to: address, request.client, request.sequence) }
    // The read would wait for the whole transfer, while other replicas can answer now.
    guard node.incomingSnapshot == nil else {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    guard reads.count < settings.maximumPending else {
      return reply(.busy, to: address, request.client, request.sequence)
    }
    reads.append(
      PendingReads.Waiting(address: address, client: request.client, sequence: request.sequence, query: query))
  }

  private func mayServeAtOnce(_ request: ClientRequest, at now: Instant) -> Bool {
    #if Mutants
      if mutant == .observerReusesIndex, let lastIndex, applied.index >= lastIndex { return true }
    #endif
    return reads.mayServeAtOnce(request.consistency, settings: settings, at: now)
  }

  /// Ends a turn: entries are applied, reads get an index, and what can be answered is.
  package mutating func endTurn(at now: Instant) {
    // An index that arrived in this turn lets the next request leave.
    repeat {
      if nextReadIndexRequest <= now,
        let id = reads.ask(at: now, deadline: now + .milliseconds(settings.readTimeoutMilliseconds))
      {
        node.requestReadIndex(id, at: now)
      }
      while !node.effects.isEmpty { takeNodeEffects(at: now) }
      answerReads()
    } while nextReadIndexRequest <= now
    nextDeadline = min(node.nextDeadline, reads.deadline, nextReadIndexRequest)
  }

  /// When the reads without a batch may ask for their index.
  private var nextReadIndexRequest: Instant {
    mutating get {
      guard reads.unasked > 0 else { return .distantFuture }
      guard let asked = reads.newestUnanswered else { return Instant(nanoseconds: .min) }
      return asked + settings.readIndexInterval
    }
  }

  // MARK: From the feed to the state

  private mutating func takeNodeEffects(at now: Instant) {
    swap(&taken, &node.effects)
    effects.messages.append(contentsOf: taken.messages)
    for run in taken.entries { apply(run) }
    for outcome in taken.reads {
      reads.take(outcome)
      #if Mutants
        lastIndex = outcome.index ?? lastIndex
      #endif
    }
    for chunk in taken.snapshotChunks { stage(chunk, at: now) }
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
      if let command = try? Command(decoding: bytes) {
        _ = store.apply(command, at: applied.index)
      } else if let command = try? ShardCommand(decoding: bytes) {
        _ = store.apply(command, at: applied.index)
      } else {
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
      store = state.store
      return noteInstalled(description, at: now)
    }
    guard chunk.offset <= settings.maximumSnapshotBytes - chunk.bytes.count else {
      if let arriving = arriving.take() { effects.discarded.append(arriving) }
      return node.snapshotRefused(description, at: now)
    }
    if chunk.offset == 0 {
      if let arriving { effects.discarded.append(arriving) }
      arriving = RestoringSnapshot(
        description: description,
        restorer: SnapshotRestorer(limits: settings.limits, prepared: settings.prepared, machine: settings.machine))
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
    noteInstalled(description, at: now)
  }

  private mutating func noteInstalled(_ description: SnapshotDescription, at now: Instant) {
    applied = description.last
    node.snapshotInstalled(description, at: now)
  }

  // MARK: Answers

  private mutating func serve(_ query: Query, to address: ClientAddress, _ client: ClientID, _ sequence: SequenceNumber)
  {
    effects.countRead(query)
    reply(.done(store.answer(query)), to: address, client, sequence)
  }

  private mutating func answerReads() {
    var readable = applied.index
    #if Mutants
      if mutant == .observerReadsEarly { readable = LogIndex(.max) }
    #endif
    while let (count, isServed) = reads.endReadyBatch(applied: readable) {
      for _ in 0..<count { answer(reads.removeFirst(), isServed: isServed) }
    }
  }

  private mutating func answer(_ read: PendingReads.Waiting, isServed: Bool) {
    if isServed, store.isSharded, let refusal = store.refusal(of: read.query) {
      reply(refusal, to: read.address, read.client, read.sequence)
    } else if isServed {
      serve(read.query, to: read.address, read.client, read.sequence)
    } else {
      reply(.redirect(to: node.leader), to: read.address, read.client, read.sequence)
    }
  }

  private mutating func reply(
    _ outcome: ClientReply.Outcome, to address: ClientAddress, _ client: ClientID, _ sequence: SequenceNumber
  ) {
    effects.replies.append(
      AddressedReply(
        to: address, reply: ClientReply(client: client, sequence: sequence, outcome: outcome, role: .observer)))
  }
}

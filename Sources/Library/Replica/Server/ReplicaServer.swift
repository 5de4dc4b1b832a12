import Raft
import RaftStorage

/// A member of a group: the consensus core, a replicated state and its sessions, without I/O.
///
/// The same code runs under the simulation and on real sockets. The host calls inputs, then ``endTurn(at:)``, then
/// drains ``effects``: sends messages and replies, makes writes and snapshots durable in order and reports them.
/// A command is answered once it is applied, a linearizable read once its read index is (thesis, 6.3 and 6.4).
package struct ReplicaServer<State: ReplicatedState>: Sendable {
  /// The consensus core.
  package internal(set) var node: RaftNode
  package internal(set) var store: State
  /// The effects for the host to execute.
  package var effects = ReplicaEffects<State>()
  package let settings: ReplicaSettings<State>
  /// When ``advance(to:)`` is to be called next, as of the end of the last turn. Cached, since hosts read it often.
  package private(set) var nextDeadline: Instant
  /// The time since 1970 at ``Instant/zero`` by this machine's wall clock; the host updates it periodically.
  package var calendar = TimeSpan.zero

  private let mayFail: Bool
  var writes: PendingWrites
  /// How long writes queue before they commit, and before they are applied.
  var delays = (replication: TimeSpan.zero, execution: TimeSpan.zero)
  private var nextMeasurement = Instant(nanoseconds: .min)
  private var backlog = ExecutionBacklog()
  /// The time of the latest request or turn.
  var clock: Instant
  var reads: PendingReads<State.Input.Read>
  /// Nil if read leases are off.
  var leased: LeasedReads<State>?
  let hasReadLeases: Bool
  /// Commands that a user's state machine is about to be given; empty between turns.
  var batch = MachineBatch()
  var snapshots: RetainedSnapshots
  /// When the node is next told the sizes of the state and of the latest snapshot.
  var nextSizeReport = Instant(nanoseconds: .min)
  /// The bytes of commands applied since the last snapshot.
  var bytesSinceSnapshot = 0
  /// No snapshot is taken before this entry was applied.
  var nextSnapshot = LogIndex.zero
  /// Whether a locally taken snapshot is being written to disk.
  var isSavingSnapshot = false
  var arrival = SnapshotArrival<State>.nothing
  /// Why a snapshot's file could not be read or written, which stops the server permanently; nil while it can. A
  /// string, since every turn checks it and would copy an error to do so.
  var snapshotFailure: String?
  /// The last entry that only advances the state's clock.
  var passing: LogPosition?
  /// No such entry is retried before this time, since the log rejected the last one.
  var passingPause = Instant.zero

  /// Starts a server from what its disk holds; `incarnation` must differ between starts.
  ///
  /// Throws ``ServerStartError`` if the disk's contents cannot be trusted.
  package init(
    id: NodeID, state: DurableState, snapshot: SnapshotBytes?, raft: Settings, settings: ReplicaSettings<State>,
    random: RandomSource, incarnation: UInt64, now: Instant
  ) throws(ServerStartError) {
    self.settings = settings
    mayFail = settings.state.mayFail
    clock = now
    snapshots = RetainedSnapshots(model: settings.snapshotModel, transfers: raft.maximumConcurrentTransfers)
    writes = PendingWrites(maximumQueueing: settings.maximumQueueing)
    reads = PendingReads<State.Input.Read>(firstID: incarnation << 40, readsPerTurn: settings.readsPerTurn)
    hasReadLeases = raft.readLeases != nil
    leased = LeasedReads(id: id, incarnation: Incarnation(incarnation), raft, now: now)
    if let snapshot {
      let save = SnapshotSave(description: state.snapshot, content: snapshot, replacesLog: false)
      store = try Self.restore(save.content, settings)
      _ = snapshots.add(save) { _ in false }
    } else {
      guard state.snapshot.last.index == .zero else { throw .snapshotMissing(last: state.snapshot.last.index) }
      store = State(settings.state)
    }
    if let failure = store.failure { throw .storeFailed(failure) }
    do {
      node = try RaftNode(id: id, state: state, settings: raft, random: random, now: now)
    } catch {
      throw .recovery(error)
    }
    nextDeadline = node.nextDeadline
  }

  #if Mutants
    /// Runs a mutant from now on.
    package mutating func play(_ mutant: Mutant) {
      node.play(mutant)
      leased?.holder.mutant.tag = mutant.tag
    }
  #endif

  /// Sets the members' localities, by slot.
  package mutating func setLocalities(_ localities: ContiguousArray<Locality?>) { node.setLocalities(localities) }

  /// Reports the state of the host's network interface; see `RaftNode.setEgressStatus(_:)`.
  package mutating func setEgressStatus(_ status: EgressStatus) { node.setEgressStatus(status) }

  /// Reports the host's queues before a turn ends: that of its disk, and on request that of its connection to a node.
  @inline(__always)
  package mutating func recordQueues(disk: TimeSpan, at now: Instant, sendDelay: (NodeID) -> TimeSpan) {
    node.diskDelay = disk
    guard writes.count > 0, now >= nextMeasurement else { return }
    nextMeasurement = now + .milliseconds(5)
    delays.replication = node.replicationDelay(sendDelay: sendDelay)
  }

  /// Checks the node's own invariants in place.
  package mutating func check(with invariants: inout Invariants) -> String? { node.check(with: &invariants) }

  /// Gives a closure in-place access to the node. Passing a node between modules copies it, which costs more than most
  /// checks.
  package mutating func withNode<Result>(_ look: (UnsafePointer<RaftNode>) -> Result) -> Result {
    withUnsafePointer(to: &node) { look($0) }
  }

  /// Whether entries are waiting for the disk or, on a leader, for their commit, or reads are waiting for a read index.
  var isBlockedOnIO: Bool {
    // Mutating, since the server would be copied otherwise.
    mutating get {
      let last = node.lastPosition.index
      return node.durableIndex < last || (node.role == .leader && node.commitIndex < last) || reads.count > 0
    }
  }

  // MARK: Inputs

  /// Handles a message from another member.
  package mutating func receive(_ envelope: consuming Envelope, at now: Instant) {
    if hasReadLeases { leased?.holder.receive(envelope, at: now) }
    node.receive(consuming: envelope, at: now)
  }

  /// Tells the server that time has passed ``nextDeadline``.
  package mutating func advance(to now: Instant) {
    if now >= node.nextDeadline { node.advance(to: now) }
    _ = reads.expire(at: now, applied: node.appliedIndex)
  }

  /// Reports that all writes up to `sequence` are durable.
  package mutating func writesCompleted(through sequence: WriteSequence, at now: Instant) {
    node.writesCompleted(through: sequence, at: now)
  }

  /// Reports that a write or a snapshot could not be made durable: the server stops permanently and sends nothing more.
  package mutating func writeFailed(at now: Instant) { node.writeFailed(at: now) }

  /// Reports whether the disk is down to its reserve. While it is, the server rejects writes, and leads only if no
  /// other voter can.
  package mutating func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant) {
    node.setStorageNearlyFull(isNearlyFull, at: now)
    // Without writes no snapshot would become due, yet the uncompacted log may be what fills the disk.
    if isNearlyFull, settings.snapshotEvery > 0 { _ = takeSnapshot() }
  }

  /// Handles a client's request; the reply goes to `address`.
  package mutating func receive(_ request: ReplicaRequest<State>, from address: ClientAddress, at now: Instant) {
    guard node.fault == nil else { return }
    clock = now
    if let query = request.operation.query {
      admitRead(request, query, from: address, at: now)
    } else {
      admitWrite(request, from: address, at: now)
    }
  }

  /// Ends a turn: sends batches, applies committed entries, and replies to the requests that are ready.
  package mutating func endTurn(at now: Instant) {
    guard node.fault == nil else { return fallSilent() }
    clock = now
    if hasReadLeases { routeLeasedReads(at: now) }
    if reads.needsIndex { requestReadIndexIfDue(at: now) }
    if store.isTimed { passTimeIfDue(at: now) }
    node.endTurn(at: now)
    let lastOfTurn = node.appliedIndex + settings.operationsPerTurn
    while true {
      drainNodeEffects(at: now)
      let (before, applicable) = (node.appliedIndex, min(node.applicableIndex, lastOfTurn))
      if applicable > before { applyCommitted(through: applicable, at: now) }
      if reads.mayHaveReady { answerReads() }
      if node.appliedIndex == before && !node.hasOwnEffects { break }
      node.endTurn(at: now)
    }
    if hasReadLeases { answerLeasedReads() }
    snapshotIfDue()
    if now >= nextSizeReport || node.isTransferringState { attendToTransfers(at: now) }
    if (mayFail && storeFailure != nil) || snapshotFailure != nil {
      // Stop before emitting any effect that depends on a state that could not be read or written.
      node.stateMachineFailed(at: now)
      return fallSilent()
    }
    nextDeadline = min(node.nextDeadline, reads.deadline)
    if reads.needsIndex {
      nextDeadline = min(nextDeadline, reads.earliestRequest(interval: settings.readIndexInterval, at: now))
    }
    if hasReadLeases, let deadline = leased?.holder.deadline { nextDeadline = min(nextDeadline, deadline) }
    let unapplied = node.appliedIndex == lastOfTurn ? max(0, node.applicableIndex - lastOfTurn) : 0
    let turns = max(Double(unapplied) / Double(settings.operationsPerTurn), reads.turnsLeft(applied: node.appliedIndex))
    delays.execution = backlog.endTurn(leaving: turns, &effects.replies, at: now)
    if reads.budget.renew(counting: &effects.bundledReads) || node.appliedIndex == lastOfTurn { nextDeadline = now }
    if store.isTimed { nextDeadline = min(nextDeadline, passingDeadline) }
  }

  /// A leader batches reads by its rounds. Other members batch them here, or the leader would get a request for each turn.
  private mutating func requestReadIndexIfDue(at now: Instant) {
    if node.role != .leader {
      drainNodeEffects(at: now)
      guard reads.earliestRequest(interval: settings.readIndexInterval, at: now) <= now else { return }
    }
    node.requestReadIndex(reads.ask(at: now, deadline: now + settings.readTimeout), at: now)
  }

  /// Why the state can no longer be read or written, which stops the server permanently; nil while it can.
  package var storeFailure: StateFailure? {
    if let failure = store.failure { return failure }
    guard case .snapshot(let arriving) = arrival else { return nil }
    return arriving.restored?.failure
  }

  /// Why the server's state machine stopped permanently; nil if it has not.
  package var failureReason: String? { storeFailure.map { "\($0)" } ?? snapshotFailure }

  /// Discards the pending effects of a server whose node has stopped, except the report of the fault.
  private mutating func fallSilent() {
    var events = effects.events
    events.append(contentsOf: node.effects.events)
    node.effects.removeAll()
    effects.removeAll()
    effects.events = events
    nextDeadline = .distantFuture
  }

  // MARK: Requests

  @inline(__always)
  var servesReads: Bool { !node.isWitness || node.plays(.witnessServesReads) }

  /// Where to send a client that this server does not serve.
  @inline(__always)
  var otherLeader: NodeID? { node.role == .leader ? nil : node.leader }

  private mutating func admitRead(
    _ request: ReplicaRequest<State>, _ query: State.Input.Read, from address: ClientAddress, at now: Instant
  ) {
    if store.isSharded, let refusal = ReplicaReply<State>.Outcome(store.place(of: query)) {
      return reply(refusal, to: address, request.client, request.sequence)
    }
    // A node that joins has no state to read, or a very old one.
    if node.isJoining || !servesReads {
      return reply(.redirect(to: otherLeader), to: address, request.client, request.sequence)
    }
    // A former leader that serves no follower reads must not keep renewing its freshness.
    let renews = node.role == .leader || settings.servesFollowerReads
    if reads.mayServeAtOnce(request.consistency, boundedAge: settings.boundedAge, renews: renews, at: now)
      || node.plays(.readsWithoutIndex)
    {
      effects.countRead(query)
      reply(.done(store.answer(query)), to: address, request.client, request.sequence)
      return
    }
    guard node.role == .leader || (settings.servesFollowerReads && node.leader != nil) else {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    // The read would wait for the whole transfer, while other replicas can answer now.
    if case .snapshot = arrival, node.incomingSnapshot != nil {
      return reply(.redirect(to: node.leader), to: address, request.client, request.sequence)
    }
    guard reads.load + (hasReadLeases ? leased?.count ?? 0 : 0) < settings.maximumPendingReads else {
      return reply(.busy, to: address, request.client, request.sequence)
    }
    if hasReadLeases { leased?.recordRead(request.consistency, isLeader: node.role == .leader, at: now) }
    store.prefetch(query)
    reads.append(
      PendingReads<State.Input.Read>.Waiting(
        address: address, client: request.client, sequence: request.sequence, query: query,
        weight: settings.weight(of: address)))
  }

  private mutating func admitWrite(_ request: ReplicaRequest<State>, from address: ClientAddress, at now: Instant) {
    guard node.role == .leader, !node.isWitness else {
      return reply(.redirect(to: otherLeader), to: address, request.client, request.sequence)
    }
    // A retry of an applied command needs no second entry: the first is committed.
    if !node.plays(.duplicateExecuted), let outcome = store.recall(request.client, request.sequence),
      let result = outcome.result
    {
      return reply(.done(result), to: address, request.client, request.sequence)
    }
    if writes.attachRetry(request.client, request.sequence, from: address, at: now) { return }
    if store.isSharded, let refusal = ReplicaReply<State>.Outcome(store.place(of: request.operation)) {
      return reply(refusal, to: address, request.client, request.sequence)
    }
    if request.operation.isTimed { return proposeTimed(request, from: address, at: now) }
    // A state without a state machine rejects such a command, which needs no entry.
    if !store.appliesBatches, request.operation.batchedCommand != nil {
      return reply(.done(store.execute(request.operation)), to: address, request.client, request.sequence)
    }
    let command = ReplicaCommand<State.Input>(
      client: request.client, sequence: request.sequence, operation: request.operation)
    let last = node.lastPosition.index
    propose(
      command.encoded(), for: request.client, request.sequence, from: address, weight: settings.weight(of: address))
    if hasReadLeases { declareFootprint(of: request.operation, ifProposedAfter: last) }
  }

  /// Appends a command to the leader's log, and replies when it is applied or if it cannot be appended.
  @inline(__always)
  package mutating func propose(
    _ command: @autoclosure () -> [UInt8], for client: ClientID, _ sequence: SequenceNumber,
    from address: ClientAddress, weight: Int = 1
  ) {
    guard writes.count < settings.maximumPending, !node.isStorageNearlyFull else {
      return reply(.busy, to: address, client, sequence)
    }
    if let hint = writes.retryHint(queueing: delays.replication) {
      return reply(.overloaded(retryAfter: hint), to: address, client, sequence)
    }
    do {
      let position = try weight > 1 ? proposeBundle(command(), weight: weight) : node.propose(command())
      writes.append(
        PendingWrites.Waiting(
          position: position, admitted: clock, address: address, client: client, sequence: sequence, weight: weight))
    } catch {
      switch error {
      case .notLeader(let hint): reply(.redirect(to: hint), to: address, client, sequence)
      case .transferring(let target): reply(.redirect(to: target), to: address, client, sequence)
      case .removed: reply(.redirect(to: nil), to: address, client, sequence)
      case .logFull: reply(.busy, to: address, client, sequence)
      }
    }
  }

  package mutating func reply(
    _ outcome: ReplicaReply<State>.Outcome, to address: ClientAddress, _ client: ClientID, _ sequence: SequenceNumber,
    isDeferredRead: Bool = false
  ) {
    effects.replies.append(
      RoutedReply<State>(
        to: address,
        reply: ReplicaReply<State>(client: client, sequence: sequence, outcome: outcome, role: .member(node.role)),
        isDeferredRead: isDeferredRead)
    )
  }

  // MARK: Administration

  /// Appends a configuration change to the leader's log. See `RaftNode.requireSuccessor(for:)`, which only fuzzers skip.
  package mutating func propose(_ change: ConfigurationChange, requiresSuccessor: Bool = true)
    throws(ConfigurationRefusal)
    -> LogPosition
  {
    if requiresSuccessor { try node.requireSuccessor(for: change) }
    return try node.propose(change)
  }

  /// Asks the node to campaign now, unless it knows a leader.
  package mutating func campaign(at now: Instant) { node.campaign(at: now) }

  /// Tells the server that its machine is about to be shut down: it leads only while no voter that is staying can take
  /// over.
  package mutating func prepareToLeave(at now: Instant) { node.prepareToLeave(at: now) }

  /// Tells the server that its process is about to exit.
  package mutating func prepareToStop(at now: Instant, isConnected: (NodeID) -> Bool) {
    node.prepareToStop(at: now, isConnected: isConnected)
  }

  /// Whether the node's storage is a copy that no leader has confirmed yet.
  package var isProvisional: Bool {
    mutating get { node.isProvisional }
    set { node.isProvisional = newValue }
  }

  /// Sets the node's priority as leader, from the next heartbeat on.
  package mutating func setPriority(_ priority: UInt8) { node.priority = priority }

  /// Transfers leadership to another voter.
  package mutating func transferLeadership(to target: NodeID, isRetiring: Bool = false, at now: Instant)
    throws(TransferRefusal)
  {
    try node.transferLeadership(to: target, isRetiring: isRetiring, at: now)
  }
}

/// Why a server cannot start from what its disk holds.
package enum ServerStartError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The log and the hard state are inconsistent.
  case recovery(RecoveryRefusal)
  /// The log continues a snapshot that is missing.
  case snapshotMissing(last: LogIndex)
  /// The snapshot is corrupt.
  case snapshotCorrupt(SnapshotError)
  /// The snapshot's file can no longer be read.
  case snapshotUnreadable(StorageError)
  /// The state's storage failed.
  case storeFailed(StateFailure)

  package var description: String {
    switch self {
    case .recovery(let refusal): "\(refusal)"
    case .snapshotMissing(let last): "the snapshot up to \(last), which the log continues, is missing"
    case .snapshotCorrupt(let error): "the snapshot is not one: \(error)"
    case .snapshotUnreadable(let error): "the snapshot cannot be read: \(error)"
    case .storeFailed(let failure): "the keys cannot be kept: \(failure)"
    }
  }
}

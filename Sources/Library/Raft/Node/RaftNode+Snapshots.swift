struct ArrivingSnapshot: Sendable {
  enum State: Sendable {
    /// The chunks up to this offset in bytes have arrived.
    case staging(received: Int)
    /// All chunks have arrived; the host is restoring the snapshot and making it durable.
    case installing
  }

  var description: SnapshotDescription
  var state: State
  /// The node to reply to, and the round to echo.
  var from: NodeID
  var round: Round
  /// Chunks that arrived out of order.
  var early = EarlyChunks<InstallSnapshot>()
}

/// Log compaction, and installing the leader's snapshots (Raft thesis, 5).
extension RaftNode {
  // MARK: The node's own snapshots

  /// The metadata of a snapshot taken now; nil if the last snapshot is up to date.
  public var snapshotDescription: SnapshotDescription? {
    guard appliedIndex > log.snapshot.last.index, let term = log.term(at: appliedIndex) else { return nil }
    return SnapshotDescription(
      last: LogPosition(index: appliedIndex, term: term), configuration: configuration)
  }

  /// Reports a durable snapshot of the state machine at `index`, which must be applied, and compacts the log by
  /// dropping the entries before `first`. Retained entries let slow followers catch up without a snapshot.
  public mutating func compact(snapshotAt index: LogIndex, keepingFrom first: LogIndex) {
    guard fault == nil, index > log.snapshot.last.index, index <= appliedIndex, let term = log.term(at: index) else {
      return
    }
    // The configuration belongs to the index: one applied while the snapshot was being written is not part of it.
    while let next = earlierConfigurations.first, next.until <= index { earlierConfigurations.removeFirst() }
    let description = SnapshotDescription(
      last: LogPosition(index: index, term: term),
      configuration: earlierConfigurations.first?.configuration ?? configuration)
    log.compact(to: description, keepingFrom: first)
  }

  // MARK: Receiving

  /// The last entry of the snapshot that this node is receiving or installing; nil when it needs none.
  package var incomingSnapshot: LogIndex? {
    guard let last = arriving?.description.last.index, last > appliedIndex else { return nil }
    return last
  }

  mutating func onInstallSnapshot(_ message: InstallSnapshot, from: NodeID) {
    guard acceptLeader(from, term: message.term, round: message.round) else {
      if fault == nil { send(HeartbeatResponse(term: term, round: .zero), to: from) }
      return
    }
    let last = message.snapshot.value.last
    if case .installing = arriving?.state { return }
    if skipSnapshotIfHeld(last) { return answerSnapshot(last.index, .installed, to: from, round: message.round) }
    if fetchesElsewhere(offeredBy: message, of: from) { return }
    // A configuration without this node predates its addition: the entry that adds it follows, and until that is
    // applied the node does not vote for itself. Rejecting the snapshot would mean waiting forever for a newer one.
    let received = stage(message, from: from)
    // A description without bytes is acknowledged once it is installed, and not before.
    if case .installing = arriving?.state, received == 0 { return }
    answerSnapshot(last.index, .wanted(offset: received), to: from, round: message.round)
  }

  /// If the log already has all that a snapshot covers, only advances the commit index, and returns true.
  mutating func skipSnapshotIfHeld(_ last: LogPosition) -> Bool {
    guard !isBlank, last.index <= commitIndex || log.contains(last) else { return false }
    counters.snapshotsUnneeded += 1
    advanceCommit(to: last.index)
    dropStagedChunks()
    return true
  }

  /// Passes chunks to the host in order, and returns how many contiguous bytes of the snapshot have arrived.
  mutating func stage(_ message: InstallSnapshot, from: NodeID) -> Int {
    guard var snapshot = removeStaged(for: message, from: from), case .staging(var received) = snapshot.state else {
      return 0
    }
    if message.offset > received { snapshot.early.keep(message, limit: settings.maximumInflightBytes) }
    var chunk = message.offset == received ? message : nil
    while let next = chunk {
      effects.snapshotChunks.append(next)
      received += next.bytes.count
      snapshot.state = next.isLast ? .installing : .staging(received: received)
      chunk = next.isLast ? nil : snapshot.early.removeChunk(at: received)
    }
    (snapshot.from, snapshot.round) = (from, message.round)
    arriving = snapshot
    return received
  }

  /// Removes and returns the staged snapshot that a chunk belongs to, or starts one. Returns nil, and removes nothing,
  /// for a late chunk of an older snapshot.
  private mutating func removeStaged(for chunk: InstallSnapshot, from: NodeID) -> ArrivingSnapshot? {
    let description = chunk.snapshot.value
    if let arriving {
      if arriving.description == description {
        self.arriving = nil
        return arriving
      }
      if chunk.offset > 0, arriving.description.last.index >= description.last.index { return nil }
    }
    return ArrivingSnapshot(description: description, state: .staging(received: 0), from: from, round: chunk.round)
  }

  /// Drops an incomplete snapshot, since another source may encode the same state differently.
  mutating func dropStagedChunks() {
    endFetch(hasFailed: false)
    if case .staging = arriving?.state { arriving = nil }
  }

  private mutating func answerSnapshot(
    _ last: LogIndex, _ progress: SnapshotReceived.Progress, to target: NodeID, round: Round
  ) {
    send(SnapshotReceived(term: term, round: round, last: last, progress: progress), to: target)
  }

  /// Reports that a received snapshot is durable and restored into the state machine, which it replaces.
  public mutating func snapshotInstalled(_ snapshot: SnapshotDescription, at now: Instant) {
    guard fault == nil, let arrived = arriving, arrived.description == snapshot else { return }
    observe(now)
    arriving = nil
    log.reset(to: snapshot)
    delegation = .none
    writes.reset(to: snapshot.last.index)
    pendingConfigurations.removeAll()
    earlierConfigurations.removeAll()
    commitIndex = snapshot.last.index
    appliedIndex = snapshot.last.index
    configuration = snapshot.configuration
    rebuildMembership()
    effects.events.append(.snapshotInstalled(last: snapshot.last))
    effects.events.append(.configurationApplied(snapshot.configuration, at: snapshot.last.index))
    if leader == arrived.from {
      answerSnapshot(snapshot.last.index, .installed, to: arrived.from, round: arrived.round)
    }
  }

  /// Reports that a received snapshot could not be restored. The node requests it again from the beginning.
  public mutating func snapshotRefused(_ snapshot: SnapshotDescription, at now: Instant) {
    guard fault == nil, let arrived = arriving, arrived.description == snapshot else { return }
    observe(now)
    arriving = nil
    if case .fetched = delegation { delegation = .failed }
    // Use the newest round, so that the leader can tell this from a delayed ack for offset zero.
    if leader == arrived.from {
      answerSnapshot(snapshot.last.index, .wanted(offset: 0), to: arrived.from, round: seenRound)
    }
  }
}

/// Log compaction and the installation of snapshots (Raft thesis, 5). It passes events to the ``StateFetcher``.
extension RaftNode {
  /// The metadata of a snapshot taken now; nil if the last snapshot is up to date.
  public var snapshotDescription: SnapshotDescription? {
    compactableIndex > log.snapshot.last.index ? description(at: compactableIndex) : nil
  }

  /// The last entry that a snapshot may cover now: the applied one, unless a witness must keep it.
  @inlinable @inline(__always)
  public var compactableIndex: LogIndex { isWitness ? min(appliedIndex, witnessRetention.released) : appliedIndex }

  /// The metadata for an applied entry at or after the latest snapshot.
  func description(at index: LogIndex) -> SnapshotDescription? {
    // The configuration belongs to the index: one that was applied later is not part of it.
    let held = state.earlierConfigurations.first { $0.until > index }?.configuration ?? configuration
    return log.position(at: index).map {
      SnapshotDescription(last: $0, configuration: isWitness ? held.marking(witness: id) : held)
    }
  }

  /// Reports a durable snapshot of the state machine at `index`, which must be applied, and compacts the log by
  /// dropping the entries before `first`. Retained entries let slow followers catch up without a snapshot.
  public mutating func compact(snapshotAt index: LogIndex, keepingFrom first: LogIndex) {
    guard fault == nil, index > log.snapshot.last.index, index <= appliedIndex, let snapshot = description(at: index)
    else { return }
    state.earlierConfigurations.removeAll { $0.until <= index }
    log.compact(to: snapshot, keepingFrom: first)
  }

  /// Whether the snapshot that ends at this index is being sent, in which case the host must keep it.
  public func isSending(snapshotAt last: LogIndex) -> Bool {
    peers.contains { leadership.catchUps.isSending(snapshotAt: last, to: $0) } || feeds.isSending(snapshotAt: last)
  }

  /// The first log index that a host with a snapshot up to `last` should keep for lagging nodes; the index after `last`
  /// if none needs any.
  ///
  /// A node that is receiving a snapshot needs the entries after it, and a node that is receiving entries needs its
  /// next one. They are retained up to `maximumBytes`; beyond that, the node gets a new snapshot. For a node that is
  /// catching up the limit is at least twice `snapshotBytes`, so that a large transfer is not in vain. For an
  /// unresponsive one it is at most the `snapshotBytes` that it would be sent instead. Followers retain what members that
  /// are catching up need, too.
  public func firstIndexNeeded(behind last: LogIndex, maximumBytes: Int, snapshotBytes: Int) -> LogIndex {
    retention.firstIndexNeeded(
      behind: last, maximumBytes: maximumBytes, snapshotBytes: snapshotBytes, state,
      role == .leader ? leadership.catchUps : nil, feeds)
  }

  /// The start of the longest run of entries that ends at `last` and fits in `maximumBytes`; not before `floor` or the
  /// log's first entry.
  package func firstIndex(ofLast maximumBytes: Int, through last: LogIndex, notBefore floor: LogIndex) -> LogIndex {
    log.start(ofLast: maximumBytes, through: last, notBefore: max(floor, log.firstIndex))
  }

  // MARK: Receiving

  /// The last entry of the snapshot that this node is receiving or installing; nil when it needs none.
  package var incomingSnapshot: LogIndex? { fetcher.arriving.last.flatMap { $0 > appliedIndex ? $0 : nil } }

  mutating func onInstallSnapshot(_ message: InstallSnapshot, from: NodeID) {
    guard acceptLeader(from, term: message.term, round: message.round) else {
      if fault == nil { send(HeartbeatResponse(term: term, round: .zero), to: from) }
      return
    }
    let last = message.snapshot.value.last
    if fetcher.arriving.isComplete { return }
    if skipSnapshotIfHeld(last) { return answerSnapshot(last.index, .installed, to: from, round: message.round) }
    // A configuration without this node predates its addition: the entry that adds it follows, and until that is
    // applied the node does not vote for itself. Rejecting the snapshot would mean waiting forever for a newer one.
    let received = fetcher.receive(message, from: from, state, into: &effects.snapshotChunks)
    followFetcher()
    // A description without bytes is acknowledged once it is installed, and not before.
    guard let received, received > 0 || !fetcher.arriving.isComplete else { return }
    answerSnapshot(last.index, .wanted(offset: received), to: from, round: message.round)
  }

  mutating func onFetchedChunk(_ message: FeedSnapshot, from: NodeID) {
    defer { followFetcher() }
    let snapshot = message.snapshot.value
    // The log must not get ahead of the term.
    guard fetcher.accepts(message, from: from, canInstall: snapshot.last.term <= term && role == .follower),
      !skipSnapshotIfHeld(snapshot.last)
    else { return }
    let chunk = InstallSnapshot(
      term: term, round: timer.seenRound, snapshot: snapshot, offset: message.offset, bytes: message.bytes,
      isLast: message.isLast)
    fetcher.stage(chunk, from: leader ?? from, state, into: &effects.snapshotChunks)
    if fetcher.arriving.isComplete { counters.snapshotsFetched += 1 }
  }

  /// Appends and acknowledges a delegate's entries as if the leader had sent them.
  mutating func onFetchedEntries(_ message: FeedEntries, from: NodeID) {
    defer { followFetcher() }
    guard fetcher.accepts(message, from: from, hasLeader: leader != nil, state), let leader else { return }
    // Only the leader's own commit index shows that a new member has caught up.
    let wasJoining = isJoining
    let append = AppendEntries(
      term: term, round: timer.seenRound, previous: message.previous, commit: message.lastIndex,
      entries: message.entries)
    fitIn(append, from: leader, via: nil)
    isJoining = wasJoining
    counters.batchesFetched += 1
    while fault == nil, let early = fetcher.removeAppend(within: state.log.lastIndex) {
      fitIn(early.message, from: leader, via: early.secretary)
    }
    if fault == nil { fetcher.requestBacklog(state) }
  }

  @inline(never)
  mutating func fetch(_ event: (inout StateFetcher, ReplicationState) -> Void) {
    event(&fetcher, state)
    followFetcher()
  }

  private mutating func followFetcher() {
    while let decision = fetcher.nextDecision() {
      switch decision {
      case .send(let request): effects.messages.append(request)
      case .sendWhenDurable(let request): writes.gate(.send(request))
      case .report(let last, let received):
        var report = SnapshotReceived(
          term: term, round: timer.seenRound, last: last, progress: .wanted(offset: received))
        report.isDelegated = true
        if let leader { send(report, to: leader) }
      case .reportBusyDelegate: if let leader { send(DelegateBusy(term: term), to: leader) }
      }
    }
  }

  /// If the log already has all that a snapshot covers, only advances the commit index, and returns true.
  private mutating func skipSnapshotIfHeld(_ last: LogPosition) -> Bool {
    guard !isBlank, last.index <= commitIndex || log.contains(last) else { return false }
    counters.snapshotsUnneeded += 1
    advanceCommit(to: last.index)
    fetch { fetcher, _ in fetcher.dropSnapshot() }
    return true
  }

  private mutating func answerSnapshot(
    _ last: LogIndex, _ progress: SnapshotReceived.Progress, to target: NodeID, round: Round
  ) {
    if target == leader { send(SnapshotReceived(term: term, round: round, last: last, progress: progress), to: target) }
  }

  /// Reports that a received snapshot is durable and restored into the state machine, which it replaces.
  public mutating func snapshotInstalled(_ snapshot: SnapshotDescription, at now: Instant) {
    guard fault == nil, fetcher.finish(snapshot, isInstalled: true) else { return }
    observe(now)
    log.reset(to: snapshot)
    writes.reset(to: snapshot.last.index)
    (pendingConfigurations, state.earlierConfigurations, configuration) = ([], [], snapshot.configuration.unmarked)
    state.isWitness = snapshot.configuration.isWitness(id)
    if isWitness { witnessRetention.recordSkip(to: snapshot.last.index) }
    (state.commitIndex, appliedIndex) = (snapshot.last.index, snapshot.last.index)
    rebuildMembership()
    effects.events.append(.snapshotInstalled(last: snapshot.last))
    effects.events.append(.configurationApplied(configuration, at: snapshot.last.index))
    answerSnapshot(snapshot.last.index, .installed, to: fetcher.sender.node, round: fetcher.sender.round)
  }

  /// Reports that a received snapshot could not be restored. The node requests it again from the beginning.
  public mutating func snapshotRefused(_ snapshot: SnapshotDescription, at now: Instant) {
    guard fault == nil, fetcher.finish(snapshot, isInstalled: false) else { return }
    observe(now)
    // Use the newest round, so that the leader can tell this from a delayed ack for offset zero.
    answerSnapshot(snapshot.last.index, .wanted(offset: 0), to: fetcher.sender.node, round: timer.seenRound)
  }
}

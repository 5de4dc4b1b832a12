extension RaftNode {
  /// Tells the node that time has passed ``nextDeadline``; early calls do nothing.
  public mutating func advance(to now: Instant) {
    guard fault == nil else { return }
    observe(now)
    if role == .leader {
      advanceLeadership()
    } else {
      if self.now >= enlistmentDeadline { enlistAsRelay() }
      if self.now >= timer.deadline { onElectionTimeout() }
    }
  }

  /// Sends and persists what this turn's inputs batched; call after the last input of a turn.
  public mutating func endTurn(at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    if role == .leader { endLeadersTurn() }
    if isTransferringState { continueTransfers() } else if hasUnfedEntries { pushFeeds() }
    flushHardState()
  }

  @inline(never)
  private mutating func endLeadersTurn() {
    if hasLeaseHolders { announceEntries() }
    flushProposalsIfDue()
    if now >= leadership.thrift.deadline { sendOwed() }
    if leadership.reads.startsRound(at: now) { startReadRound() }
  }

  /// Reports that all writes up to `sequence` are durable.
  public mutating func writesCompleted(through sequence: WriteSequence, at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    state.writes.complete(through: sequence, at: state.now)
    if role == .leader { onOwnWriteDurable() }
    while let promise = writes.release() {
      switch consume promise {
      case .accepted(let message, let target, let secretary):
        effects.messages.append(Envelope(from: id, to: target, message: .appendAccepted(message), via: secretary))
      case .send(let envelope): effects.messages.append(consume envelope)
      case .ownVote(let term): onOwnVoteDurable(in: term)
      }
    }
  }

  /// Reports that a write could not be made durable. The node stops permanently.
  ///
  /// It is unknown how much of this and later writes reached the disk, and a later write that appears to succeed may
  /// follow a hole. So nothing that waits for a write is ever released, and this turn's effects are discarded.
  public mutating func writeFailed(at now: Instant) {
    discardEffectsAndStop(.durableWriteFailed(after: writes.completed), at: now)
  }

  /// Reports that the state machine failed. The node stops permanently, and this turn's effects are discarded.
  public mutating func stateMachineFailed(at now: Instant) { discardEffectsAndStop(.stateMachineFailed, at: now) }

  private mutating func discardEffectsAndStop(_ fault: NodeFault, at now: Instant) {
    guard self.fault == nil else { return }
    observe(now)
    let events = effects.events
    effects.removeAll()
    effects.events = events
    stop(fault)
  }

  /// Advances the node's clock, which stays monotonic even if the host's does not.
  mutating func observe(_ now: Instant) {
    if now > self.now { state.now = now }
  }
}

// MARK: - Sending and persisting

extension RaftNode {
  /// Sends a message that does not depend on durable state, immediately.
  mutating func send(_ announcement: some Announcement, to target: NodeID, via secretary: NodeID? = nil) {
    effects.messages.append(Envelope(from: id, to: target, message: announcement.wrapped, via: secretary))
  }

  /// Sends a message that depends on durable state, once all pending writes are durable.
  @inline(__always)
  mutating func send(_ promise: some DurablePromise, to target: NodeID, via secretary: NodeID? = nil) {
    flushHardState()
    let message = promise.wrapped
    if writes.isSettled || mutant.breaksPromise(message) {
      effects.messages.append(Envelope(from: id, to: target, message: consume message, via: secretary))
    } else if case .appendAccepted(let message) = message {
      writes.gate(.accepted(message, to: target, via: secretary))
    } else {
      writes.gate(.send(Envelope(from: id, to: target, message: consume message, via: secretary)))
    }
  }

  /// Writes term, vote and commit if they changed since the last write.
  ///
  /// Entries that a leader appended in this turn go first, in the same record. Each write is tracked by the log's last
  /// index, so otherwise its completion would mark unwritten entries as durable.
  @inline(__always)
  mutating func flushHardState() {
    if writes.isHardStateDirty { writeHardState() }
  }

  @inline(never)
  private mutating func writeHardState() {
    writeUnwritten()
    guard writes.isHardStateDirty else { return }
    write(from: log.lastIndex.next, entries: [])
  }

  /// Writes the end of the log, and the hard state with it when it changed: one record, in order.
  @inline(__always)
  mutating func write(from first: LogIndex, entries: consuming ArraySlice<Entry>) {
    var hardState: HardState?
    var commit = LogIndex.zero
    if writes.isHardStateDirty {
      // The commit index may be ahead of what this write makes durable; the persisted one must not be.
      commit = min(commitIndex, log.lastIndex)
      hardState = HardState(term: term, vote: plays(.voteNotPersisted) ? nil : vote, commit: commit)
      writes.isHardStateDirty = false
    }
    let sequence = writes.issue(lastIndex: log.lastIndex, commit: commit, at: now)
    effects.writes.append(Write(sequence: sequence, hardState: hardState, firstIndex: first, entries: entries))
  }
}

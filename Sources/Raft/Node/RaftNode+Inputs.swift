extension RaftNode {
  /// Takes a message from another member.
  ///
  /// Messages that make no sense (to another node, from this node, with absurd numbers) are dropped.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard admits(from: envelope.from, to: envelope.to) else { return drop(envelope) }
    switch envelope.message {
    case .appendEntries(let message): take(message, from: envelope.from, via: envelope.via, at: now)
    case .appendAccepted(let message): take(message, from: envelope.from, at: now)
    case .heartbeat(let message): take(message, from: envelope.from, at: now)
    case .heartbeatResponse(let message): take(message, from: envelope.from, at: now)
    default: takeRare(envelope, at: now)
    }
  }

  /// Does what ``receive(_:at:)`` does with a message that the host has no further use for: its entries move into the log, which
  /// saves counting references to them.
  public mutating func receive(consuming envelope: consuming Envelope, at now: Instant) {
    // Written out twice: neither of the two can call the other, nor both a third, without a copy of the message.
    guard admits(from: envelope.from, to: envelope.to) else { return drop(envelope) }
    switch envelope.message {
    case .appendEntries(let message): take(message, from: envelope.from, via: envelope.via, at: now)
    case .appendAccepted(let message): take(message, from: envelope.from, at: now)
    case .heartbeat(let message): take(message, from: envelope.from, at: now)
    case .heartbeatResponse(let message): take(message, from: envelope.from, at: now)
    default: takeRare(envelope, at: now)
    }
  }

  @inline(__always)
  private func admits(from: NodeID, to: NodeID) -> Bool {
    fault == nil && to == id && from != id && from <= NodeID.largest
  }

  @inline(never)
  private mutating func drop(_ envelope: Envelope) {
    #if Mutants
      if fault == nil, envelope.to == id, envelope.from == id, envelope.message.isPlausible {
        takeForFollowersShare(envelope)
      }
    #endif
  }

  // Not inlined: entries are moved only by a call that is the last use of their message.
  @inline(never)
  private mutating func take(_ message: consuming AppendEntries, from: NodeID, via secretary: NodeID?, at now: Instant)
  {
    guard let scan = message.scan else { return }
    observe(now)
    onAppendEntries(message, scan, from: from, via: secretary)
  }

  @inline(__always)
  private mutating func take(_ message: AppendAccepted, from: NodeID, at now: Instant) {
    guard message.isPlausible else { return }
    observe(now)
    onAppendAccepted(message, from: from)
  }

  @inline(__always)
  private mutating func take(_ message: Heartbeat, from: NodeID, at now: Instant) {
    guard message.isPlausible else { return }
    observe(now)
    onHeartbeat(message, from: from)
  }

  @inline(__always)
  private mutating func take(_ message: HeartbeatResponse, from: NodeID, at now: Instant) {
    guard message.isPlausible else { return }
    observe(now)
    onHeartbeatResponse(message, from: from)
  }

  @inline(never)
  private mutating func takeRare(_ envelope: Envelope, at now: Instant) {
    guard envelope.message.isPlausible else { return }
    observe(now)
    let from = envelope.from
    switch envelope.message {
    case .appendRejected(let message): onAppendRejected(message, from: from)
    case .preVoteRequest(let message): onPreVoteRequest(message, from: from)
    case .preVoteResponse(let message): onPreVoteResponse(message, from: from)
    case .voteRequest(let message): onVoteRequest(message, from: from)
    case .voteResponse(let message): onVoteResponse(message, from: from)
    case .installSnapshot(let message): onInstallSnapshot(message, from: from)
    case .snapshotReceived(let message): onSnapshotReceived(message, from: from)
    case .timeoutNow(let message): onTimeoutNow(message, from: from)
    case .readIndexRequest(let message): onReadIndexRequest(message, from: from)
    case .readIndexResponse(let message): onReadIndexResponse(message, from: from)
    case .enlistment(let message): onEnlistment(message, from: from)
    case .relayNotice(let message): onRelayNotice(message, from: from)
    case .carriedResponses(let message): onCarriedResponses(message)
    case .feedRequest(let message): onFeedRequest(message, from: from)
    case .quorumReadRequest(let message): onQuorumReadRequest(message, from: from)
    case .appendEntries, .appendAccepted, .heartbeat, .heartbeatResponse: break
    case .relayAppend, .enlistmentAnswer, .feedEntries, .feedSnapshot, .feedRefusal, .quorumReadResponse: break
    }
  }

  /// Tells the node that time has passed ``nextDeadline``; early calls do nothing.
  public mutating func advance(to now: Instant) {
    guard fault == nil else { return }
    observe(now)
    if role == .leader {
      advanceLeadership()
    } else if self.now >= electionDeadline {
      onElectionTimeout()
    }
  }

  /// Sends and persists what the turn's inputs left to be batched; call after the last input of a turn.
  public mutating func endTurn(at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    if role == .leader { endLeadersTurn() }
    if hasUnfedEntries { pushFeeds() }
    flushHardState()
  }

  @inline(never)
  private mutating func endLeadersTurn() {
    flushProposalsIfDue()
    if now >= leadership.thrift.deadline { sendOwed() }
    startReadRoundIfDue()
  }

  /// Reports that all writes up to `sequence` are durable.
  public mutating func writesCompleted(through sequence: WriteSequence, at now: Instant) {
    guard fault == nil else { return }
    observe(now)
    writes.complete(through: sequence, at: self.now)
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

  /// Reports that a write could not be made durable: the node stops for good.
  ///
  /// What of the write and of later ones reached the disk is unknown, and a later write that seems to succeed may stand
  /// behind a hole. So nothing that waits for a write is ever released, and what the turn wanted done is taken back.
  public mutating func writeFailed(at now: Instant) {
    takeBackAndStop(.durableWriteFailed(after: writes.completed), at: now)
  }

  /// Reports that the state machine failed: the node stops for good, and what the turn wanted done is taken back.
  public mutating func stateMachineFailed(at now: Instant) { takeBackAndStop(.stateMachineFailed, at: now) }

  private mutating func takeBackAndStop(_ fault: NodeFault, at now: Instant) {
    guard self.fault == nil else { return }
    observe(now)
    let events = effects.events
    effects.removeAll()
    effects.events = events
    stop(fault)
  }

  /// Time never runs backwards inside a node, whatever the host says.
  private mutating func observe(_ now: Instant) {
    if now > self.now { self.now = now }
  }
}

// MARK: - The two ways out

extension RaftNode {
  /// Sends what promises nothing.
  mutating func send(_ announcement: some Announcement, to target: NodeID, via secretary: NodeID? = nil) {
    effects.messages.append(Envelope(from: id, to: target, message: announcement.wrapped, via: secretary))
  }

  /// Sends what rests on durable state, once it is.
  @inline(__always)
  mutating func send(_ promise: some DurablePromise, to target: NodeID, via secretary: NodeID? = nil) {
    flushHardState()
    let message = promise.wrapped
    if writes.isSettled || breaksPromise(message) {
      effects.messages.append(Envelope(from: id, to: target, message: consume message, via: secretary))
    } else if case .appendAccepted(let message) = message {
      writes.gate(.accepted(message, to: target, via: secretary))
    } else {
      writes.gate(.send(Envelope(from: id, to: target, message: consume message, via: secretary)))
    }
  }

  /// Writes term, vote and commit if they changed since the last write.
  ///
  /// Entries that a leader appended in this turn go first, in the same record: a write that names the log's end must
  /// not be taken for the write of entries that no write holds yet.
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
      // The commit index may run ahead of what this write makes durable; what is stored must not.
      commit = min(commitIndex, log.lastIndex)
      hardState = HardState(term: term, vote: plays(.voteNotPersisted) ? nil : vote, commit: commit)
      writes.isHardStateDirty = false
    }
    let sequence = writes.issue(lastIndex: log.lastIndex, commit: commit, at: now)
    effects.writes.append(Write(sequence: sequence, hardState: hardState, firstIndex: first, entries: entries))
  }
}

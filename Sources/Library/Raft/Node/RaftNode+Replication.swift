/// Log replication at the leader, with batching and pipelining.
extension RaftNode {
  // MARK: Appending

  /// Appends a command to the leader's log and returns its position. Until committed, it may be overwritten.
  public mutating func propose(_ command: consuming [UInt8]) throws(ProposalRefusal) -> LogPosition {
    if let refusal = refusal(ofBytes: command.count + Entry.overhead) { throw refusal }
    return appendAsLeader(.command(command))
  }

  /// Appends all of the commands to the leader's log, or none, and returns the position of the last one. Until
  /// committed, any of them may be overwritten.
  public mutating func propose(contentsOf commands: [[UInt8]]) throws(ProposalRefusal) -> LogPosition {
    var bytes = Entry.overhead * commands.count
    for place in commands.indices { bytes += commands[place].count }
    if let refusal = refusal(ofBytes: bytes) { throw refusal }
    guard !commands.isEmpty else { return log.last }
    if commitIndex == log.lastIndex { recordCommitProgress() }
    leadership.uncommittedBytes += bytes
    let first = log.lastIndex.next
    log.append(commands, in: term, bytes: bytes, startsBatch: leadership.unwritten == nil)
    if leadership.unwritten == nil { leadership.unwritten = first }
    leadership.unsent = true
    return log.last
  }

  /// Why a proposal of this size must be rejected now; nil if it is accepted.
  @inline(__always)
  func refusal(ofBytes bytes: Int) -> ProposalRefusal? {
    guard role == .leader, fault == nil else { return .notLeader(hint: fault == nil ? leader : nil) }
    if let transfer = leadership.transfer { return .transferring(to: transfer.target) }
    guard votes else { return .removed }
    // One proposal is always let through, so that the largest command does not depend on the bound.
    let waiting = leadership.uncommittedBytes
    return waiting > 0 && waiting + bytes > settings.maximumUncommittedBytes ? .logFull : nil
  }

  @discardableResult
  mutating func appendAsLeader(_ payload: consuming Entry.Payload) -> LogPosition {
    let entry = Entry(term: term, payload: payload)
    let index = log.lastIndex.next
    // The stall is measured from when entries began to wait.
    if commitIndex == log.lastIndex { recordCommitProgress() }
    if entry.isConfiguration {
      pendingConfigurations.append(index)
      writes.isHardStateDirty = true
    }
    leadership.uncommittedBytes += entry.cost
    log.append(entry, startsBatch: leadership.unwritten == nil)
    if leadership.unwritten == nil { leadership.unwritten = index }
    leadership.unsent = true
    return log.last
  }

  /// Writes and sends the proposed entries, so that the local write and replication run in parallel.
  mutating func flushProposals() {
    guard leadership.unsent || leadership.commitToAnnounce else { return }
    leadership.waveDeadline = .distantFuture
    if leadership.unsent { leadership.batchEnd = now + settings.writeBatchInterval }
    let first = leadership.unwritten ?? log.lastIndex.next
    writeUnwritten()
    leadership.unsent = false
    leadership.commitToAnnounce = false
    nextRound()
    if settings.thriftInterval > .zero, sendThriftyWave(from: first) { return }
    if leadership.fleet.isEmpty, !leadership.fleet.hasFallbacks, let previousTerm = log.term(at: first.previous),
      let bytes = log.batches.bytes(
        ofLastFrom: first, maximumCount: settings.maximumEntriesPerMessage,
        maximumBytes: bytesPerMessage)
    {
      sendLastBatch(after: LogPosition(index: first.previous, term: previousTerm), bytes: bytes)
    } else {
      broadcastAppends()
    }
  }

  /// Sends every member its next missing entries, or else the commit index, directly or via its secretary.
  mutating func broadcastAppends() {
    for slot in peers where relay(of: slot) == nil { sendWave(to: slot) }
    if !leadership.fleet.isEmpty { relayAll() }
  }

  /// Sends a member the next entries, or else the commit index. A wave that ``MessageSize`` splits is still sent in one
  /// turn.
  mutating func sendWave(to slot: Int) {
    sendAppend(to: slot, evenIfEmpty: progress[slot].sentCommit < commitIndex)
    if progress[slot].next <= log.lastIndex, bytesPerMessage < settings.maximumBytesPerMessage,
      leadership.slice.count < settings.maximumEntriesPerMessage
    {
      sendBacklog(to: slot)
    }
  }

  @inline(__always)
  private var bytesPerMessage: Int { min(settings.maximumBytesPerMessage, leadership.messageSize.limit) }

  /// Sends the log's last batch, of size `bytes`, to members that are up to date, and missing entries to the others.
  private mutating func sendLastBatch(after previous: LogPosition, bytes: Int) {
    let count = log.lastIndex - previous.index
    // A member with more bytes in flight than one message may carry could have to wait for others.
    let byteLimit = min(settings.maximumBytesPerMessage, settings.maximumInflightBytes)
    // By index: a loop over the elements would retain the array.
    for place in peers.indices {
      let slot = peers[place]
      if progress[slot].awaits(
        previous.index.next, inflightLimit: settings.maximumInflightMessages, byteLimit: byteLimit)
      {
        // Bypasses `send`, which borrows the message and so would retain its entries once more.
        let message = Message.appendEntries(append(log.batches.last, after: previous))
        effects.messages.append(Envelope(from: id, to: NodeID(UInt32(slot)), message: consume message))
        recordSent(to: slot, count: count, bytes: bytes)
      } else {
        sendAppend(to: slot, evenIfEmpty: progress[slot].sentCommit < commitIndex)
      }
    }
  }

  mutating func writeUnwritten() {
    guard let first = leadership.unwritten else { return }
    leadership.unwritten = nil
    progress[id.slot].next = log.lastIndex.next
    write(from: first, entries: log.entries(from: first, maximumCount: .max, maximumBytes: .max)[...])
  }

  // MARK: Sending

  /// Starts the round of a new wave.
  mutating func nextRound() {
    leadership.round = leadership.round.next
    if case .lease = settings.readConfirmation {
      leadership.rounds.recordRound(leadership.round, at: now, keeping: settings.electionTimeout.lowerBound)
    }
  }

  /// Caches the entries from `first` on, for all followers that need the same ones.
  mutating func cutSlice(from first: LogIndex) {
    if leadership.sliceFirst == first && leadership.sliceLogEnd == log.lastIndex { return }
    (leadership.slice, leadership.sliceBytes) = log.cut(
      from: first, maximumCount: settings.maximumEntriesPerMessage, maximumBytes: bytesPerMessage)
    leadership.sliceFirst = first
    leadership.sliceLogEnd = log.lastIndex
  }

  /// Sends the follower its next missing entries, if its window allows.
  mutating func sendAppend(to slot: Int, evenIfEmpty: Bool) {
    guard progress[slot].isMember, !progress[slot].isPaused else { return }
    let next = progress[slot].next
    guard let previousTerm = log.term(at: next.previous) else {
      startSnapshot(to: slot)
      return
    }
    let previous = LogPosition(index: next.previous, term: previousTerm)
    // A departure needs the ack of an empty append, and a relay is never ejected for dropping only those.
    if let place = relay(of: slot), leadership.departure == nil || progress[slot].match < log.lastIndex {
      if evenIfEmpty { probeRoute(to: slot, after: previous, through: place) }
    } else if next <= log.lastIndex, !isWindowFull(slot), !progress[slot].isCatchingUp || !isReplicating(slot) {
      // A member that is catching up gets its entries from its pacer, except for probes.
      cutSlice(from: next)
      send(append(leadership.slice, after: previous), to: NodeID(UInt32(slot)))
      recordSent(to: slot, count: leadership.slice.count, bytes: leadership.sliceBytes)
    } else if evenIfEmpty {
      send(append([], after: previous), to: NodeID(UInt32(slot)))
      recordSent(to: slot, count: 0)
    }
  }

  /// An append with these entries. It always carries the current commit index (elastic protocol, 5.3).
  @inline(__always)
  func append(_ entries: [Entry], after previous: LogPosition) -> AppendEntries {
    AppendEntries(
      term: term, round: leadership.round, previous: previous,
      commit: plays(.entriesWithoutCommit) && !entries.isEmpty ? .zero : commitIndex, entries: entries)
  }

  /// Records that `count` entries were sent to a follower, directly or through a relay.
  @inline(__always)
  mutating func recordSent(to slot: Int, count: Int, bytes: Int = 0) {
    progress[slot].sent(
      count: count, bytes: bytes, commit: commitIndex, round: leadership.round, at: now,
      inflightLimit: settings.maximumInflightMessages, byteLimit: settings.maximumInflightBytes)
  }

  // Inlined, since a call would copy the whole node for every message.
  @inline(__always)
  func isWindowFull(_ slot: Int) -> Bool {
    if case .replicate = progress[slot].state {
      return progress[slot].inflights.isFull(
        limit: settings.maximumInflightMessages, bytes: settings.maximumInflightBytes)
    }
    return false
  }

  /// Sends messages until the window is full or everything is sent.
  mutating func sendBacklog(to slot: Int) {
    // This turn's proposals are sent together at the end of the turn, not in pieces after each ack.
    let end = leadership.unwritten ?? log.lastIndex.next
    if let place = relay(of: slot) {
      if progress[slot].next < end { relay(through: place) }
      return
    }
    while progress[slot].next < end, !progress[slot].isPaused {
      let before = progress[slot].next
      sendAppend(to: slot, evenIfEmpty: false)
      guard progress[slot].next > before else { return }
    }
  }

  /// Sends the periodic heartbeats, each with the commit index capped at the member's match index.
  mutating func sendHeartbeats() {
    leadership.heartbeatDeadline = now + settings.heartbeatInterval
    leadership.messageSize.update(settings)
    sendHeartbeatRound()
    for slot in peers where progress[slot].match < log.lastIndex || progress[slot].toldBehind > 0 {
      reportLag(of: slot)
      pauseReplicationIfSilent(slot)
    }
    guard !leadership.fleet.isUnused else { return }
    superviseRoutes()
    ageProbations()
    updateRetentionForAbsentMembers()
  }

  /// At a low rate, a member that is down would be sent entries for a long time before its window is full. Its next response
  /// resumes replication.
  private mutating func pauseReplicationIfSilent(_ slot: Int) {
    guard progress[slot].inflights.count > 0, isSilent(slot), relay(of: slot) == nil else { return }
    if isReplicating(slot) { progress[slot].state = .replicate(isPaused: true) }
  }

  /// Broadcasts heartbeats in a new round, which also confirms all reads that have no round yet.
  mutating func sendHeartbeatRound(votersOnly: Bool = false) {
    nextRound()
    assignReadsToRound()
    for slot in peers where !votersOnly || progress[slot].votes { sendHeartbeat(to: slot) }
    if isAloneInQuorum { confirmReads() }
  }

  @inline(__always)
  mutating func sendHeartbeat(to slot: Int) {
    let commit = min(progress[slot].match, commitIndex)
    var heartbeat = Heartbeat(term: term, round: leadership.round, commit: commit)
    if !leadership.catchUps.isEmpty || leadership.fleet.firstNeededByAbsent != nil {
      (heartbeat.firstNeeded, heartbeat.backlogSource) = (firstNeededForCatchUps(), backlogSource(of: slot))
    }
    send(heartbeat, to: NodeID(UInt32(slot)))
  }

  // MARK: Responses

  /// Whether a response is from a member and for this leader's term. Steps down if its term is higher.
  @inline(__always)
  private mutating func acceptAnswer(from: NodeID, term messageTerm: Term, round: Round) -> Bool {
    if messageTerm > term {
      becomeFollower(term: messageTerm, leader: nil)
      return false
    }
    guard role == .leader, messageTerm == term, from.slot < progress.count, progress[from.slot].isMember else {
      return false
    }
    if isSilent(from.slot) { beginCatchUpIfBehind(from.slot, after: progress[from.slot].match) }
    let isNews = progress[from.slot].heard(round, atMost: leadership.round, at: now)
    if isNews, leadership.assignedReads > 0 { confirmReads(from: from.slot) }
    return role == .leader
  }

  mutating func onHeartbeatResponse(_ message: HeartbeatResponse, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    let slot = from.slot
    progress[slot].handicap = LeaderPenalty(
      storage: message.storage, isSlow: message.isStorageSlow || message.isEjected, isLeaving: message.isLeaving)
    // Earlier versions report only that their writes take longer than an election timeout.
    progress[slot].storageDelay = max(
      message.storageDelay, message.isStorageSlow ? settings.electionTimeout.lowerBound : .zero)
    if !leadership.fleet.isUnused { updateRoute(of: slot, with: message) }
    if message.leasePromise > .zero { extendLease(from: slot, by: message) }
    if case .snapshot = progress[slot].state {
      retrySnapshot(to: slot)
      return
    }
    let isInformed = leadership.departure?.informed.contains(slot) ?? true
    guard progress[slot].match < log.lastIndex || !isReplicating(slot) || !isInformed else { return }
    // Message loss leaves a full window or a paused probe; one more append detects that. Skip it while the response to
    // the last one may still be in flight: reads start many rounds per round trip, and each would resend the same
    // entries.
    guard message.round > progress[slot].lastSentRound,
      now >= progress[slot].lastSent + settings.heartbeatInterval
    else { return }
    if case .probe(awaiting: _?) = progress[slot].state { return askAfterProbe(of: slot) }
    progress[slot].resume()
    sendAppend(to: slot, evenIfEmpty: true)
  }

  /// Checks with an empty append whether the member received the probe's entries. They may still be queued, since
  /// heartbeats have priority over entries, and resending them would lengthen the queue. An empty append stays in order
  /// behind them.
  private mutating func askAfterProbe(of slot: Int) {
    let previous = progress[slot].next.previous
    guard let previousTerm = log.term(at: previous) else { return startSnapshot(to: slot) }
    send(append([], after: LogPosition(index: previous, term: previousTerm)), to: NodeID(UInt32(slot)))
    recordSent(to: slot, count: 0)
    progress[slot].isProbeDoubted = true
  }

  @inline(__always)
  private func isReplicating(_ slot: Int) -> Bool {
    if case .replicate = progress[slot].state { true } else { false }
  }

  mutating func onAppendAccepted(_ message: AppendAccepted, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    // An ack beyond this leader's log cannot be a response to one of its messages.
    guard message.match <= log.lastIndex else { return }
    let slot = from.slot
    let before = progress[slot].match
    let isNews = progress[slot].accept(message.match)
    switch progress[slot].state {
    case .probe(let awaited):
      // The empty append that followed the probe was acknowledged first, so the probe was lost.
      if progress[slot].isProbeDoubted, let awaited, message.match < awaited,
        message.round >= progress[slot].lastSentRound
      {
        progress[slot].resume()
      }
      // Even a repeated match answers a probe.
      if isNews || message.match >= progress[slot].match { progress[slot].becomeReplicate() }
      // Members of a relay respond one by one. In the background they can draw level, and share their backlog.
      if progress[slot].route.isElastic { beginCatchUpIfBehind(slot, after: progress[slot].next.previous) }
    case .replicate:
      progress[slot].freeWindow(through: message.match, resumes: isNews)
      if progress[slot].isCatchingUp { discardTimingIfAmbiguous(message, of: slot) }
    case .snapshot: cancelSnapshotIfUnneeded(to: slot)
    }
    if isNews {
      handleMatchAdvance(of: slot, from: before)
      if !progress[slot].votes { reportCaughtUpLearner(slot) }
    }
    if leadership.transfer != nil { continueTransfer(to: from) }
    if leadership.departure != nil { continueDeparture(from: slot, match: message.match, round: message.round) }
    if role == .leader, progress[slot].next <= log.lastIndex, !isLeftOut(slot) { sendBacklog(to: slot) }
  }

  mutating func onAppendRejected(_ message: AppendRejected, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    let slot = from.slot
    if message.previous == .zero, progress[slot].match == .zero, case .probe = progress[slot].state {
      // Every log agrees at position zero: only a node that lacks the first configuration rejects it.
      startSnapshot(to: slot)
      return
    }
    let match = log.latestPossibleMatch(at: message.hint.index, term: message.hint.term)
    // Nothing waits for a learner that is first heard from in this term.
    if progress[slot].match == .zero, !progress[slot].votes { beginCatchUpIfBehind(slot, after: match.index) }
    if let place = relay(of: slot) { return onRelayedAppendRejected(message, by: slot, through: place) }
    guard progress[slot].reject(message.previous, possibleMatch: match.index) else { return }
    sendAppend(to: slot, evenIfEmpty: true)
  }

  // MARK: Committing

  /// Advances the leader's own match index to its durable index.
  mutating func onOwnWriteDurable() {
    let before = progress[id.slot].match
    guard writes.durableIndex > before else { return }
    progress[id.slot].match = writes.durableIndex
    handleMatchAdvance(of: id.slot, from: before)
  }

  /// Commits if the member's new match index makes a quorum.
  ///
  /// In a configuration that is not joint, voters ahead of the commit index are counted as they pass it, so that most
  /// acknowledgements cost the same in a group of 3 and of 301.
  @inline(__always)
  private mutating func handleMatchAdvance(of slot: Int, from before: LogIndex) {
    let match = progress[slot].match
    guard match > commitIndex else { return }
    if before <= commitIndex, progress[slot].votes { leadership.ahead += 1 }
    if leadership.ahead >= quorum.majority || plays(.commitsOnHalf) { commitByCounting() }
  }

  /// The commit rule: an entry of the current term (thesis, 3.6.2) that a quorum has, and that all lease holders know of.
  mutating func commitByCounting() {
    var reached = matchOfQuorum
    if hasLeaseHolders { reached = min(reached, commitLimitOfLeases()) }
    guard reached > commitIndex, reached <= log.lastIndex else { return }
    guard reached >= leadership.termStart || plays(.commitsOlderTerm) else { return }
    let before = commitIndex
    advanceCommit(to: reached)
    let first = max(before.next, leadership.termStart)
    let waiting = leadership.uncommittedBytes
    if reached == log.lastIndex {
      leadership.uncommittedBytes = 0
    } else if first <= reached {
      leadership.uncommittedBytes -= log.cost(from: first, through: reached)
    }
    leadership.messageSize.committedBytes += waiting - leadership.uncommittedBytes
    leadership.commitToAnnounce = true
    recountAhead()
    if settings.thriftInterval > .zero { markSparesOfCommit() }
    if now < leadership.batchEnd { expectProposals(answered: reached - before) }
    recordCommitProgress()
    if before < leadership.termStart { releaseReadsHeldForTerm() }
  }

  mutating func recountAhead() {
    leadership.ahead = 0
    for slot in progress.indices where progress[slot].votes && progress[slot].match > commitIndex {
      leadership.ahead += 1
    }
  }

  /// The highest index that a quorum has. Usually exactly a majority is ahead of the commit index, and it is their
  /// lowest match index.
  private var matchOfQuorum: LogIndex {
    mutating get {
      guard leadership.ahead == quorum.majority, !quorum.isJoint, !plays(.commitsOnHalf) else {
        return LogIndex(reached { $0[$1].match.rawValue })
      }
      var lowest = LogIndex(.max)
      for slot in progress.indices where progress[slot].votes && progress[slot].match > commitIndex {
        lowest = min(lowest, progress[slot].match)
      }
      return lowest
    }
  }

  /// The largest value that a quorum of the configuration in force has reached. Reads progress in place, since it is
  /// large.
  @inline(__always)
  mutating func reached(_ value: (borrowing ContiguousArray<Progress>, Int) -> UInt64) -> UInt64 {
    quorum.reached { slot in value(progress, slot) }
  }
}

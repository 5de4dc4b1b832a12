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
    log.append(commands, in: term, bytes: bytes, startsBatch: beginAppending(bytes: bytes))
    return log.last
  }

  /// Why a proposal of this size must be rejected now; nil if it is accepted.
  @inline(__always)
  func refusal(ofBytes bytes: Int, isCommand: Bool = true) -> ProposalRefusal? {
    guard role == .leader, fault == nil else { return .notLeader(hint: fault == nil ? leader : nil) }
    if let transfer = state.transfer { return .transferring(to: transfer.target) }
    // It would apply none, and each adds to what its successor must fetch.
    if let target = leadership.transferCheck?.target, state.isStalled { return .transferring(to: target) }
    guard votes else { return .removed }
    if isWitness { return .notLeader(hint: nil) }
    // A change of the members may be the cure.
    if leadership.isWitnessFull, isCommand { return .logFull }
    // One proposal is always let through, so that the largest command does not depend on the bound.
    let waiting = leadership.waves.uncommittedBytes
    return waiting > 0 && waiting + bytes > settings.maximumUncommittedBytes ? .logFull : nil
  }

  @discardableResult
  mutating func appendAsLeader(_ payload: consuming Entry.Payload) -> LogPosition {
    let entry = Entry(term: term, payload: payload)
    if entry.isConfiguration {
      pendingConfigurations.append(log.lastIndex.next)
      writes.isHardStateDirty = true
    }
    let startsBatch = beginAppending(bytes: entry.cost)
    log.append(entry, startsBatch: startsBatch)
    return log.last
  }

  /// Returns whether the entries start a batch.
  @inline(__always)
  private mutating func beginAppending(bytes: Int) -> Bool {
    // The stall is measured from when entries began to wait.
    if commitIndex == log.lastIndex { recordCommitProgress() }
    return leadership.waves.recordEntries(from: state.log.lastIndex.next, bytes: bytes)
  }

  /// Writes and sends the proposed entries, so that the local write and replication run in parallel.
  mutating func flushProposals() {
    guard leadership.waves.isPending else { return }
    leadership.waves.recordWave(interval: settings.writeBatchInterval, at: now)
    let first = leadership.waves.unwritten ?? log.lastIndex.next
    writeUnwritten()
    nextRound()
    if settings.thriftInterval > .zero, sendThriftyWave(from: first) { return }
    if leadership.router.isEmpty, !leadership.router.hasFallbacks, let previous = log.position(at: first.previous),
      let bytes = log.batches.bytes(
        ofLastFrom: first, maximumCount: settings.maximumEntriesPerMessage, maximumBytes: bytesPerMessage)
    {
      sendLastBatch(after: previous, bytes: bytes)
    } else {
      broadcastAppends()
    }
  }

  /// Sends every member its next missing entries, or else the commit index, directly or via its secretary.
  mutating func broadcastAppends() {
    for slot in peers where relay(of: slot) == nil { sendWave(to: slot) }
    if !leadership.router.isEmpty { relayAll() }
  }

  /// Sends a member the next entries, or else the commit index. A wave that ``MessageSize`` splits is still sent in one
  /// turn.
  mutating func sendWave(to slot: Int) {
    sendAppend(to: slot, evenIfEmpty: progress[slot].sentCommit < commitIndex)
    if progress[slot].next <= log.lastIndex, bytesPerMessage < settings.maximumBytesPerMessage,
      leadership.waves.slice.entries.count < settings.maximumEntriesPerMessage
    {
      sendBacklog(to: slot)
    }
  }

  @inline(__always)
  private var bytesPerMessage: Int { leadership.waves.bytesPerMessage(settings) }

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
        effects.messages.append(Envelope(from: id, to: NodeID(slot: slot), message: consume message))
        state.recordSent(to: slot, count: count, bytes: bytes)
      } else {
        sendAppend(to: slot, evenIfEmpty: progress[slot].sentCommit < commitIndex)
      }
    }
  }

  mutating func writeUnwritten() {
    guard let first = leadership.waves.takeUnwritten() else { return }
    progress[id.slot].next = log.lastIndex.next
    write(from: first, entries: log.entries(from: first, maximumCount: .max, maximumBytes: .max)[...])
  }

  // MARK: Sending

  /// Starts the round of a new wave.
  mutating func nextRound() {
    state.round = state.round.next
    let last = leadership.waves.unwritten?.previous ?? log.lastIndex
    leadership.delay.recordRound(state.round, through: last, at: state.now)
    if case .lease = settings.readConfirmation {
      leadership.lease.recordRound(state.round, promise: settings.timeouts.stickiness, at: state.now)
    }
  }

  /// Sends the follower its next missing entries, if its window allows.
  mutating func sendAppend(to slot: Int, evenIfEmpty: Bool) {
    guard progress[slot].isMember, !progress[slot].isPaused else { return }
    let next = progress[slot].next
    guard let previous = log.position(at: next.previous) else { return startSnapshot(to: slot) }
    // A departure needs the ack of an empty append, and a relay is never ejected for dropping only those.
    if let place = relay(of: slot), leadership.departure == nil || progress[slot].match < log.lastIndex {
      if evenIfEmpty { probeRoute(to: slot, after: previous, through: place) }
    } else if next <= log.lastIndex, !state.isWindowFull(slot),
      !leadership.catchUps.isCatchingUp(slot) || !progress[slot].isReplicating
    {
      // A member that is catching up gets its entries from its pacer, except for probes.
      leadership.waves.cutSlice(from: next, state)
      send(append(leadership.waves.slice.entries, after: previous), to: NodeID(slot: slot))
      state.recordSent(to: slot, count: leadership.waves.slice.entries.count, bytes: leadership.waves.slice.bytes)
    } else if evenIfEmpty {
      send(append([], after: previous), to: NodeID(slot: slot))
      state.recordSent(to: slot, count: 0)
    }
  }

  /// An append with these entries. It always carries the current commit index (elastic protocol, 5.3).
  @inline(__always)
  func append(_ entries: [Entry], after previous: LogPosition) -> AppendEntries {
    let commit = plays(.entriesWithoutCommit) && !entries.isEmpty ? .zero : commitIndex
    return AppendEntries(term: term, round: state.round, previous: previous, commit: commit, entries: entries)
  }

  /// Sends messages until the window is full or everything is sent.
  mutating func sendBacklog(to slot: Int) {
    // This turn's proposals are sent together at the end of the turn, not in pieces after each ack.
    let end = leadership.waves.unwritten ?? log.lastIndex.next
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
    leadership.waves.recordHeartbeat(settings)
    sendHeartbeatRound()
    leadership.succession.recordHeartbeats(state)
    leadership.delay.prune(state)
    if leadership.isWitnessFull { reviewWitnesses() }
    for slot in peers where progress[slot].match < log.lastIndex || progress[slot].toldBehind > 0 {
      if state.recordLag(lag(of: slot), of: slot), let lag = memberProgress(of: NodeID(slot: slot)) {
        effects.lags.append(lag)
      }
      if state.isSilent(slot), relay(of: slot) == nil { progress[slot].pauseIfInFlight() }
    }
    if !leadership.router.isUnused { superviseRoutes() }
  }

  /// Broadcasts heartbeats in a new round, which also confirms all reads that have no round yet.
  mutating func sendHeartbeatRound(votersOnly: Bool = false) {
    nextRound()
    leadership.reads.recordRound(state.round)
    for slot in peers where !votersOnly || progress[slot].votes { sendHeartbeat(to: slot) }
    if isAloneInQuorum { confirmReads() }
  }

  @inline(__always)
  mutating func sendHeartbeat(to slot: Int) {
    let commit = min(progress[slot].match, commitIndex)
    var heartbeat = Heartbeat(term: term, round: state.round, commit: commit)
    if !leadership.catchUps.isIdle {
      heartbeat.firstNeeded = leadership.catchUps.firstNeeded(state)
      heartbeat.backlogSource = leadership.catchUps.backlogSource(of: slot)
    }
    if progress[slot].isWitness {
      heartbeat.firstNeeded = firstNeededByFullVoters
      heartbeat.firstUncopied = copies.firstUncopied
    }
    send(heartbeat, to: NodeID(slot: slot))
  }

  // MARK: Responses

  /// Whether a response is from a member and for this leader's term. Steps down if its term is higher.
  @inline(__always)
  private mutating func acceptAnswer(from: NodeID, term messageTerm: Term, round: Round) -> Bool {
    if messageTerm > term {
      becomeFollower(term: messageTerm, leader: nil)
      return false
    }
    guard role == .leader, messageTerm == term, state.isMember(from) else { return false }
    if state.isSilent(from.slot) { beginCatchUpIfBehind(from.slot, after: progress[from.slot].match) }
    let isNews = progress[from.slot].heard(round, atMost: state.round, at: now)
    if isNews, leadership.reads.awaits(round) { confirmReads() }
    return role == .leader
  }

  mutating func onHeartbeatResponse(_ message: HeartbeatResponse, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    let slot = from.slot
    state.progress[slot].recordHealth(message)
    leadership.succession.record(message, from: slot, at: now)
    leadership.delay.record(message, from: slot, state.progress[slot])
    takeoverBackoff.record(message, from: from)
    if message.isLogFull || leadership.isWitnessFull { reviewWitnesses() }
    if message.isStopping || message.ignoredCandidate != nil { reviewSuccession(after: message, from: from) }
    if !leadership.router.isUnused { updateRoute(of: slot, with: message) }
    if message.leasePromise > .zero { extendLease(from: slot, by: message) }
    if progress[slot].isReceivingSnapshot { return retrySnapshot(to: slot) }
    let isInformed = leadership.departure?.informed.contains(slot) ?? true
    guard progress[slot].match < log.lastIndex || !progress[slot].isReplicating || !isInformed else { return }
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
    guard let previous = log.position(at: progress[slot].next.previous) else { return startSnapshot(to: slot) }
    send(append([], after: previous), to: NodeID(slot: slot))
    state.recordSent(to: slot, count: 0)
    progress[slot].isProbeDoubted = true
  }

  mutating func onAppendAccepted(_ message: AppendAccepted, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    // An ack beyond this leader's log cannot be a response to one of its messages.
    guard message.match <= log.lastIndex else { return }
    let slot = from.slot
    let before = progress[slot].match
    let isNews = progress[slot].accept(message.match)
    switch progress[slot].state {
    case .probe:
      progress[slot].recordProbeResponse(message)
      // Members of a relay respond one by one. In the background they can draw level, and share their backlog.
      if leadership.router.relay(of: slot) != nil || leadership.router.isOnProbation(slot) {
        beginCatchUpIfBehind(slot, after: progress[slot].next.previous)
      }
    case .replicate:
      progress[slot].freeWindow(through: message.match, resumes: isNews)
      if message.round < progress[slot].lastRestart.round { leadership.catchUps.recordAmbiguousAck(of: slot) }
    case .snapshot:
      if leadership.catchUps.cancelsSnapshot(of: slot, state) { progress[slot].becomeReplicate() }
    }
    if isNews {
      if state.countMatch(of: slot, from: before) { commitByCounting() }
      if !progress[slot].votes { reportCaughtUpLearner(slot) }
      if isWitness { transferLeadershipIfUnfit() }
    }
    if state.transfer != nil { continueTransfer(to: from) }
    if leadership.departure != nil { continueDeparture(from: slot, match: message.match, round: message.round) }
    if role == .leader, progress[slot].next <= log.lastIndex, !isLeftOut(slot) { sendBacklog(to: slot) }
  }

  mutating func onAppendRejected(_ message: AppendRejected, from: NodeID) {
    guard acceptAnswer(from: from, term: message.term, round: message.round) else { return }
    let slot = from.slot
    if message.previous == .zero, progress[slot].match == .zero, case .probe = progress[slot].state {
      // Every log agrees at position zero: only a node that lacks the first configuration rejects it.
      return startSnapshot(to: slot)
    }
    let match = log.latestPossibleMatch(at: message.hint.index, term: message.hint.term)
    // Nothing waits for a learner that is first heard from in this term.
    if progress[slot].match == .zero, !progress[slot].votes { beginCatchUpIfBehind(slot, after: match.index) }
    if let place = relay(of: slot) { return onRelayedAppendRejected(message, by: slot, through: place) }
    guard progress[slot].reject(message.previous, possibleMatch: match.index) else { return }
    sendAppend(to: slot, evenIfEmpty: true)
  }

  /// Another member's replication progress; nil for non-members, and if this node is not the leader.
  public func memberProgress(of member: NodeID) -> MemberProgress? {
    guard role == .leader, member != id, state.isMember(member) else { return nil }
    let known = progress[member.slot]
    let snapshot = leadership.catchUps.snapshotInTransit(to: member.slot).map(Replication.snapshot)
    return MemberProgress(
      member: member, match: known.match, next: known.next, behind: lag(of: member.slot),
      replication: snapshot ?? (known.isReplicating ? .replicating : .probing))
  }

  @inline(__always)
  private func lag(of slot: Int) -> Int { state.lag(of: slot, isRelayed: relay(of: slot) != nil) }

  // MARK: Committing

  /// Advances the leader's own match index to its durable index.
  mutating func onOwnWriteDurable() {
    let before = progress[id.slot].match
    guard writes.durableIndex > before else { return }
    progress[id.slot].match = writes.durableIndex
    if state.countMatch(of: id.slot, from: before) { commitByCounting() }
  }

  /// The commit rule: an entry of the current term (thesis, 3.6.2) that a quorum has, and that all lease holders know of.
  mutating func commitByCounting() {
    var reached = state.matchOfQuorum
    if hasLeaseHolders { reached = min(reached, commitLimitOfLeases()) }
    guard reached > commitIndex, reached <= log.lastIndex else { return }
    guard reached >= state.termStart || plays(.commitsOlderTerm) else { return }
    let before = commitIndex
    advanceCommit(to: reached)
    leadership.waves.recordCommit(after: before, state)
    state.recountAhead()
    if settings.thriftInterval > .zero {
      leadership.thrift.recordCommit(
        isLast: commitIndex.next == leadership.waves.unwritten ?? log.lastIndex.next, state)
    }
    recordCommitProgress()
    if before < state.termStart { releaseReadsHeldForTerm() }
  }
}

extension RaftNode {
  /// Accepts the sender as the leader of its term; false if the message is from an old leader.
  ///
  /// Only a new round counts as a heartbeat, so a duplicate or delayed message can neither keep a dead leader alive nor
  /// extend a lease.
  @inline(__always)
  mutating func acceptLeader(_ from: NodeID, term messageTerm: Term, round: Round) -> Bool {
    if messageTerm < term { return false }
    if messageTerm > term || leader != from || role != .follower {
      if messageTerm == term, role == .leader || (leader != nil && leader != from) {
        stop(.twoLeaders(term: term, leader ?? id, from))
        return false
      }
      becomeFollower(term: messageTerm, leader: from)
    }
    if round > timer.seenRound || plays(.repeatedRoundCounts) {
      timer.recordRound(round, stickiness: settings.timeouts.stickiness, at: now)
    } else {
      counters.roundsRepeated += 1
    }
    return true
  }

  mutating func onHeartbeat(_ message: Heartbeat, from: NodeID) {
    if acceptLeader(from, term: message.term, round: message.round) {
      if message.commit > commitIndex {
        // A heartbeat commits only entries that this follower acknowledged, so a shorter log has lost them.
        guard message.commit <= log.lastIndex else {
          return stop(.acknowledgedEntriesLost(commit: message.commit, last: log.lastIndex))
        }
        advanceCommit(to: message.commit)
      }
      if plays(.acknowledgesLocalLast) {
        return send(AppendAccepted(term: term, round: message.round, match: log.lastIndex), to: from)
      }
      // It has all that was committed with its acks in this term, and so all of earlier terms.
      if isProvisional, log.term(at: message.commit) == term { isProvisional = false }
      takeoverBackoff.recordHeartbeat(from: from, state)
      if message.backlogSource != nil || fetcher.isFetching {
        fetch { [source = message.backlogSource] in $0.fetchBacklog(from: source, $1) }
      }
      if message.firstNeeded != .zero {
        if isWitness { releaseEntries(message) } else { retention.recordHint(message.firstNeeded, at: now) }
      }
      send(healthReport(in: message.round), to: from)
      if settings.followersRelay, enlistmentDeadline == .distantFuture { enlistAsRelay() }
      if fetcher.isFetching { fetch { $0.superviseSnapshot($1) } }
    } else if fault == nil {
      // A stale leader learns the current term from this response.
      send(HeartbeatResponse(term: term, round: .zero), to: from)
    }
  }

  /// Appends entries and responds to the leader, by whichever route they came (rules F1 to F3).
  @inline(__always)
  mutating func onAppendEntries(
    _ message: consuming AppendEntries, _ scan: EntryScan, from: NodeID, via secretary: NodeID?
  ) {
    let secretary = settings.acknowledgements == .carried ? secretary : nil
    guard acceptLeader(from, term: message.term, round: message.round) else {
      if fault == nil { reject(message, from: from, via: secretary) }
      return
    }
    // Fast path: nearly always the entries are commands that extend the log.
    guard message.previous == log.last, !message.entries.isEmpty, !scan.hasConfiguration, !writes.isHardStateDirty,
      fetcher.arriving.isEmpty, !isBlank
    else { return fitIn(message, from: from, via: secretary) }
    extendLog(by: message.entries, commit: message.commit, round: message.round, from: from, via: secretary)
  }

  /// Appends entries that extend the log. Not inlined, so that they are moved out of their message.
  @inline(never)
  private mutating func extendLog(
    by entries: consuming [Entry], commit: LogIndex, round: Round, from: NodeID, via secretary: NodeID?
  ) {
    let first = log.lastIndex.next
    log.append(contentsOf: entries)
    write(from: first, entries: log.batches.last[...])
    accept(through: log.lastIndex, commit: commit, round: round, from: from, via: secretary)
  }

  /// The slow path: checks the leader's entries against the log, and replaces any that conflict.
  @inline(never)
  mutating func fitIn(_ message: AppendEntries, from: NodeID, via secretary: NodeID?) {
    // Entries cannot be appended while a snapshot is being installed.
    if fetcher.arriving.isComplete { return }

    // Entries alone lack the initial configuration, so the node would consider itself the only voter.
    if isBlank { return reject(message, from: from, via: secretary) }

    // Entries that the snapshot covers are committed, and need no comparison.
    var skipped = 0
    if message.previous.index < log.base.index {
      skipped = min(message.entries.count, log.base.index - message.previous.index)
      if message.previous.index + skipped < log.base.index {
        return acknowledge(through: message.lastIndex, round: message.round, from: from, via: secretary)
      }
    } else if !log.contains(message.previous),
      !plays(.previousTermIgnored) || message.previous.index > log.lastIndex
    {
      guard fetcher.hold((message, secretary), state) else { return reject(message, from: from, via: secretary) }
      if plays(.earlyAppendAcknowledged) {
        acknowledge(through: message.lastIndex, round: message.round, from: from, via: nil)
      }
      return
    }
    var conflict = log.firstConflict(in: message, skipping: skipped)
    if plays(.truncatesWithoutConflict), message.previous.index >= commitIndex, !message.entries.isEmpty {
      conflict = 0
    }
    if let conflict, !place(message, from: conflict) { return }
    accept(through: message.lastIndex, commit: message.commit, round: message.round, from: from, via: secretary)
  }

  /// Appends the entries from `offset` on, after truncating any that conflict. Returns false if they cannot be
  /// accepted.
  private mutating func place(_ message: AppendEntries, from offset: Int) -> Bool {
    let first = message.previous.index + offset + 1
    let hasConfiguration = message.entries[offset...].contains { $0.isConfiguration }
    let earlier = pendingConfigurations.last { $0 < first }
    guard
      !hasConfiguration || message.coversConfigurations(from: offset, after: earlier, commit: commitIndex)
        || plays(.entriesWithoutCommit)
    else { return false }
    if first <= log.lastIndex {
      guard first > commitIndex else {
        let held = log.term(at: first) ?? .zero
        stop(.committedEntryContradicted(at: first, held: held, received: message.entries[offset].term))
        return false
      }
      effects.events.append(.logTruncated(first: first))
      log.truncate(from: first)
      writes.truncate(from: first, forgetsPending: !plays(.staleWriteCompletion))
      while let last = pendingConfigurations.last, last >= first { pendingConfigurations.removeLast() }
    }
    let entries = message.entries[offset...]
    if hasConfiguration {
      for place in entries.indices where entries[place].isConfiguration {
        pendingConfigurations.append(message.previous.index + place + 1)
      }
      writes.isHardStateDirty = true
    }
    // The message's commit index is persisted with a configuration entry, so it must be adopted before the write.
    if offset == 0 { log.append(contentsOf: message.entries) } else { log.append(contentsOf: Array(entries)) }
    if writes.isHardStateDirty { advanceCommit(to: min(message.commit, message.lastIndex)) }
    write(from: first, entries: entries)
    return true
  }

  /// Advances the commit index and sends the ack, once the log has all entries of a message through `last`.
  @inline(__always)
  private mutating func accept(
    through last: LogIndex, commit: LogIndex, round: Round, from: NodeID, via secretary: NodeID?
  ) {
    if isJoining, commit <= last { isJoining = false }
    let beyond = plays(.commitsOneBeyond) ? 1 : 0
    advanceCommit(to: min(commit + beyond, beyond == 0 ? last : log.lastIndex))
    acknowledge(through: last, round: round, from: from, via: secretary)
  }

  @inline(__always)
  private mutating func acknowledge(through last: LogIndex, round: Round, from: NodeID, via secretary: NodeID?) {
    let match = plays(.acknowledgesLocalLast) ? log.lastIndex : last
    send(AppendAccepted(term: term, round: round, match: match), to: from, via: secretary)
  }

  @inline(never)
  private mutating func reject(_ message: AppendEntries, from: NodeID, via secretary: NodeID?) {
    counters.appendsRejected += 1
    let hint = log.latestPossibleMatch(at: message.previous.index, term: message.previous.term)
    send(
      AppendRejected(term: term, round: message.round, previous: message.previous.index, hint: hint), to: from,
      via: secretary)
  }

  /// Raises the commit index. If it covers a configuration, it is persisted before that configuration takes effect.
  mutating func advanceCommit(to index: LogIndex) {
    guard index > commitIndex else { return }
    precondition(index <= log.lastIndex, "commit \(index) beyond the log's end \(log.last)")
    state.commitIndex = index
    if let first = pendingConfigurations.first, first <= index { writes.isHardStateDirty = true }
  }

  /// Stops permanently; the host sees ``fault`` and an event.
  mutating func stop(_ fault: NodeFault) {
    self.fault = fault
    effects.events.append(.stopped(fault))
  }
}

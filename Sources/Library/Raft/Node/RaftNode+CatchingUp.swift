/// State transfer: background catch-up of members that are new (scale-out), were down or were sent a snapshot.
///
/// A member that merely lags under load is not catching up: replication to it stays foreground traffic.
extension RaftNode {
  /// Tells the node about its host's network interface. While ``isTransferringState``, call it before each ``endTurn(at:)``.
  ///
  /// Without it, transfers yield only to queues that show in their own round-trip times.
  public mutating func setEgressStatus(_ status: EgressStatus) { feeds.egress = status }

  /// Lets the node choose between the log, the latest snapshot and a new one; see ``wantsSnapshot``.
  package mutating func setSnapshotSizes(_ sizes: SnapshotSizes) {
    let isWanted = wantsSnapshot
    feeds.snapshotSizes = snapshotWait.review(
      sizes, isWanted: isWanted, latest: log.snapshot.last.index, settings, at: now)
  }

  /// Whether a replica waits for the host to take a snapshot.
  package var wantsSnapshot: Bool {
    mutating get {
      let latest = log.snapshot.last.index
      return feeds.wantsSnapshot(after: latest) || leadership.catchUps.contains { $0.waits(forSnapshotAfter: latest) }
    }
  }

  /// How many members are being sent a snapshot by this node.
  var memberTransferCount: Int {
    mutating get {
      var count = 0
      for index in leadership.catchUps.indices {
        let slot = leadership.catchUps[index].slot
        if case .snapshot = progress[slot].state, leadership.catchUps[index].delegate == nil, !isStuck(slot) {
          count += 1
        }
      }
      return count
    }
  }

  /// Whether a member has been silent long enough to count as down.
  @inline(__always)
  func isSilent(_ slot: Int) -> Bool { now >= progress[slot].lastHeard + settings.electionTimeout.upperBound }

  /// Whether a member's transfer cannot proceed, so that it must not keep other transfers waiting.
  private func isStuck(_ slot: Int) -> Bool {
    if case .snapshot(let transfer) = progress[slot].state, transfer.isStalled { true } else { isSilent(slot) }
  }

  @inline(__always)
  func catchUpIndex(of slot: Int) -> Int? { leadership.catchUps.firstIndex { $0.slot == slot } }

  /// Moves replication to a member to the background, and returns the index of its state.
  @discardableResult
  mutating func beginCatchUp(of slot: Int) -> Int {
    progress[slot].isCatchingUp = true
    isTransferringState = true
    if let index = catchUpIndex(of: slot) { return index }
    leadership.catchUps.append(MemberCatchUp(slot: slot))
    return leadership.catchUps.count - 1
  }

  /// Starts a catch-up if the member, whose log may reach up to `position`, has a large backlog.
  @inline(never)
  mutating func beginCatchUpIfBehind(_ slot: Int, after position: LogIndex) {
    if !isBacklogSmall(after: position) { beginCatchUp(of: slot) }
  }

  private func isBacklogSmall(after position: LogIndex) -> Bool {
    isBacklog(after: position, within: feeds.limits.foregroundBytes)
  }

  /// Whether the log has all entries after a position, and they take at most this many bytes.
  func isBacklog(after position: LogIndex, within bytes: Int) -> Bool {
    position >= log.base.index
      && log.start(ofLast: bytes, through: log.lastIndex, notBefore: position.next) <= position.next
  }

  /// Sends members and observers what their pacers allow.
  @inline(never)
  mutating func continueTransfers() {
    leadership.catchUps.removeAll { [progress] in !progress[$0.slot].isCatchingUp || !progress[$0.slot].isMember }
    if leadership.fleet.hasFallbacks { shedFallbacksIfOverloaded() }
    for index in leadership.catchUps.indices { continueCatchUp(index) }
    pushFeeds()
  }

  mutating func updateTransferDeadline() {
    transferDeadline = feeds.deadline
    isTransferringState = feeds.isCatchingUp || !leadership.catchUps.isEmpty || leadership.fleet.hasFallbacks
    for index in leadership.catchUps.indices where progress[leadership.catchUps[index].slot].isCatchingUp {
      transferDeadline = min(transferDeadline, leadership.catchUps[index].pacer.deadline)
    }
  }

  /// Whether commits or a leadership transfer wait for this voter, so that no other traffic should take priority over
  /// it.
  mutating func isNeededForQuorum(_ slot: Int) -> Bool {
    guard configuration.isVoter(NodeID(UInt32(slot))) else { return false }
    if leadership.transfer?.target.slot == slot { return true }
    let ballots = quorum.outcome { other in
      let commits = other != slot && !progress[other].isCatchingUp && isAnswering(other) && !hasSlowStorage(other)
      return commits || other == id.slot ? .granted : .refused
    }
    return ballots != .won
  }

  /// Returns a member to foreground replication if little is left to send, or commits wait for it.
  @discardableResult
  mutating func endCatchUpIfSmall(_ index: Int) -> Bool {
    let slot = leadership.catchUps[index].slot
    let sent = progress[slot].next.previous
    // A member on probation has to show that its whole copy fits.
    let isDone =
      progress[slot].route.probation > .zero
      ? sent == log.lastIndex && !feeds.egress.isBusy : isBacklogSmall(after: sent)
    guard isDone || (sent >= log.base.index && isNeededForQuorum(slot)) else { return false }
    progress[slot].isCatchingUp = false
    leadership.catchUps[index].awaitsSnapshot = false
    return true
  }

  private mutating func isOwedMinimumRate(_ index: Int) -> Bool {
    let slot = leadership.catchUps[index].slot
    // A copy in place of a failed delegate's is a fallback, which takes only spare capacity.
    if !leadership.catchUps[index].backlog.failed.isEmpty, relay(of: slot) != nil { return false }
    return progress[slot].isCatchingUp && !isStuck(slot) && isReceivingEntries(slot)
      && leadership.catchUps[index].delegate == nil && !waitsForNeighbour(slot)
  }

  /// Whether a member that is catching up gets entries from this leader.
  mutating func isReceivingEntries(_ slot: Int) -> Bool {
    guard let index = catchUpIndex(of: slot) else { return false }
    return !leadership.catchUps[index].awaitsSnapshot && leadership.catchUps[index].backlog.source == nil
  }

  private mutating func continueCatchUp(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    var egress = feeds.egress
    if egress.isBusy, isNeededForQuorum(slot) { egress.isBusy = false }
    let isFirst = leadership.catchUps.indices.first { isOwedMinimumRate($0) } == index
    let isSlow = progress[slot].storageDelay >= settings.electionTimeout.lowerBound
    leadership.catchUps[index].pacer.update(
      log, end: log.lastIndex, egress: egress, isGuaranteed: isFirst, hasSlowStorage: isSlow, at: now)
    guard !delegatesBacklog(index) else { return }
    if case .snapshot = progress[slot].state {
      superviseDelegation(index)
      return requestSnapshotChunk(index)
    }
    if isSilent(slot) {
      // It starts again when the member responds.
      progress[slot].isCatchingUp = false
    } else if leadership.catchUps[index].awaitsSnapshot {
      startSnapshotIfPossible(index)
    } else if case .replicate = progress[slot].state {
      sendPacedEntries(index)
    }
  }

  /// Karn's rule: an ack of a copy from before a restart does not time the copy that the pacer sent. It would pass for a short
  /// path, and every true round trip for a queue.
  @inline(never)
  mutating func discardTimingIfAmbiguous(_ ack: AppendAccepted, of slot: Int) {
    guard ack.round < progress[slot].route.restartRound, let index = catchUpIndex(of: slot) else { return }
    leadership.catchUps[index].pacer.forgetFlights()
  }

  private mutating func sendPacedEntries(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    let limit = settings.maximumInflightBytes
    let arrived = matchOfCohort(of: slot)
    leadership.catchUps[index].pacer.acknowledge(through: arrived.rawValue, limit: limit, at: now)
    // Probing, or a cancelled snapshot, has made the pacer's remaining in-flight messages obsolete.
    if progress[slot].inflights.bytes == 0, arrived == progress[slot].match {
      leadership.catchUps[index].pacer.forgetFlights()
    }
    while !endCatchUpIfSmall(index) {
      let position = progress[slot].next.previous
      guard let previousTerm = log.term(at: position) else { return startSnapshot(to: slot) }
      if !leadership.catchUps[index].isPlanned {
        leadership.catchUps[index].isPlanned = true
        let plan = CatchUpPlan.cheapest(
          after: position, through: commitIndex, in: log, sizes: feeds.snapshotSizes, feeds.limits)
        leadership.catchUps[index].prefersSnapshot = plan != .log
        if plan != .log { return awaitSnapshot(for: slot, isNew: plan == .newSnapshot) }
      }
      guard position < log.lastIndex, !isWindowFull(slot), !waitsForNeighbour(slot),
        let grant = leadership.catchUps[index].pacer.grant(
          largest: settings.maximumBytesPerMessage, limit: limit, at: now)
      else { return }
      let (entries, bytes) = log.cut(
        from: position.next, maximumCount: settings.maximumEntriesPerMessage, maximumBytes: grant.bytes)
      let batch = append(entries, after: LogPosition(index: position, term: previousTerm))
      if let place = relay(of: slot) {
        relay(batch, bytes: bytes, through: place)
      } else {
        send(batch, to: NodeID(UInt32(slot)))
        recordSent(to: slot, count: entries.count, bytes: bytes)
      }
      leadership.catchUps[index].pacer.sent(bytes, through: (position + entries.count).rawValue, under: grant, at: now)
    }
    sendBacklog(to: slot)
  }
}

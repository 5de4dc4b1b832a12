/// Passes events to the leader's ``CatchUpScheduler``, and carries out its steps.
extension RaftNode {
  /// Tells the node about its host's network interface. While ``isTransferringState``, call it before each ``endTurn(at:)``.
  ///
  /// Without it, transfers yield only to queues that show in their own round-trip times.
  public mutating func setEgressStatus(_ status: EgressStatus) { state.host.egress = status }

  /// Lets the node choose between the log, the latest snapshot and a new one; see ``wantsSnapshot``.
  package mutating func setSnapshotSizes(_ sizes: SnapshotSizes) {
    let (isWanted, latest) = (wantsSnapshot, log.snapshot.last.index)
    state.host.snapshotSizes = snapshotWait.review(sizes, isWanted: isWanted, latest: latest, settings, at: state.now)
  }

  /// Whether a replica waits for the host to take a snapshot.
  package var wantsSnapshot: Bool {
    let latest = log.snapshot.last.index
    return feeds.wantsSnapshot(after: latest) || leadership.catchUps.wantsSnapshot(after: latest)
  }

  /// Moves replication to a member to the background.
  mutating func beginCatchUp(of slot: Int) {
    leadership.catchUps.begin(slot)
    isTransferringState = true
  }

  /// Does so if the member, whose log may reach up to `position`, has a large backlog.
  @inline(never)
  mutating func beginCatchUpIfBehind(_ slot: Int, after position: LogIndex) {
    if !log.isBacklog(after: position, within: state.limits.foregroundBytes) { beginCatchUp(of: slot) }
  }

  /// Sends members and observers what their pacers allow.
  @inline(never)
  mutating func continueTransfers() {
    leadership.catchUps.removeEnded(state)
    for slot in leadership.router.fallbacksToShed(state) where !leadership.catchUps.isNeededForQuorum(slot, state) {
      beginCatchUp(of: slot)
    }
    for slot in leadership.catchUps.slots {
      carryOut(leadership.catchUps.advance(slot, state, leadership.router), for: slot)
    }
    pushFeeds()
  }

  private mutating func carryOut(_ first: CatchUpScheduler.Step?, for slot: Int) {
    var next = first
    while let step = next.take() {
      switch step {
      case .send(let entries, let previous, let bytes):
        if let place = relay(of: slot) {
          relay(append(entries, after: previous), bytes: bytes, through: place)
        } else {
          send(append(entries, after: previous), to: NodeID(slot: slot))
          state.recordSent(to: slot, count: entries.count, bytes: bytes)
        }
        next = leadership.catchUps.nextEntries(for: slot, state, leadership.router)
      case .resume: sendBacklog(to: slot)
      case .restart(let position):
        state.restartReplication(to: slot, after: position)
        next = leadership.catchUps.nextStep(for: slot, state, leadership.router)
      case .openWindow:
        progress[slot].inflights.removeAll()
        progress[slot].resume()
      case .announceDelegate:
        nextRound()
        sendHeartbeat(to: slot)
      case .sendPosition: sendPosition(to: slot)
      case .startSnapshot:
        isTransferringState = true
        guard leadership.catchUps.admitSnapshot(for: slot, besides: feeds.transferCount(at: now), state) else { return }
        progress[slot].becomeSnapshot()
        effects.events.append(.snapshotStarted(NodeID(slot: slot), last: log.snapshot.last.index))
        next = leadership.catchUps.nextChunk(for: slot, state)
      // Nothing was applied at position zero: the description is all there is to send.
      case .read(let request) where request.last == .zero: sendSnapshotChunk(request, bytes: [], isLast: true)
      case .read(let request): effects.snapshotChunkRequests.append(request)
      }
    }
  }

  // MARK: Snapshots

  @inline(never)
  mutating func startSnapshot(to slot: Int) {
    carryOut(leadership.catchUps.requireSnapshot(for: slot, state, leadership.router), for: slot)
  }

  @inline(never)
  mutating func retrySnapshot(to slot: Int) {
    guard let last = leadership.catchUps.abandonSnapshotIfGone(of: slot, state) else {
      return carryOut(leadership.catchUps.retransmitIfOverdue(to: slot, state), for: slot)
    }
    progress[slot].becomeProbe(after: last)
    startSnapshot(to: slot)
  }

  /// Supplies a chunk requested in `effects.snapshotChunkRequests`. A chunk that is no longer needed is ignored.
  ///
  /// Chunks are pipelined, so `effects` may hold the next request immediately after this call.
  public mutating func supplySnapshotChunk(
    _ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant
  ) {
    guard fault == nil else { return }
    observe(now)
    if !feeds.supply(request, bytes: bytes, isLast: isLast, at: state.now) {
      sendSnapshotChunk(request, bytes: bytes, isLast: isLast)
    }
    drainFeeds()
  }

  private mutating func sendSnapshotChunk(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool) {
    guard let chunk = leadership.catchUps.message(for: request, bytes: bytes, isLast: isLast, state) else { return }
    send(chunk, to: request.to)
    carryOut(leadership.catchUps.nextChunk(for: request.to.slot, state), for: request.to.slot)
  }

  mutating func onDelegateBusy(_ message: DelegateBusy, from: NodeID) {
    guard message.term == term, role == .leader, state.isMember(from) else { return }
    progress[from.slot].lastHeard = now
    leadership.catchUps.recordBusyDelegate(of: from.slot, at: now)
  }

  mutating func onSnapshotReceived(_ message: SnapshotReceived, from: NodeID) {
    if message.term > term { return becomeFollower(term: message.term, leader: nil) }
    guard message.term == term, role == .leader, state.isMember(from) else { return }
    let (slot, before) = (from.slot, progress[from.slot].match)
    progress[slot].lastHeard = now
    if progress[slot].isWitness { return onPositionInstalled(message, by: slot) }
    guard let offered = leadership.catchUps.record(message, of: slot, state) else { return }
    _ = progress[slot].accept(message.last)
    progress[slot].becomeProbe(after: offered)
    // A new member is ready once an append shows it that nothing follows. Only a probe is repeated if that is lost.
    let mayBeNew = before == .zero || !progress[slot].votes
    if !mayBeNew || message.last < log.lastIndex { progress[slot].becomeReplicate() }
    leadership.catchUps.endIfNearlyDone(slot, state, leadership.router)
    reportCaughtUpLearner(slot)
    sendAppend(to: slot, evenIfEmpty: true)
    sendBacklog(to: slot)
  }
}

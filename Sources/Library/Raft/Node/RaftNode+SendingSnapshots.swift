/// Sending a snapshot to a member (Raft thesis, 5.3).
extension RaftNode {
  /// Arranges a snapshot for a member that needs one, because its next entry is compacted or it has no configuration.
  mutating func startSnapshot(to slot: Int) {
    // A snapshot would be wasted on a member that is down.
    guard !isSilent(slot), !(catchUpIndex(of: slot).map { leadership.catchUps[$0].awaitsSnapshot } ?? false) else {
      return
    }
    // A new snapshot spares the member the configuration changes since the latest one. Each is a few bytes, but takes at
    // least as long to apply as a KiB takes to receive.
    var sizes = feeds.snapshotSizes
    sizes?.new? -= earlierConfigurations.count * 1_024
    // At position zero the latest snapshot is only a configuration, and the whole log follows it.
    let plan = CatchUpPlan.cheapest(
      after: .zero, through: commitIndex, needsSnapshot: log.snapshot.last != .zero, in: log,
      sizes: sizes, feeds.limits)
    awaitSnapshot(for: slot, isNew: plan == .newSnapshot)
  }

  /// Queues a member for the latest snapshot, or for a new one.
  mutating func awaitSnapshot(for slot: Int, isNew: Bool) {
    let index = beginCatchUp(of: slot)
    leadership.catchUps[index].awaitsSnapshot = true
    leadership.catchUps[index].staleSnapshot = isNew ? log.snapshot.last.index : nil
    leadership.catchUps[index].endDelegation()
    // The offer must be of a snapshot that the member lacks.
    if progress[slot].match == .zero || progress[slot].next <= log.snapshot.last.index {
      leadership.catchUps[index].delegate = snapshotDelegate(for: slot)
      leadership.catchUps[index].lastFetched = now
    }
    startSnapshotIfPossible(index)
  }

  /// Starts the transfer that a member waits for, once its snapshot exists and it is the member's turn.
  mutating func startSnapshotIfPossible(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    if leadership.catchUps[index].delegate == nil, !isNeededForQuorum(slot) {
      if leadership.catchUps[index].waits(forSnapshotAfter: log.snapshot.last.index), feeds.snapshotSizes?.new != nil {
        return
      }
      guard memberTransferCount + feeds.transferCount(at: now) < feeds.limits.concurrentTransfers else { return }
    }
    leadership.catchUps[index].awaitsSnapshot = false
    // A member whose log reaches beyond the snapshot continues from its log.
    if progress[slot].match > .zero, progress[slot].match >= log.snapshot.last.index { return }
    leadership.catchUps[index].pacer.forgetFlights()
    let transfer = SnapshotTransfer(log.snapshot, at: now)
    progress[slot].becomeSnapshot(transfer)
    effects.events.append(.snapshotStarted(NodeID(UInt32(slot)), last: transfer.last))
    requestSnapshotChunk(index)
  }

  /// Cancels the snapshot and resumes replication if an ack shows that the member can continue from the log.
  @inline(never)
  mutating func cancelSnapshotIfUnneeded(to slot: Int) {
    guard case .snapshot(let transfer) = progress[slot].state, progress[slot].match >= log.base.index else { return }
    if let index = catchUpIndex(of: slot) {
      if leadership.catchUps[index].prefersSnapshot, progress[slot].match < transfer.last { return }
      leadership.catchUps[index].endDelegation()
    }
    progress[slot].becomeProbe()
    progress[slot].becomeReplicate()
  }

  /// Asks the host for the next chunk if the pacer allows one.
  mutating func requestSnapshotChunk(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    // While the member fetches from a delegate, only retransmissions repeat the offer.
    guard case .snapshot(var transfer) = progress[slot].state,
      leadership.catchUps[index].delegate == nil || transfer.next == 0,
      let request = transfer.nextChunk(
        for: NodeID(UInt32(slot)), &leadership.catchUps[index].pacer, feeds.limits, at: now)
    else { return }
    progress[slot].state = .snapshot(transfer)
    if transfer.last == .zero {
      // Nothing was applied at position zero: the description is all there is to send.
      sendSnapshotChunk(request, bytes: [], isLast: true)
    } else {
      effects.snapshotChunkRequests.append(request)
    }
  }

  /// Retransmits what seems lost, or restarts with the newest snapshot if the host no longer has the current one. A
  /// newer snapshot does not interrupt a transfer that makes progress.
  mutating func retrySnapshot(to slot: Int) {
    guard case .snapshot(var transfer) = progress[slot].state, let index = catchUpIndex(of: slot),
      transfer.hasTimedOut(leadership.catchUps[index].pacer, feeds.limits, at: now)
    else { return }
    if transfer.waitsForHost, transfer.last != log.snapshot.last.index {
      progress[slot].becomeProbe()
      return startSnapshot(to: slot)
    }
    // The log is retained for the delegate's snapshot. If that fails, the one on offer must still reach the log.
    if leadership.catchUps[index].delegate != nil, transfer.last < log.base.index {
      transfer = SnapshotTransfer(log.snapshot, at: now)
    }
    transfer.retransmit(&leadership.catchUps[index].pacer, at: now)
    progress[slot].state = .snapshot(transfer)
    requestSnapshotChunk(index)
  }

  /// Supplies a chunk requested in `effects.snapshotChunkRequests`. A chunk that is no longer needed is ignored.
  ///
  /// Chunks are pipelined, so `effects` may hold the next request immediately after this call.
  public mutating func supplySnapshotChunk(
    _ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant
  ) {
    guard fault == nil else { return }
    observe(now)
    if !feeds.supply(request, bytes: bytes, isLast: isLast, at: self.now) {
      sendSnapshotChunk(request, bytes: bytes, isLast: isLast)
    }
    drainFeeds()
  }

  private mutating func sendSnapshotChunk(_ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool) {
    guard role == .leader, let index = catchUpIndex(of: request.to.slot),
      case .snapshot(var transfer) = progress[request.to.slot].state,
      transfer.supplied(bytes.count, for: request, isLast: isLast, &leadership.catchUps[index].pacer, at: now)
    else { return }
    progress[request.to.slot].state = .snapshot(transfer)
    var chunk = InstallSnapshot(
      term: term, round: leadership.round, snapshot: transfer.snapshot.value, offset: request.offset, bytes: bytes,
      isLast: isLast)
    if let delegate = leadership.catchUps[index].delegate {
      (chunk.delegate, chunk.retainedEntries) = (delegate, UInt16(clamping: transfer.last - log.base.index))
    }
    if leadership.catchUps[index].isRecalled { chunk.delegate = id }
    send(chunk, to: request.to)
    requestSnapshotChunk(index)
  }

  mutating func onSnapshotReceived(_ message: SnapshotReceived, from: NodeID) {
    guard message.term >= term else { return }
    if message.term > term {
      becomeFollower(term: message.term, leader: nil)
      return
    }
    guard role == .leader, from.slot < progress.count, progress[from.slot].isMember else { return }
    let slot = from.slot
    progress[slot].lastHeard = now
    guard case .snapshot(var transfer) = progress[slot].state, let index = catchUpIndex(of: slot) else { return }
    switch message.progress {
    case .wanted(let offset) where message.isDelegated:
      recordFetch(of: message.last, received: offset, index)
    case .wanted(let offset):
      guard transfer.last == message.last else { return }
      let isNews = transfer.acknowledge(
        offset, in: message.round, &leadership.catchUps[index].pacer, feeds.limits, at: now)
      progress[slot].state = .snapshot(transfer)
      if isNews { leadership.catchUps[index].endDelegation() }
    case .installed:
      let before = progress[slot].match
      // An older snapshot counts, too: a member that was slow to install it continues from there.
      guard message.last == transfer.last || (message.last > before && message.last <= commitIndex) else { return }
      _ = progress[slot].accept(message.last)
      progress[slot].becomeProbe()
      // A new member is ready once an append shows it that nothing follows. Only a probe is repeated if that is lost.
      let mayBeNew = before == .zero || !progress[slot].votes
      if !mayBeNew || message.last < log.lastIndex { progress[slot].becomeReplicate() }
      leadership.catchUps[index].pacer.forgetFlights()
      leadership.catchUps[index].isPlanned = message.last > .zero || leadership.catchUps[index].isPlanned
      leadership.catchUps[index].endDelegation()
      endCatchUpIfSmall(index)
      handleMatchAfterSnapshot(of: slot, from: before)
      reportCaughtUpLearner(slot)
      sendAppend(to: slot, evenIfEmpty: true)
      sendBacklog(to: slot)
    }
  }

  private mutating func handleMatchAfterSnapshot(of slot: Int, from before: LogIndex) {
    guard progress[slot].match > before else { return }
    recountAhead()
    commitByCounting()
  }
}

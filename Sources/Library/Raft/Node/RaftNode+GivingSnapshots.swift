/// Giving a snapshot to members that lack entries which the leader no longer has (Raft thesis, 5.3).
extension RaftNode {
  mutating func startSnapshot(to slot: Int) {
    // A member that is not there would only waste it.
    guard !isSilent(slot) else { return }
    let transfer = SnapshotTransfer(log.snapshot, chunkBytes: settings.snapshotChunkBytes, at: now)
    progress[slot].becomeSnapshot(transfer)
    effects.events.append(.snapshotStarted(NodeID(UInt32(slot)), last: transfer.last))
    continueSnapshot(to: slot)
  }

  /// Asks the host for the next chunk if there is room for it.
  private mutating func continueSnapshot(to slot: Int) {
    guard case .snapshot(var transfer) = progress[slot].state,
      let offset = transfer.nextChunk(isCrowded: isCrowded)
    else { return }
    let node = NodeID(UInt32(slot))
    if transfer.last == .zero {
      // Nothing was applied at position zero: the description is all there is to send.
      _ = transfer.supplied(0, at: offset, isLast: true, at: now)
      send(
        InstallSnapshot(
          term: term, round: leadership.round, snapshot: transfer.snapshot.value, offset: 0, bytes: [], isLast: true),
        to: node)
    } else {
      effects.snapshotChunkRequests.append(
        SnapshotChunkRequest(to: node, last: transfer.last, offset: offset, limit: settings.snapshotChunkBytes))
    }
    progress[slot].state = .snapshot(transfer)
  }

  /// Retransmits what seems lost, or restarts with the newest snapshot if the host no longer has the current one. A
  /// newer snapshot does not interrupt a transfer that makes progress.
  mutating func retrySnapshot(to slot: Int) {
    guard case .snapshot(var transfer) = progress[slot].state,
      now >= transfer.movedAt + transfer.retryTimeout(atLeast: settings.electionTimeout.lowerBound)
    else { return }
    if transfer.waitsForHost, transfer.last != log.snapshot.last.index {
      progress[slot].becomeProbe()
      startSnapshot(to: slot)
      return
    }
    transfer.resume(at: now)
    progress[slot].state = .snapshot(transfer)
    continueSnapshot(to: slot)
  }

  /// Supplies a chunk requested in `effects.snapshotChunkRequests`. A chunk that is no longer needed is ignored.
  ///
  /// Chunks are pipelined, so `effects` may hold the next request immediately after this call.
  public mutating func supplySnapshotChunk(
    _ request: SnapshotChunkRequest, bytes: [UInt8], isLast: Bool, at now: Instant
  ) {
    guard fault == nil else { return }
    observe(now)
    if supplyFeedChunk(request, bytes: bytes, isLast: isLast) { return }
    guard role == .leader, request.to.slot < progress.count else { return }
    guard case .snapshot(var transfer) = progress[request.to.slot].state, transfer.last == request.last,
      transfer.supplied(bytes.count, at: request.offset, isLast: isLast, at: now)
    else { return }
    progress[request.to.slot].state = .snapshot(transfer)
    send(
      InstallSnapshot(
        term: term, round: leadership.round, snapshot: transfer.snapshot.value, offset: request.offset, bytes: bytes,
        isLast: isLast),
      to: request.to)
    continueSnapshot(to: request.to.slot)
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
    guard case .snapshot(var transfer) = progress[slot].state else { return }
    switch message.progress {
    case .wanted(let offset):
      guard transfer.last == message.last,
        transfer.acknowledged(offset, in: message.round, at: now, feeds.limits)
      else { return }
      progress[slot].state = .snapshot(transfer)
      continueSnapshot(to: slot)
    case .installed:
      let before = progress[slot].match
      // An older snapshot counts, too: a member that was slow to install it continues from there.
      guard message.last == transfer.last || (message.last > before && message.last <= commitIndex) else { return }
      _ = progress[slot].accept(message.last)
      progress[slot].becomeProbe()
      progress[slot].becomeReplicate()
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

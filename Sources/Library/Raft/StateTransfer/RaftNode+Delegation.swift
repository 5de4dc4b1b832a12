/// A leader lets a follower send a member its snapshot, and supervises that by the bytes that arrive.
extension RaftNode {
  /// The member that is a better source of a large snapshot than this leader: nearest first, then the least loaded.
  mutating func snapshotDelegate(for slot: Int) -> NodeID? {
    guard let sizes = feeds.snapshotSizes, max(sizes.latest ?? 0, sizes.new ?? 0) > feeds.limits.undelegatedBytes,
      !isNeededForQuorum(slot)
    else { return nil }
    func distance(to source: Int) -> Int {
      max(slot, source) < localities.count && localities[slot] != nil && localities[slot] == localities[source] ? 0 : 1
    }
    func rank(_ source: Int) -> (Int, Int) {
      (distance(to: source), leadership.catchUps.count { $0.delegate?.slot == source })
    }
    let best = peers.filter { source in
      guard source != slot, case .replicate = progress[source].state else { return false }
      return !progress[source].isCatchingUp && !progress[source].handicap.isLeaving
        && isAnswering(source) && !hasSlowStorage(source)
        && !leadership.delegateOutliers.isEjected(NodeID(UInt32(source)), at: now)
        && progress[source].match >= log.snapshot.last.index
    }.min { rank($0) < rank($1) }
    guard let best, distance(to: best) <= distance(to: id.slot) else { return nil }
    return NodeID(UInt32(best))
  }

  /// Records a member's report of its fetch. One at position zero says that the delegate is busy with other transfers.
  mutating func recordFetch(of last: LogIndex, received: Int, _ index: Int) {
    guard !leadership.catchUps[index].isRecalled else { return }
    if last == .zero || leadership.catchUps[index].fetched?.received != received {
      leadership.catchUps[index].lastFetched = now
    }
    leadership.catchUps[index].fetched = (last, received)
  }

  /// Takes a delegation back if no bytes arrive, or if commits wait for the member.
  mutating func superviseDelegation(_ index: Int) {
    let (slot, delegate) = (leadership.catchUps[index].slot, leadership.catchUps[index].delegate)
    // A fetch can be inherited from the last leader.
    guard delegate != nil || leadership.catchUps[index].fetched != nil else { return }
    // A member that is cut off continues where it was.
    guard isAnswering(slot) else { return leadership.catchUps[index].lastFetched = now }
    if now - leadership.catchUps[index].lastFetched > SnapshotWait.timeout(for: feeds.snapshotSizes, settings) {
      if let delegate { leadership.delegateOutliers.eject(delegate, at: now) }
    } else {
      // The delegate gives at least a tenth of its bandwidth, so finishing a last third there takes at most about three
      // times as long as starting over, and the reverse holds before that.
      let size = feeds.snapshotSizes?.new ?? feeds.snapshotSizes?.latest ?? 0
      guard (leadership.catchUps[index].fetched?.received ?? 0) < size / 3 * 2, isNeededForQuorum(slot) else { return }
    }
    leadership.catchUps[index].endDelegation()
    leadership.catchUps[index].isRecalled = true
    leadership.catchUps[index].pacer = TransferPacer()
    progress[slot].becomeSnapshot(SnapshotTransfer(log.snapshot, at: now))
  }
}

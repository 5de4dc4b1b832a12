/// A leader lets a follower send a member its snapshot, and supervises that by the bytes that arrive.
extension RaftNode {
  /// The member that is a better source of a large snapshot than this leader.
  mutating func snapshotDelegate(for slot: Int) -> NodeID? {
    guard let sizes = feeds.snapshotSizes, max(sizes.latest ?? 0, sizes.new ?? 0) > feeds.limits.undelegatedBytes,
      !isNeededForQuorum(slot)
    else { return nil }
    let best = bestDelegate(among: peers.filter { progress[$0].match >= log.snapshot.last.index }, for: slot)
    return best.flatMap { isAtSite($0.slot, of: slot) || !isAtSite(id.slot, of: slot) ? $0 : nil }
  }

  /// The nearest member that is fit to be a delegate, and of those the least loaded.
  mutating func bestDelegate(among sources: some Sequence<Int>, for slot: Int) -> NodeID? {
    func rank(_ source: Int) -> (Int, Int, Int) {
      let transfers = leadership.catchUps.count { ($0.delegate ?? $0.backlog.source)?.slot == source }
      return (isAtSite(source, of: slot) ? 0 : 1, transfers, leadership.fleet.forwardsBatches(source) ? 1 : 0)
    }
    return sources.filter { $0 != slot && isFitDelegate($0) }.min { rank($0) < rank($1) }.map { NodeID(UInt32($0)) }
  }

  private mutating func isFitDelegate(_ source: Int) -> Bool {
    !progress[source].isCatchingUp && canBeDelegate(source)
  }

  mutating func canBeDelegate(_ source: Int) -> Bool {
    guard progress[source].isMember, case .replicate = progress[source].state else { return false }
    return !progress[source].handicap.isLeaving && isAnswering(source) && !hasSlowStorage(source)
      && !leadership.delegateOutliers.isEjected(NodeID(UInt32(source)), at: now)
  }

  func isAtSite(_ other: Int, of slot: Int) -> Bool {
    locality(of: slot) != nil && locality(of: slot) == locality(of: other)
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

/// A member that has a relay fetches a large backlog from another member at its site.
///
/// The leader has relays because it may have no capacity for another copy of the log. Once the feed is live, it adds the member to the
/// batches that the site gets anyway, and the member holds those until its feed reaches them. So no entry crosses to the site twice.
extension RaftNode {
  /// Moves a member to the background if its site already has much of what it is missing, and returns whether it did.
  @inline(never)
  mutating func beginCatchUpIfBehindSite(_ slot: Int) -> Bool {
    guard neighbourFarAhead(of: slot) != nil, !isNeededForQuorum(slot) else { return false }
    beginCatchUp(of: slot)
    return true
  }

  /// Starts, supervises or ends the delegation of a member's backlog; false if the leader has to serve the member.
  mutating func delegatesBacklog(_ index: Int) -> Bool {
    if leadership.catchUps[index].backlog.source != nil { superviseBacklog(index) }
    guard progress[leadership.catchUps[index].slot].isCatchingUp else { return true }
    if leadership.catchUps[index].backlog.mayStart(at: now) { delegateBacklogIfLarge(index) }
    return leadership.catchUps[index].backlog.source != nil
  }

  /// The member that heartbeats tell another one to fetch its backlog from.
  @inline(never)
  mutating func backlogSource(of slot: Int) -> NodeID? {
    catchUpIndex(of: slot).flatMap { leadership.catchUps[$0].backlog.source }
  }

  /// The members at a member's site that keep up with their relay.
  private func neighbours(of slot: Int) -> [Int] {
    peers.filter { other in
      isAtSite(other, of: slot)
        && relay(of: other).map { progress[other].next > leadership.fleet[$0].sentThrough } ?? true
    }
  }

  /// The member at a member's site that has the most entries, if that is much more. It may be catching up itself.
  private mutating func neighbourFarAhead(of slot: Int) -> NodeID? {
    let sent = progress[slot].next.previous
    let able = peers.filter { isAtSite($0, of: slot) && progress[$0].match > sent && canBeDelegate($0) }
    guard let source = able.max(by: { progress[$0].match < progress[$1].match }), sent >= log.base.index,
      log.bytes(after: sent, through: progress[source].match) > feeds.limits.undelegatedBytes
    else { return nil }
    return NodeID(UInt32(source))
  }

  private mutating func delegateBacklogIfLarge(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    guard mayFetchBacklog(index) else { return }
    let (members, failed) = (neighbours(of: slot), leadership.catchUps[index].backlog.failed)
    guard
      let source = bestDelegate(among: members.filter { !failed.contains($0) }, for: slot)
        ?? bestDelegate(among: members, for: slot) ?? neighbourFarAhead(of: slot),
      !isBacklog(after: progress[slot].next.previous, within: feeds.limits.undelegatedBytes)
    else { return }
    nextRound()
    leadership.catchUps[index].backlog.start(from: source, match: progress[slot].match, in: leadership.round, at: now)
    leadership.catchUps[index].pacer.forgetFlights()
    sendHeartbeat(to: slot)
  }

  private mutating func mayFetchBacklog(_ index: Int) -> Bool {
    let slot = leadership.catchUps[index].slot
    return relay(of: slot) != nil && leadership.catchUps[index].isPlanned && !leadership.catchUps[index].awaitsSnapshot
      && progress[slot].match >= log.base.index && isAnswering(slot) && !isNeededForQuorum(slot)
  }

  private mutating func superviseBacklog(_ index: Int) {
    var backlog = leadership.catchUps[index].backlog
    defer { leadership.catchUps[index].backlog = backlog }
    let (slot, source) = (leadership.catchUps[index].slot, backlog.source!.slot)
    let match = progress[slot].match
    // A change of route, or a loss, has taken the member out of the site's batches again.
    if let end = backlog.end, progress[slot].next <= end { backlog.end = nil }
    if let end = backlog.end, match >= end {
      progress[slot].isCatchingUp = progress[source].isCatchingUp
      return backlog.stop()
    }
    // A source guarantees a rate only to its first member.
    let isWaiting = leadership.catchUps.prefix(index).contains { $0.backlog.source == backlog.source }
    backlog.record(match: match, isWaiting: isWaiting, at: now)
    let timeout = settings.electionTimeout.upperBound + progress[slot].storageDelay * 2
    let mayContinue = mayFetchBacklog(index) && canBeDelegate(source)
    guard mayContinue, !backlog.hasFailed(after: timeout, at: now) else {
      // The member drops the appends that it holds.
      if backlog.end != nil, relay(of: slot) != nil { progress[slot].restart(after: match, in: leadership.round) }
      return mayContinue ? backlog.fail(at: now) : backlog.stop()
    }
    if backlog.end != nil {
      // It cannot acknowledge what it holds, and bounds that itself.
      progress[slot].inflights.removeAll()
      progress[slot].resume()
    } else if backlog.isLive {
      backlog.end = max(progress[source].next, progress[slot].next).previous
      progress[slot].restart(after: backlog.end!, in: leadership.round)
    }
  }
}

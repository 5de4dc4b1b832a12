/// A member that has a relay fetches a large backlog from another member at its site.
///
/// The leader has relays because it may have no capacity for another copy of the log. Near the end of the backlog it adds the member to the
/// batches that the site gets anyway, and the member holds those until its feed reaches them. So no entry crosses to the site twice.
extension RaftNode {
  /// After this many delegates have delivered nothing, the leader sends the entries: the member may be of an earlier version.
  private static var mostFailedDelegates: Int { 2 }

  /// Starts, supervises or ends the delegation of a member's backlog, and returns whether there is one.
  mutating func delegatesBacklog(_ index: Int) -> Bool {
    if leadership.catchUps[index].backlog != nil { superviseBacklog(index) }
    if leadership.catchUps[index].backlog == nil { delegateBacklogIfLarge(index) }
    return leadership.catchUps[index].backlog != nil
  }

  /// The member that heartbeats tell another one to fetch its backlog from.
  @inline(never)
  mutating func backlogSource(of slot: Int) -> NodeID? {
    catchUpIndex(of: slot).flatMap { leadership.catchUps[$0].backlog?.source }
  }

  private mutating func delegateBacklogIfLarge(_ index: Int) {
    let slot = leadership.catchUps[index].slot
    let (sent, failed) = (progress[slot].next.previous, leadership.catchUps[index].failedDelegates)
    guard mayFetchBacklog(index), failed.count < Self.mostFailedDelegates,
      let source = bestDelegate(among: peers.filter { isAtSite($0, of: slot) && !failed.contains($0) }, for: slot),
      !isNearEnd(sent, ofFeedFrom: source.slot), !isBacklog(after: sent, within: feeds.limits.undelegatedBytes)
    else { return }
    leadership.catchUps[index].backlog = .init(source: source, match: progress[slot].match, lastProgress: now)
    leadership.catchUps[index].pacer.forgetFlights()
    sendHeartbeat(to: slot)
  }

  private mutating func mayFetchBacklog(_ index: Int) -> Bool {
    let slot = leadership.catchUps[index].slot
    // Only the leader knows how slow the member's disk is, and can pace for that.
    return relay(of: slot) != nil && progress[slot].isCatchingUp && leadership.catchUps[index].isPlanned
      && !leadership.catchUps[index].awaitsSnapshot && progress[slot].match >= log.base.index && isAnswering(slot)
      && progress[slot].storageDelay < settings.electionTimeout.lowerBound && !isNeededForQuorum(slot)
  }

  /// Whether a member lags by at most twice as much as it would with a live feed, whose entries wait for their commit and then
  /// for the path to the site.
  private func isNearEnd(_ position: LogIndex, ofFeedFrom source: Int) -> Bool {
    log.lastIndex - position <= 2 * ((log.lastIndex - commitIndex) + (log.lastIndex - progress[source].match))
  }

  private mutating func superviseBacklog(_ index: Int) {
    var backlog = leadership.catchUps[index].backlog.take()!
    let (slot, source) = (leadership.catchUps[index].slot, backlog.source.slot)
    let match = progress[slot].match
    if let end = backlog.end, match >= end { return }
    // A source guarantees a rate only to its first member.
    let isWaiting = leadership.catchUps.prefix(index).contains { $0.backlog?.source == backlog.source }
    if match > backlog.match || isWaiting { (backlog.match, backlog.lastProgress) = (match, now) }
    let hasFailed = now - backlog.lastProgress > settings.electionTimeout.upperBound
    if hasFailed { leadership.catchUps[index].failedDelegates.append(source) }
    guard !hasFailed, mayFetchBacklog(index), isFitDelegate(source) else {
      // The member drops the appends that it holds.
      if backlog.end != nil, relay(of: slot) != nil { progress[slot].restart(after: match, in: leadership.round) }
      return
    }
    // A change of route, or a loss, has taken the member out of the site's batches again.
    if let end = backlog.end, progress[slot].next <= end { backlog.end = nil }
    if backlog.end == nil, isNearEnd(match, ofFeedFrom: source) {
      backlog.end = max(progress[source].next, progress[slot].next).previous
      progress[slot].restart(after: backlog.end!, in: leadership.round)
    } else if backlog.end != nil {
      // It cannot acknowledge what it holds, and bounds that itself.
      progress[slot].inflights.removeAll()
      progress[slot].resume()
    }
    leadership.catchUps[index].backlog = backlog
  }
}

/// Chooses the follower that sends a member its snapshot or its backlog in place of the leader.
struct Delegates: Sendable {
  typealias CatchUps = SlotMap<MemberCatchUp>

  /// The followers that made no progress with a snapshot.
  var outliers = OutlierDetector()

  func canServe(_ source: Int, _ state: ReplicationState) -> Bool {
    state.progress[source].isMember && !state.progress[source].isWitness && state.progress[source].isReplicating
      && !state.progress[source].handicap.isLeaving
      && state.isAnswering(source) && !state.hasSlowStorage(source)
      && !outliers.isEjected(NodeID(slot: source), at: state.now)
  }

  /// The member that is a better source of a large snapshot than this leader.
  func forSnapshot(of slot: Int, _ catchUps: CatchUps, _ state: ReplicationState, _ router: Router) -> NodeID? {
    guard (state.host.snapshotSizes?.largest ?? 0) > state.limits.undelegatedBytes else { return nil }
    let sources = state.peers.filter { state.progress[$0].match >= state.log.snapshot.last.index }
    guard let best = best(among: sources, for: slot, catchUps, state, router) else { return nil }
    return state.isAtSite(best.slot, of: slot) || !state.isAtSite(state.id.slot, of: slot) ? best : nil
  }

  /// A member at the site that keeps up with its relay, preferably one that has not failed; otherwise one that is far ahead.
  ///
  /// Each receiver needs more than the rate of the log, and a delegate guarantees that to only one. So the others form a chain.
  func forBacklog(of slot: Int, _ catchUps: CatchUps, _ state: ReplicationState, _ router: Router) -> NodeID? {
    let level = state.peers.filter { other in
      state.isAtSite(other, of: slot) && !catchUps[other].isActive
        && router.place(serving: other, state).map { state.progress[other].next > router.table[$0].stream.sentThrough }
          ?? true
    }
    let source =
      best(among: level.filter { !catchUps[slot].backlog.failed.contains($0) }, for: slot, catchUps, state, router)
      ?? best(among: level, for: slot, catchUps, state, router) ?? farAhead(of: slot, catchUps, state)
    guard let source, catchUps.receivers(of: source.slot) > 0 else { return source }
    return endOfChain(for: slot, catchUps, state) ?? source
  }

  /// A better source than a member's present one, if there is any.
  func replacement(of source: Int, for slot: Int, _ catchUps: CatchUps, _ state: ReplicationState, _ router: Router)
    -> NodeID?
  {
    guard let other = forBacklog(of: slot, catchUps, state, router), other.slot != source else { return nil }
    if catchUps[source].backlog.isLosingGround { return other }
    guard catchUps.receivers(of: other.slot) == 0 else { return nil }
    let isStarved = catchUps[slot].backlog.isLosingGround && catchUps.receivers(of: source) > 1
    return isStarved || (catchUps[source].isActive && !catchUps[other.slot].isActive) ? other : nil
  }

  /// A member that fetches its own backlog, loses no ground and feeds nobody. It lags at most twice as much as this one.
  private func endOfChain(for slot: Int, _ catchUps: CatchUps, _ state: ReplicationState) -> NodeID? {
    func lag(_ slot: Int) -> Int { state.log.lastIndex - state.progress[slot].match }
    let ends = state.peers.filter { other in
      catchUps[other].backlog.source != nil && state.isAtSite(other, of: slot) && lag(other) <= 2 * lag(slot)
        && canServe(other, state) && catchUps.receivers(of: other) == 0
        && !catchUps[slot].backlog.failed.contains(other)
        && !catchUps.chain(from: other).contains { $0 == slot || catchUps[$0].backlog.isLosingGround }
    }
    return ends.min { lag($0) < lag($1) }.map { NodeID(slot: $0) }
  }

  /// The member at a member's site that has the most entries, if that is much more. It may be catching up itself.
  func farAhead(of slot: Int, _ catchUps: CatchUps, _ state: ReplicationState) -> NodeID? {
    let sent = state.progress[slot].next.previous
    let able = state.peers.filter {
      state.isAtSite($0, of: slot) && state.progress[$0].match > sent && canServe($0, state)
        && !catchUps.chain(from: $0).contains(slot)
    }
    guard let source = able.max(by: { state.progress[$0].match < state.progress[$1].match }),
      sent >= state.log.base.index,
      state.log.bytes(after: sent, through: state.progress[source].match) > state.limits.undelegatedBytes
    else { return nil }
    return NodeID(slot: source)
  }

  /// The nearest member that is fit, and of those the least loaded.
  private func best(
    among sources: [Int], for slot: Int, _ catchUps: CatchUps, _ state: ReplicationState,
    _ router: Router
  ) -> NodeID? {
    let ranks = sources.filter { $0 != slot && !catchUps[$0].isActive && canServe($0, state) }.map { source in
      let transfers = catchUps.receivers(of: source)
      return (state.isAtSite(source, of: slot) ? 0 : 1, transfers, router.forwardsBatches(source) ? 1 : 0, source)
    }
    return ranks.min(by: <).map { NodeID(slot: $0.3) }
  }
}

extension SlotMap<MemberCatchUp> {
  /// How many members fetch a snapshot or a backlog from this one.
  func receivers(of source: Int) -> Int {
    values.indices.count { (values[$0].delegation.source ?? values[$0].backlog.source)?.slot == source }
  }

  /// A member, the source of its backlog, the source of that one's, and so on.
  func chain(from slot: Int) -> some Sequence<Int> { sequence(first: slot) { self[$0].backlog.source?.slot } }
}

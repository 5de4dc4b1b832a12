/// Chooses the follower that sends a member its snapshot or its backlog in place of the leader.
struct Delegates: Sendable {
  typealias CatchUps = SlotMap<MemberCatchUp>

  /// The followers that made no progress with a snapshot.
  var outliers = OutlierDetector()

  func canServe(_ source: Int, _ state: ReplicationState) -> Bool {
    state.progress[source].isMember && state.progress[source].isReplicating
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
  func forBacklog(of slot: Int, _ catchUps: CatchUps, _ state: ReplicationState, _ router: Router) -> NodeID? {
    let level = state.peers.filter { other in
      state.isAtSite(other, of: slot) && !catchUps[other].isActive
        && router.place(serving: other, state).map { state.progress[other].next > router.table[$0].stream.sentThrough }
          ?? true
    }
    return best(among: level.filter { !catchUps[slot].backlog.failed.contains($0) }, for: slot, catchUps, state, router)
      ?? best(among: level, for: slot, catchUps, state, router) ?? farAhead(of: slot, state)
  }

  /// The member at a member's site that has the most entries, if that is much more. It may be catching up itself.
  func farAhead(of slot: Int, _ state: ReplicationState) -> NodeID? {
    let sent = state.progress[slot].next.previous
    let able = state.peers.filter {
      state.isAtSite($0, of: slot) && state.progress[$0].match > sent && canServe($0, state)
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
      let transfers = catchUps.values.count { ($0.delegation.source ?? $0.backlog.source)?.slot == source }
      return (state.isAtSite(source, of: slot) ? 0 : 1, transfers, router.forwardsBatches(source) ? 1 : 0, source)
    }
    return ranks.min(by: <).map { NodeID(slot: $0.3) }
  }
}

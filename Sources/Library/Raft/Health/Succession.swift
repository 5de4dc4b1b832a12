/// Ranks the voters that could take over from a leader: by ``LeaderPenalty``, and then by match index.
struct Succession: Sendable {
  private var attempts = TransferAttempts()

  static func isFitter(_ left: Int, than right: Int, _ state: ReplicationState) -> Bool {
    (penalty(of: left, state), state.progress[right].match) < (penalty(of: right, state), state.progress[left].match)
  }

  private static func penalty(of slot: Int, _ state: ReplicationState) -> LeaderPenalty {
    var penalty = state.progress[slot].handicap
    if state.hasSlowStorage(slot) { penalty.isSlow = true }
    return penalty
  }

  /// The voter to transfer to now, if one that keeps up is fitter than the leader. Those that did not take over before rank last.
  mutating func successor(fitterThan own: LeaderPenalty, _ state: ReplicationState) -> NodeID? {
    // A stalled leader applies no write, so a pause between attempts would only add to what its successor must fetch.
    guard own != LeaderPenalty(), own.storage == .stalled || attempts.isDue(at: state.now) else { return nil }
    func isPresent(_ slot: Int) -> Bool { slot != state.id.slot && state.isAnswering(slot) }
    func tries(_ slot: Int) -> Int { attempts.count(of: NodeID(slot: slot)) }
    // It has the entry that began the term: it replies to this leader, and not to an earlier one.
    let candidates = state.quorum.incoming.filter {
      isPresent($0) && Self.penalty(of: $0, state) < own && state.progress[$0].match >= state.termStart
        && state.progress[$0].isReplicating
    }
    let best = candidates.min { tries($0) != tries($1) ? tries($0) < tries($1) : Self.isFitter($0, than: $1, state) }
    // The vote of a stalled or slow leader would not become durable in time.
    let othersCanElect = state.quorum.isMet(.election) {
      isPresent($0)
        && (own.storage == .stalled
          ? state.progress[$0].handicap.storage != .stalled : !Self.penalty(of: $0, state).isSlow)
    }
    guard let best, othersCanElect || (own.storage != .stalled && !own.isSlow) else { return nil }
    attempts.record(NodeID(slot: best), state.settings, at: state.now)
    return NodeID(slot: best)
  }
}

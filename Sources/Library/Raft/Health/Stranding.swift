/// Decides when a leader that serves no writes steps down, although it has found no successor.
///
/// Its heartbeats keep its followers from voting, and a voter that could serve may be out of its reach.
struct Stranding: Sendable {
  private static var mostSteps: Int { 4 }

  /// The term in which it has served no writes, and since when.
  private var spell: (term: Term, since: Instant)?
  /// By slot: when its followers last ignored a candidate since then.
  private var candidates: [Int: Instant] = [:]
  /// It may be elected again, as when the candidate hears nothing. So the wait quadruples with each recent step-down.
  private var backoff = (steps: 0, last: Instant.zero)

  mutating func recordIgnored(_ candidate: NodeID, at now: Instant) {
    if spell != nil { candidates[candidate.slot] = now }
  }

  /// Call it with each heartbeat.
  mutating func stepsDown(acceptsWrites: Bool, _ state: ReplicationState) -> Bool {
    guard !canCommit(state) || !(state.isWitness ? isForwarding(state) : acceptsWrites) else {
      spell = nil
      return false
    }
    guard let spell, spell.term == state.term else {
      spell = (state.term, state.now)
      candidates = [:]
      return false
    }
    func wait(steps: Int) -> TimeSpan { state.settings.timeouts.stranded * Int64(1 << (2 * steps)) }
    if state.now - backoff.last > wait(steps: Self.mostSteps) { backoff.steps = 0 }
    guard state.now - spell.since >= wait(steps: backoff.steps), canElectAnother(state) else { return false }
    backoff = (min(backoff.steps + 1, Self.mostSteps), state.now)
    return true
  }

  /// Whether there is a voter to make way for, and an election quorum that is known to be alive.
  private func canElectAnother(_ state: ReplicationState) -> Bool {
    let alive = candidates.filter { state.now - $0.value <= state.settings.timeouts.stranded }
    return (!alive.isEmpty || state.isWitness && hasOtherHolder(state))
      && state.quorum.isMet(.election) { alive[$0] != nil || isDurable($0, state) }
  }

  /// A voter whose disk has stalled still replies, so it satisfies the check of the quorum.
  private func canCommit(_ state: ReplicationState) -> Bool { state.quorum.isMet(.commit) { isDurable($0, state) } }

  private func isDurable(_ slot: Int, _ state: ReplicationState) -> Bool {
    guard slot != state.id.slot else { return !state.isStalled }
    return state.isAnswering(slot) && state.progress[slot].handicap.storage != .stalled
  }

  /// Whether a witness is bringing a full voter up to date.
  private func isForwarding(_ state: ReplicationState) -> Bool {
    state.peers.contains { slot in
      let member = state.progress[slot]
      return member.votes && !member.isWitness && isDurable(slot, state)
        && member.match < state.termStart && member.next > state.log.base.index && !member.isReceivingSnapshot
    }
  }

  /// Another witness may have kept more, and so may a voter of only the old half of a joint configuration. Neither can be the
  /// target of a transfer.
  private func hasOtherHolder(_ state: ReplicationState) -> Bool {
    state.peers.contains { state.quorum.contains($0) && (state.progress[$0].isWitness || !state.progress[$0].votes) }
  }
}

/// The test that every leadership transfer passes before the leader yields: the target stays, and reaches an election quorum.
///
/// The leader serves meanwhile, so a check that fails costs nothing. With three voters it needs no message, since the leader and
/// the target are that quorum.
struct TransferCheck: Sendable {
  enum Outcome { case pending, passed, failed }

  let target: NodeID
  private let round: Round
  private let deadline: Instant
  /// The slots of the voters whose probes have returned.
  private var electors: Set<Int> = []

  init(target: NodeID, _ state: ReplicationState) {
    self.target = target
    round = state.round
    deadline = state.now + state.settings.timeouts.transferCheck
  }

  /// Whether the leader hears from enough voters to elect anyone.
  static func hearsElectors(_ state: ReplicationState) -> Bool {
    state.quorum.isMet(.election) { $0 == state.id.slot || state.isAnswering($0) }
  }

  mutating func record(_ probe: TransferProbe) {
    if probe.target == target, probe.round >= round { electors.insert(probe.elector.slot) }
  }

  /// The probes that have yet to return.
  func probes(_ state: ReplicationState) -> [TransferProbe] {
    state.peers.filter { $0 != target.slot && state.quorum.contains($0) && !electors.contains($0) }.map {
      TransferProbe(term: state.term, round: round, target: target, elector: NodeID(slot: $0))
    }
  }

  func outcome(_ state: ReplicationState) -> Outcome {
    let health = state.progress[target.slot].handicap
    if health.isStopping { return .failed }
    let hasQuorum = state.quorum.isMet(.election) { slot in
      slot == state.id.slot ? !state.isStalled : slot == target.slot || electors.contains(slot)
    }
    if hasQuorum, state.isAnswering(target.slot), health.storage != .stalled { return .passed }
    return state.now < deadline ? .pending : .failed
  }
}

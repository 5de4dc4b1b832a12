/// The test that a leader's successor passes before the leader yields: it stays, and reaches enough voters to be elected and to commit.
///
/// The leader serves meanwhile, so a check that fails costs nothing. With three voters and a leader that stays, a transfer needs no
/// message, since the leader and the target are that quorum.
struct TransferCheck: Sendable {
  enum Outcome { case pending, passed, failed }

  let target: NodeID
  /// The voters that the target would lead.
  private let voters: Quorum
  private let countsLeader: Bool
  /// The leader's own penalty, since a target that is worse off would hand leadership back; nil if it could not.
  private let tolerated: LeaderPenalty?
  private let round: Round
  private let deadline: Instant
  /// The slots of the voters whose probes have returned.
  private var electors: Set<Int> = []

  init(target: NodeID, among voters: Quorum, countsLeader: Bool, tolerated: LeaderPenalty?, _ state: ReplicationState) {
    self.target = target
    self.voters = voters
    self.countsLeader = countsLeader
    self.tolerated = tolerated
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
    state.peers.filter { $0 != target.slot && voters.contains($0) && !electors.contains($0) }.map {
      TransferProbe(term: state.term, round: round, target: target, elector: NodeID(slot: $0))
    }
  }

  func outcome(_ state: ReplicationState, isFarBehind: (_ slot: Int) -> Bool) -> Outcome {
    // A slow write counts only while the target lags. In an idle group it may have been long ago.
    let progress = state.progress[target.slot]
    let health = progress.match < state.commitIndex ? Succession.penalty(of: target.slot, state) : progress.handicap
    if health.isStopping || health > tolerated ?? health { return .failed }
    let hasQuorum = voters.isMet(.both) { slot in
      slot == state.id.slot ? countsLeader && !state.isStalled : slot == target.slot || electors.contains(slot)
    }
    if hasQuorum, state.isAnswering(target.slot), health.storage != .stalled, !isFarBehind(target.slot) {
      return .passed
    }
    return state.now < deadline ? .pending : .failed
  }
}

/// The same test before a leader gives up its vote. Any full voter may pass it, but among the voters that remain.
struct RemovalCheck: Sendable {
  private let remaining: Configuration
  private let expiry: Instant
  private var checks: [TransferCheck]

  init(remaining: Configuration, _ state: ReplicationState) {
    self.remaining = remaining
    expiry = state.now + state.settings.timeouts.transferRetry
    checks = remaining.voters.filter { remaining.isFullVoter($0) && state.quorum.contains($0.slot) }.map {
      TransferCheck(target: $0, among: Quorum(remaining), countsLeader: false, tolerated: nil, state)
    }
  }

  func applies(to remaining: Configuration, at now: Instant) -> Bool { remaining == self.remaining && now < expiry }

  mutating func record(_ probe: TransferProbe) {
    for index in checks.indices { checks[index].record(probe) }
  }

  func probes(_ state: ReplicationState) -> [TransferProbe] { checks.flatMap { $0.probes(state) } }

  func hasPassed(_ state: ReplicationState, isFarBehind: (_ slot: Int) -> Bool) -> Bool {
    checks.contains { $0.outcome(state, isFarBehind: isFarBehind) == .passed }
  }
}

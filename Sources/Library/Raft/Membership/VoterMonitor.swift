/// Finds out which voters keep up with the log, from successive views of a group.
///
/// Each voter runs rounds, in which it must reach the log end that the leader had when the round began (Raft thesis, 4.2.1).
/// Only a leader that hears from a quorum can judge. While there is none, the last verdicts stand for a few elections.
package struct VoterMonitor: Sendable {
  private struct Round {
    var target: LogIndex
    var start: Instant
    var isSlow = false
  }

  private struct Voter {
    var round: Round?
    var isBehind = false
    /// Whether it was down or silent, and has not finished a round since.
    var wasAway = false
    var acceptsWrites = true
    var match = LogIndex.zero
    var lastAdvance = Instant.zero
  }

  /// A new leader has not heard from its followers yet.
  private static let firstContact = TimeSpan.seconds(1)

  private let allowance: TimeSpan
  private var voters: [NodeID: Voter] = [:]
  private var leadership: (node: NodeID, term: Term, since: Instant)?
  private var logEnd: LogIndex?
  private var lastJudged: Instant
  private var now: Instant

  package init(settings: Settings, at now: Instant) {
    allowance = FaultTolerance.allowance(settings)
    (lastJudged, self.now) = (now, now)
  }

  /// Whether a leader has judged, or has been missing for so long that the group counts as having no quorum.
  package var hasVerdict: Bool { leadership != nil || isAbandoned }

  private var isAbandoned: Bool { now - lastJudged > allowance * 3 }

  /// How long no leader has judged, once the group counts as having no quorum for that reason; otherwise zero.
  package var abandonedFor: TimeSpan { isAbandoned ? now - lastJudged : .zero }

  /// Takes the leader's view; nil if no leader replied.
  package mutating func record(_ view: GroupView?, at now: Instant) {
    self.now = now
    guard let view, view.configuration.hasQuorum(.commit, where: { view.member($0)?.isActive == true }) else { return }
    let isNewLeader = leadership?.term != view.term
    // The last verdicts do not say which voters were missing.
    if leadership != nil, isAbandoned { for node in view.configuration.voters { recordAbsence(of: node) } }
    if isNewLeader { leadership = (view.leader, view.term, now) }
    // Nothing was committed without a leader, so a voter that has what the last one had is up to date.
    let first = Round(target: min(isNewLeader ? logEnd ?? view.lastIndex : view.lastIndex, view.lastIndex), start: now)
    let known = exchange(&voters, with: [:])
    for member in view.members where view.configuration.isVoter(member.node) {
      var voter = known[member.node] ?? Voter()
      judge(&voter, member, in: isNewLeader ? first : voter.round ?? first, logEnd: view.lastIndex)
      if let report = view.reports[member.node] { voter.acceptsWrites = report.acceptsWrites }
      voters[member.node] = voter
    }
    (lastJudged, logEnd) = (now, view.lastIndex)
  }

  /// A voter whose process does not run must catch up again before it counts.
  package mutating func recordAbsence(of node: NodeID) {
    voters[node, default: Voter()].isBehind = true
    voters[node]?.wasAway = true
  }

  /// The figure as of the last view. `atBest` adds what the caller knows and views do not show, such as that a process has crashed.
  package func tolerance(of configuration: Configuration, atBest: (NodeID) -> FaultTolerance.Standing) -> FaultTolerance
  {
    let figure = FaultTolerance(configuration, leader: leadership?.node) {
      max(atBest($0), standing(of: voters[$0] ?? Voter()))
    }
    // If the last verdicts do not explain why there is no leader, any voter may be the cause.
    return isAbandoned && figure.failures != nil ? FaultTolerance(configuration) { _ in .absent } : figure
  }

  /// Whether every voter that counts has stored the entries up to an index, so that more views would not change the figure.
  package func isSettled(in view: GroupView, upTo index: LogIndex) -> Bool {
    view.members.allSatisfy {
      !view.configuration.isVoter($0.node) || voters[$0.node]?.isBehind == true || $0.isActive && $0.match >= index
    }
  }

  private func standing(of voter: Voter) -> FaultTolerance.Standing {
    guard voter.isBehind else { return voter.acceptsWrites ? .effective : .followerOnly }
    return !voter.wasAway && lastJudged - voter.lastAdvance <= allowance ? .slow : .absent
  }

  private func judge(_ voter: inout Voter, _ member: GroupView.Member, in round: Round, logEnd: LogIndex) {
    if member.match > voter.match { (voter.match, voter.lastAdvance) = (member.match, now) }
    let isSilent = !member.isActive && now - (leadership?.since ?? now) >= Self.firstContact
    if member.isActive, member.match >= round.target {
      if !round.isSlow || member.match >= logEnd { voter.isBehind = false }
      (voter.round, voter.wasAway) = (Round(target: logEnd, start: now), false)
    } else if isSilent || now - round.start > allowance {
      voter.round = Round(target: round.target, start: round.start, isSlow: true)
      (voter.isBehind, voter.wasAway) = (true, voter.wasAway || isSilent)
    } else {
      voter.round = round
    }
  }
}

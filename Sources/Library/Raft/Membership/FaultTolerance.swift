/// How many more voters of a group may fail, whichever they are, before it can no longer commit or elect a leader.
///
/// A voter is *effective* while its process runs, the leader hears from it, and it makes the leader's entries durable within
/// ``allowance``. A reply alone proves nothing: a voter whose disk has stalled still replies.
package struct FaultTolerance: Hashable, Sendable {
  /// In a joint configuration, those of both halves.
  package let voters: [NodeID]
  package let ineffective: [NodeID]
  /// Nil if the effective voters are no quorum.
  package let failures: Int?

  package init(_ configuration: Configuration, isEffective: (NodeID) -> Bool) {
    voters = configuration.members.filter(configuration.isVoter)
    ineffective = voters.filter { !isEffective($0) }
    let halves = [configuration.voters, configuration.outgoing].filter { !$0.isEmpty }
    failures =
      configuration.isQuorum(where: isEffective)
      ? halves.map { Quorum.tolerance(of: $0.count, healthy: $0.count(where: isEffective)) }.min() : nil
  }

  /// How far a voter may lag. It would delay writes for longer than a failover, if the quorum came to depend on it.
  package static func allowance(_ settings: Settings) -> TimeSpan {
    max(.seconds(1), settings.electionTimeout.upperBound) + settings.thriftInterval
  }
}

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

  /// A new leader has not heard from its followers yet.
  private static let firstContact = TimeSpan.seconds(1)

  private let allowance: TimeSpan
  private var rounds: [NodeID: Round] = [:]
  private var behind: Set<NodeID> = []
  private var leadership: (term: Term, since: Instant)?
  private var lastJudged: Instant
  private var now: Instant

  package init(settings: Settings, at now: Instant) {
    allowance = FaultTolerance.allowance(settings)
    (lastJudged, self.now) = (now, now)
  }

  /// Whether a leader has judged, or has been missing for so long that the group counts as having no quorum.
  package var hasVerdict: Bool { leadership != nil || isAbandoned }

  private var isAbandoned: Bool { now - lastJudged > allowance * 3 }

  /// Takes the leader's view; nil if no leader replied.
  package mutating func record(_ view: GroupView?, at now: Instant) {
    self.now = now
    guard let view, view.configuration.isQuorum(where: { view.member($0)?.isActive == true }) else { return }
    lastJudged = now
    if leadership?.term != view.term { (leadership, rounds) = ((view.term, now), [:]) }
    let voters = view.members.filter { view.configuration.isVoter($0.node) }
    rounds = rounds.filter { view.configuration.isVoter($0.key) }
    behind = behind.filter(view.configuration.isVoter)
    for voter in voters { judge(voter, logEnd: view.lastIndex) }
  }

  /// A voter whose process does not run must catch up again before it counts.
  package mutating func recordAbsence(of node: NodeID) { behind.insert(node) }

  /// The figure as of the last view.
  package func tolerance(of configuration: Configuration, isRunning: (NodeID) -> Bool) -> FaultTolerance {
    FaultTolerance(configuration) { !isAbandoned && isRunning($0) && !behind.contains($0) }
  }

  /// Whether every voter that counts has stored the entries up to an index, so that more views would not change the figure.
  package func isSettled(in view: GroupView, upTo index: LogIndex) -> Bool {
    view.members.allSatisfy {
      !view.configuration.isVoter($0.node) || behind.contains($0.node) || $0.isActive && $0.match >= index
    }
  }

  private mutating func judge(_ voter: GroupView.Member, logEnd: LogIndex) {
    let next = Round(target: logEnd, start: now)
    var round = rounds[voter.node] ?? next
    if voter.isActive, voter.match >= round.target {
      if !round.isSlow || voter.match >= logEnd { behind.remove(voter.node) }
      round = next
    } else if now - round.start > allowance || !voter.isActive && now - leadership!.since >= Self.firstContact {
      round.isSlow = true
      behind.insert(voter.node)
    }
    rounds[voter.node] = round
  }
}

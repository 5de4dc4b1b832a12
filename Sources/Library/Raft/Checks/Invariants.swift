extension RaftNode {
  /// Checks the node without copying it. Returns a description of a violated invariant, or nil.
  public mutating func check(with invariants: inout Invariants) -> String? { invariants.check(self) }
}

/// Checks the local invariants of one node: its current state, and the changes since the previous check.
///
/// The simulator runs it after every step, and it is cheap enough for production. Use one value per node, from start to
/// crash.
public struct Invariants: Sendable {
  private var last: Observation?

  private struct Observation: Sendable {
    var term: Term
    var vote: NodeID?
    var role: Role
    var commit: LogIndex
    var applied: LogIndex
    var end: LogPosition
    var leader: NodeID?
    var seenRound: Round
    var electionDeadline: Instant
    var wakes: Int
  }

  /// Creates a checker for a node that has not been checked yet.
  public init() {}

  /// Returns a description of a violated invariant, or nil.
  public mutating func check(_ node: RaftNode) -> String? {
    let found =
      Invariants.indices(of: node) ?? Invariants.role(of: node) ?? Invariants.peers(of: node) ?? node.fetcher.violation
      ?? delta(to: node)
    last = Observation(
      term: node.term, vote: node.vote, role: node.role, commit: node.commitIndex, applied: node.appliedIndex,
      end: node.lastPosition, leader: node.leader, seenRound: node.timer.seenRound,
      electionDeadline: node.timer.deadline,
      wakes: node.counters.wakes)
    return found
  }

  private static func indices(of node: RaftNode) -> String? {
    if node.firstIndex > node.snapshot.last.index.next { return "the log does not continue the snapshot" }
    if node.appliedIndex > node.commitIndex { return "applied \(node.appliedIndex) beyond commit \(node.commitIndex)" }
    if node.commitIndex > node.lastPosition.index { return "commit \(node.commitIndex) beyond the log's end" }
    if node.durableIndex > node.lastPosition.index { return "durable \(node.durableIndex) beyond the log's end" }
    if node.appliedIndex > max(node.durableIndex, node.snapshot.last.index) { return "applied what is not durable" }
    if node.lastPosition.term > node.term { return "an entry of a later term than the node's" }
    return nil
  }

  private static func role(of node: RaftNode) -> String? {
    switch node.role {
    case .leader:
      if node.leader != node.id { return "a leader that follows \(String(describing: node.leader))" }
      if node.vote != node.id { return "a leader that did not vote for itself" }
    case .candidate:
      if node.vote != node.id || node.leader != nil { return "a candidate with another vote or with a leader" }
    case .preCandidate:
      if node.leader != nil { return "a pre-candidate that has a leader" }
    case .follower:
      if node.leader == node.id { return "a follower of itself" }
    }
    return nil
  }

  private static func peers(of node: RaftNode) -> String? {
    guard node.role == .leader else { return nil }
    for slot in node.progress.indices where node.progress[slot].isMember {
      let progress = node.progress[slot]
      if progress.match >= progress.next {
        return "match \(progress.match) not below next \(progress.next) of n\(slot)"
      }
      if progress.match > node.lastPosition.index { return "match of n\(slot) beyond the log's end" }
      if progress.acknowledgedRound > node.state.round { return "n\(slot) acknowledged a round never sent" }
      if progress.inflights.count > node.settings.maximumInflightMessages { return "window of n\(slot) overrun" }
      if progress.isReceivingSnapshot, !node.leadership.catchUps.isCatchingUp(slot) {
        return "nothing sends n\(slot) its snapshot"
      }
    }
    return node.leadership.router.violation(node.state) ?? node.leadership.catchUps.violation(node.state)
      ?? node.leadership.reads.violation(latest: node.state.round)
  }

  private func delta(to node: RaftNode) -> String? {
    guard let last else { return nil }
    if node.term < last.term { return "the term fell from \(last.term) to \(node.term)" }
    if node.commitIndex < last.commit { return "the commit index fell from \(last.commit) to \(node.commitIndex)" }
    if node.appliedIndex < last.applied { return "the applied index fell" }
    guard node.term == last.term else { return nil }
    // A round resets the election timer only once, however often and by whichever route it arrives (rule F2).
    if node.role == .follower, last.role == .follower, node.leader != nil, node.leader == last.leader,
      node.timer.seenRound == last.seenRound, node.timer.deadline > last.electionDeadline,
      node.now < last.electionDeadline,
      node.counters.wakes == last.wakes
    {
      return "round \(node.timer.seenRound) moved the election timer twice"
    }
    if let vote = last.vote, node.vote != vote { return "the vote of term \(node.term) changed" }
    if last.role == .leader {
      if node.role == .preCandidate || node.role == .candidate { return "a leader campaigned in its own term" }
      if node.role == .leader, node.lastPosition.index < last.end.index { return "a leader cut its own log" }
    }
    return nil
  }
}

import Raft

/// A leader's match index for a follower never exceeds what that follower acknowledged to a leader of the same term.
///
/// Rules R3, R4 and L1 of `docs/internals/library/elastic.md`: no node acknowledges for another, on any route.
struct AcknowledgedMatches {
  private struct Said {
    var term: Term
    var match: LogIndex
  }

  /// By slot: the highest acknowledged index in each of the last few terms.
  private var said: ContiguousArray<ContiguousArray<Said>> = []

  /// A node acknowledged everything up to an index.
  mutating func recordMatch(_ node: NodeID, _ match: LogIndex, in term: Term) {
    while said.count <= node.slot { said.append([]) }
    if let place = said[node.slot].firstIndex(where: { $0.term == term }) {
      said[node.slot][place].match = max(said[node.slot][place].match, match)
    } else {
      said[node.slot].append(Said(term: term, match: match))
      if said[node.slot].count > 16 { said[node.slot].removeFirst() }
    }
  }

  private func highest(of node: NodeID, in term: Term) -> LogIndex {
    guard node.slot < said.count else { return .zero }
    return said[node.slot].first { $0.term == term }?.match ?? .zero
  }

  /// Checks a leader's match indices.
  func check(_ node: UnsafePointer<RaftNode>) -> InvariantViolation? {
    guard node.pointee.role == .leader else { return nil }
    let (leader, term) = (node.pointee.id, node.pointee.term)
    let configuration = node.pointee.configuration
    // `members` would build and sort a set at every step.
    for member in configuration.voters + configuration.outgoing + configuration.learners where member != leader {
      let counted = node.pointee.matchIndex(of: member)
      let said = highest(of: member, in: term)
      guard counted > said else { continue }
      return InvariantViolation(
        .countedAcknowledgement, nodes: [leader, member], index: counted, term: term,
        "\(leader) counts everything up to \(counted) for \(member), which said no more than \(said) in term \(term)")
    }
    return nil
  }

  /// Checks an acknowledgement that a secretary relays.
  func check(_ accepted: AppendAccepted, of follower: NodeID, by secretary: NodeID) -> InvariantViolation? {
    let said = highest(of: follower, in: accepted.term)
    guard accepted.match > said else { return nil }
    return InvariantViolation(
      .relayHonesty, nodes: [secretary, follower], index: accepted.match, term: accepted.term,
      "\(secretary) says that \(follower) acknowledged \(accepted.match) in term \(accepted.term), which it did not")
  }

  mutating func forget(_ node: NodeID) {
    if node.slot < said.count { said[node.slot] = [] }
  }
}

/// The fewest voters that a ``MembershipProcedure`` may leave when it takes a vote away.
///
/// It protects callers that do not know of each other: two removals from three voters each intend to leave two. The check is
/// atomic only if the leader accepts a proposal solely in the configuration of the view that it was derived from.
package enum VoterFloor: Hashable, Sendable {
  /// No floor: for a host that runs all procedures of its group, and intends their effects to accumulate.
  case unchecked
  /// The number of voters that the goal would leave in the first configuration that the procedure sees.
  case intended
  case count(Int)
  /// No voter loses its vote.
  case allVoters

  /// Why a change that takes the vote of `node` must not be proposed; nil if it may.
  func violation(retiring node: NodeID, from current: Configuration, to next: Configuration) -> MembershipFailure? {
    guard current.voters.contains(node), !next.voters.contains(node) else { return nil }
    let minimum =
      switch self {
      case .unchecked, .intended: 0
      case .count(let count): count
      case .allVoters: current.voters.count
      }
    return next.voters.count < minimum ? .tooFewVoters(node, left: next.voters.count, intended: minimum) : nil
  }
}

import Raft

/// Decides which of a policy's proposals are allowed.
///
/// Proposals are checked in order, each against the state that the earlier allowed ones produce. The decisions thus
/// depend only on the proposals and the observation. The rules:
///
/// - At most one change of voters or leadership per group and epoch, none while one is in progress, and none without a
///   live quorum before and after. Replacing a voter that is lost or under notice does not wait for other changes.
/// - Never fewer voters than configured. Never a quorum of voters in one pool if another placement, another voter to
///   remove, or (for a removal) doing nothing avoids it. Exempt are the removal of a failing voter, the replacement of a lost
///   one, an on-demand successor for a failing or spot voter, and adding a missing voter where the spec has it.
/// - The next epoch's cost stays within ``Budget/nextEpoch``, and the number of instances within ``Limits``. Instances
///   under notice count towards neither. An existing excess only blocks new instances.
/// - A node must exist to be dismissed, removed or made leader.
package struct ActionRules: Sendable {
  package init() {}

  /// The decision about every proposal, in the order of the proposals.
  package func decide(_ proposals: [ProposedAction], in observation: Observation) -> [Decision] {
    var world = PlannedWorld(observation)
    var decisions: [Decision] = []
    decisions.reserveCapacity(proposals.count)
    for proposal in proposals {
      if let reason = world.refusal(of: proposal.action) {
        decisions.append(Decision(proposal: proposal, verdict: .skipped(reason)))
      } else {
        world.apply(proposal.action)
        decisions.append(Decision(proposal: proposal, verdict: .allowed))
      }
    }
    return decisions
  }
}

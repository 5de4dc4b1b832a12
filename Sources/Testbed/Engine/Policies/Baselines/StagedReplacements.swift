import Raft
import RaftBase

/// Replaces voters in Autopilot's steps: a successor joins as a learner, is promoted once it is stable, and only then is
/// the old voter removed. Like `replace-voter`, a replacement continues if the old voter recovers.
struct StagedReplacements {
  private static let prefix = VoterKeeper.standbyTag + ": "

  /// The reason that marks each voter's successor.
  private var tags: [NodeID: String] = [:]

  var isEmpty: Bool { tags.isEmpty }

  func contains(_ voter: NodeID) -> Bool { tags[voter] != nil }

  func isSuccessor(_ node: NodeObservation) -> Bool { tags.values.contains(node.reason) }

  /// How many successors already vote next to the voters that they replace.
  func surplus(in group: GroupObservation, _ observation: Observation) -> Int {
    group.voters.compactMap(observation.node).count(where: isSuccessor)
  }

  /// Requests a successor, unless there is no quorum to add it.
  mutating func launch(
    for voter: NodeID, of group: GroupObservation, at placement: Placement, because reason: String,
    in observation: Observation
  ) -> [ProposedAction] {
    let running = group.voters.count { observation.node($0)?.state == .running }
    guard running >= group.quorumSize(.commit) else { return [] }
    // Node IDs are reused, so the decision's number makes the tag unique.
    let tag = "\(Self.prefix)\(reason) at decision \(observation.decision)"
    tags[voter] = tag
    return [ProposedAction(.addLearner(group: group.id, at: placement), because: tag)]
  }

  /// The next step of each replacement. One whose successor failed is dropped, so that it can start again.
  mutating func advance(_ group: GroupObservation, _ health: ServerHealth, in observation: Observation)
    -> [ProposedAction]
  {
    var actions: [ProposedAction] = []
    let voters = group.voters.filter { !group.removing.contains($0) }
    // Some systems need a dead voter removed before its successor can join.
    let hasVacancy = voters.count < observation.limits.votersPerGroup
    for (voter, tag) in tags.sorted(by: <) {
      guard let successor = observation.nodes.first(where: { $0.reason == tag && $0.isStaying && $0.state != .down }),
        voters.contains(voter) || hasVacancy && !voters.contains(successor.id)
      else {
        tags[voter] = nil
        continue
      }
      if group.voters.contains(successor.id) {
        actions.append(ProposedAction(.removeVoter(voter), because: "its successor votes"))
      } else if !group.joining.contains(successor.id), health.mayPromote(successor, at: observation.at) {
        actions.append(ProposedAction(.promote(successor.id), because: "the successor of voter \(voter) is stable"))
      }
    }
    let orphans = observation.nodes.filter {
      $0.role == .learner && $0.isStaying && $0.reason.hasPrefix(Self.prefix) && !isSuccessor($0)
        && !(group.joining + group.removing).contains($0.id)
    }
    return actions + orphans.map { ProposedAction(.removeLearner($0.id), because: "it no longer replaces a voter") }
  }
}

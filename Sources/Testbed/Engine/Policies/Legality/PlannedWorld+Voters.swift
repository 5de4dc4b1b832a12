import Raft
import RaftBase

extension PlannedWorld {
  func refusalToAddVoter(to id: GroupID, at placement: Placement) -> SkipReason? {
    guard let index = groupIndex(id) else { return .noSuchGroup }
    let group = groups[index]
    let isReplacement = group.successors < group.doomed
    if group.isChangePending, !isReplacement { return .changePending }
    if !group.hasLivingQuorum(group.voters) { return .noQuorum }
    if group.voters.count >= observation.limits.mostVotersPerGroup, !isReplacement { return .aboveMostVoters }
    if let reason = refusalToBook([placement], forVoters: true) { return reason }
    // The spec's own layout may have a quorum in one pool, and a missing voter is worse than that.
    let isShort = group.voters.count < observation.limits.votersPerGroup
    if isShort, observation.group(id).flatMap(observation.vacantSite) == placement.site { return nil }
    func concentrates(at place: Placement) -> Bool {
      Self.isConcentrated(group.voters + [Voter(id: nil, placement: place, isAlive: true, isLeaving: false)])
    }
    // If the group already has a quorum in one pool by design, a replacement does not make it worse.
    if isReplacement, Self.isConcentrated(group.voters) { return nil }
    if isReplacement, group.voters.contains(where: { isFailing($0) && isSafer(placement, than: $0) }) { return nil }
    guard concentrates(at: placement) else { return nil }
    let another = observation.offers.contains { offer in
      refusalToBook([offer.placement], forVoters: true) == nil && !concentrates(at: offer.placement)
    }
    return another ? .quorumInOneFaultDomain : nil
  }

  func refusalToAddWitness(to id: GroupID, at placement: Placement) -> SkipReason? {
    if observation.system == .multiRaft { return .notInThisSystem }
    let witness = Voter(id: nil, placement: placement, isAlive: true, isLeaving: false, isWitness: true)
    if let index = groupIndex(id), !groups[index].isSafe(groups[index].voters + [witness]) { return .tooManyWitnesses }
    return refusalToAddVoter(to: id, at: placement)
  }

  func refusalToRemoveVoter(_ id: NodeID) -> SkipReason? {
    guard let group = groups.first(where: { $0.voters.contains { $0.id == id } }),
      let voter = group.voters.first(where: { $0.id == id })
    else { return observation.node(id) == nil ? .noSuchNode : .notAVoter }
    if group.isChangePending, voter.placement != nil, !voter.isLeaving { return .changePending }
    if group.voters.count <= max(1, observation.limits.votersPerGroup) { return .belowWishedVoters }
    let rest = group.voters.filter { $0.id != id }
    if !group.hasLivingQuorum(group.voters) || !group.hasLivingQuorum(rest) { return .noQuorum }
    if !group.isSafe(rest) { return .tooManyWitnesses }
    guard !isFailing(voter), Self.isConcentrated(rest) else { return nil }
    let another = group.voters.contains { other in !Self.isConcentrated(group.voters.filter { $0.id != other.id }) }
    return another || !Self.isConcentrated(group.voters) ? .quorumInOneFaultDomain : nil
  }

  func groupIndex(ofVoter id: NodeID) -> Int? { groups.firstIndex { $0.voters.contains { $0.id == id } } }

  func refusalToPromote(_ id: NodeID) -> SkipReason? {
    guard let node = observation.node(id), let index = groupIndex(node.group) else { return .noSuchNode }
    guard learners.contains(id) else { return .notALearner }
    guard node.isServing, node.isStaying else { return .notReady }
    if observation.offer(for: node.placement)?.takesVoters == false { return .notForVoters }
    let group = groups[index]
    let isReplacement = group.successors < group.voters.count(where: isFailing)
    if group.isChangePending, !isReplacement { return .changePending }
    if !group.hasLivingQuorum(group.voters) { return .noQuorum }
    if group.voters.count >= observation.limits.mostVotersPerGroup, !isReplacement { return .aboveMostVoters }
    if isReplacement, group.voters.contains(where: { isFailing($0) && isSafer(node.placement, than: $0) }) {
      return nil
    }
    return Self.concentrates(group.voters, into: group.voters, adding: node.placement) ? .quorumInOneFaultDomain : nil
  }

  func refusalToReplaceVoter(_ id: NodeID, at placement: Placement) -> SkipReason? {
    guard let group = groupIndex(ofVoter: id).map({ groups[$0] }) else {
      return observation.node(id) == nil ? .noSuchNode : .notAVoter
    }
    if replaced.contains(id) { return .alreadyReplaced }
    if group.isChangePending, !group.voters.contains(where: { $0.id == id && isFailing($0) }) { return .changePending }
    if !group.hasLivingQuorum(group.voters) { return .noQuorum }
    if let reason = refusalToBook([placement], forVoters: true) { return reason }
    if group.voters.contains(where: { $0.id == id && isSafer(placement, than: $0) }) { return nil }
    let rest = group.voters.filter { $0.id != id }
    guard Self.concentrates(group.voters, into: rest, adding: placement) else { return nil }
    let another = observation.offers.contains { offer in
      refusalToBook([offer.placement], forVoters: true) == nil
        && !Self.concentrates(group.voters, into: rest, adding: offer.placement)
    }
    return another ? .quorumInOneFaultDomain : nil
  }

  /// Whether a successor improves on a voter even if it puts a quorum in one pool.
  private func isSafer(_ successor: Placement, than voter: Voter) -> Bool {
    guard let current = voter.placement else { return true }
    return successor.market == .onDemand && (current.market == .spot || isFailing(voter))
  }

  private func isFailing(_ voter: Voter) -> Bool {
    voter.placement == nil || voter.isLeaving || voter.id.flatMap(observation.node)?.health?.isHealthy == false
  }

  /// Whether `rest` and a new voter put a majority in one pool, and the voters `before` did not.
  private static func concentrates(_ before: [Voter], into rest: [Voter], adding placement: Placement) -> Bool {
    !isConcentrated(before)
      && isConcentrated(rest + [Voter(id: nil, placement: placement, isAlive: true, isLeaving: false)])
  }

  /// Whether one pool holds a majority of the voters; a single voter cannot be spread and does not count.
  static func isConcentrated(_ voters: [Voter]) -> Bool {
    guard voters.count > 1 else { return false }
    var count: [Placement: Int] = [:]
    for voter in voters {
      guard let placement = voter.placement else { continue }
      count[placement, default: 0] += 1
      if count[placement, default: 0] >= CommitQuorum.majority.size(.both, of: voters.count) { return true }
    }
    return false
  }
}

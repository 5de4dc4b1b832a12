import Raft
import RaftBase

/// `static`: maintains the spec's nodes. Secretaries and observers are replaced at the end of an epoch.
///
/// A voter or learner is replaced from its notice on, or from its revocation if there is no notice. A voter's successor
/// goes to the same pool (if that is not on offer, to the site's cheapest, preferably in the same market), and the old
/// voter is removed once the successor votes. A voter that is only down is left alone: its disk is still there.
package struct StaticPolicy: MembershipPolicy {
  /// A number of secretaries or observers with the same role, group and placement.
  package struct Post: Hashable, Sendable {
    package var role: FleetRole
    package var group: GroupID
    package var placement: Placement
    package var count: Int

    package init(role: FleetRole, group: GroupID = GroupID(0), placement: Placement, count: Int) {
      self.role = role
      self.group = group
      self.placement = placement
      self.count = count
    }
  }

  package struct Settings: Hashable, Sendable {
    /// The fleet to maintain; empty by default. Nodes that belong to no post are left alone.
    package var fleet: [Post]
    /// The placement of each learner to maintain.
    package var learners: [Placement] = []
    /// Whether lost voters are replaced; by default they are.
    package var replacesVoters: Bool

    package init(fleet: [Post] = [], replacesVoters: Bool = true) {
      self.fleet = fleet
      self.replacesVoters = replacesVoters
    }
  }

  package let settings: Settings
  /// Each voter's last placement, since observations omit lost voters.
  private var lastSeen: [NodeID: Placement] = [:]

  package init(_ settings: Settings = Settings()) { self.settings = settings }

  /// Dismisses and hires until every post has its count, and repairs groups that have lost a voter.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    var actions: [ProposedAction] = []
    for post in settings.fleet { actions += fill(post, observation) }
    return actions + reviewMembers(observation)
  }

  package var wakeUps: Set<PolicyEvent.Kind> { [.start, .notice, .rebalance, .termination, .membershipChange] }

  /// Only members are replaced before the epoch ends.
  package mutating func react(to observation: Observation) -> [ProposedAction] {
    let isDue = observation.events.contains { $0.concernsMember || $0.kind == .start || $0.kind == .membershipChange }
    return isDue ? reviewMembers(observation) : []
  }

  /// Replaces voters and learners that are lost or about to be.
  private mutating func reviewMembers(_ observation: Observation) -> [ProposedAction] {
    var actions = missingLearners(observation)
    guard settings.replacesVoters else { return actions }
    for node in observation.nodes where node.role == .voter {
      // A successor may go to any zone: the voter's own may be out of capacity.
      lastSeen[node.id] = Placement(site: node.site, instance: node.placement.instance, market: node.placement.market)
    }
    for group in observation.groups { actions += mend(group, observation) }
    return actions
  }

  private func fill(_ post: Post, _ observation: Observation) -> [ProposedAction] {
    let present = observation.nodes.filter {
      $0.fleetRole == post.role && $0.group == post.group && post.placement.covers($0.placement) && !$0.isLeaving
    }
    if present.count > post.count {
      return present.dropFirst(post.count).map {
        ProposedAction(.dismiss($0.id), because: "\(present.count) of \(post.count) \(post.role.rawValue) posts filled")
      }
    }
    return (present.count..<post.count).map { _ in
      ProposedAction(
        .hire(post.role, group: post.group, at: post.placement),
        because: "\(present.count) of \(post.count) \(post.role.rawValue) posts filled")
    }
  }

  private func missingLearners(_ observation: Observation) -> [ProposedAction] {
    guard let group = observation.groups.first else { return [] }
    var learners = observation.nodes.filter {
      $0.role == .learner && !$0.isLeaving && !group.joining.contains($0.id) && !group.removing.contains($0.id)
    }
    return settings.learners.compactMap { placement in
      guard let index = learners.firstIndex(where: { $0.site == placement.site }) else {
        return ProposedAction(.addLearner(group: group.id, at: placement), because: "a learner is missing")
      }
      learners.remove(at: index)
      return nil
    }
  }

  private func mend(_ group: GroupObservation, _ observation: Observation) -> [ProposedAction] {
    let voters = group.voters.sorted().filter { !group.removing.contains($0) }
    // Lost voters first: they already count against the quorum.
    var doomed =
      voters.filter { observation.node($0) == nil } + voters.filter { observation.node($0)?.isLeaving == true }
    let successors = group.joining.compactMap(observation.node).filter { !$0.isLeaving }
    doomed.removeAll(where: successors.map(\.replaces).contains)
    var actions: [ProposedAction] = []
    var count = voters.count
    while count > observation.limits.votersPerGroup, !doomed.isEmpty {
      // Remove the voter whose site has a successor, so that each site keeps its number of voters.
      let newest = voters.filter { !doomed.contains($0) && !group.witnesses.contains($0) }.compactMap(observation.node)
        .min { $0.isNewer(than: $1) }?
        .site
      let replaced = doomed.remove(at: doomed.firstIndex { lastSeen[$0]?.site == newest } ?? 0)
      actions.append(ProposedAction(.removeVoter(replaced), because: "its successor has joined"))
      count -= 1
    }
    for successor in successors where successor.replaces == nil {
      if let index = doomed.firstIndex(where: { lastSeen[$0]?.site == successor.site }) ?? doomed.indices.first {
        doomed.remove(at: index)
      }
    }
    for voter in doomed {
      guard let site = lastSeen[voter]?.site ?? observation.vacantSite(in: group),
        let offer = offer(at: site, like: voter, observation)
      else { continue }
      // While a voter is lost, adding a fourth raises the quorum to three, so revoking the new one would stop the
      // group. One more witness might be able to commit without a full voter.
      let isLost = observation.node(voter) == nil
      let action: Action =
        isLost || group.witnesses.contains(voter)
        ? .replaceVoter(voter, at: offer.placement) : .addVoter(group: group.id, at: offer.placement)
      let event = isLost ? "has lost" : "is about to lose"
      actions.append(ProposedAction(action, because: "voter \(voter) \(event) its instance"))
    }
    guard actions.isEmpty, let peer = voters.first else { return actions }
    let addition = observation.missingVoter(of: group) { site in
      offer(at: site, like: peer, on: observation.limits.memberTypes[site], observation)
    }
    return addition.map { [$0] } ?? []
  }

  /// The offer with a voter's instance type and market, or else the site's cheapest.
  private func offer(at site: SiteID, like voter: NodeID, on type: InstanceTypeName? = nil, _ observation: Observation)
    -> Offer?
  {
    // A voter can be lost before any observation shows it.
    guard var place = lastSeen[voter] ?? lastSeen.min(by: { $0.key < $1.key })?.value else { return nil }
    (place.site, place.instance) = (site, type ?? place.instance)
    return observation.offer(for: place) ?? observation.cheapestOffer(at: site, in: place.market)
      ?? observation.cheapestOffer(at: site)
  }
}

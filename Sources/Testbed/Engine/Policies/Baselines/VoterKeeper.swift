import Raft
import RaftBase

/// The market that a policy keeps voters in.
package enum VoterMarket: String, Hashable, Sendable, CaseIterable {
  /// The one that they start in.
  case keep
  case spot
  case onDemand = "on-demand"
}

/// Keeps the voters of the first group alive and at the spec's number, at their sites and in one market.
///
/// A voter is replaced from its notice or loss on, on demand if spot capacity is short. While nothing is wrong, one voter at
/// a time moves to the wanted market, and leadership returns to the site that it started at.
package struct VoterKeeper {
  /// The reason that marks a standby learner.
  static let standbyTag = "standby for a failed voter"

  /// As in Consul's Autopilot, a voter that is silent for this long is also replaced; nil disables this. Policies have
  /// no timers, so a value above the election timeout takes effect at the next decision.
  var lastContact: TimeSpan?
  /// The number of learners kept ready to replace a failed voter, as in Autopilot's redundancy zones.
  var standbys = 0
  var health = ServerHealth(PolicyParameters())
  /// Places the leader; nil returns leadership to its first site.
  var workload: WorkloadFollower?
  /// A transfer to a voter that cannot catch up blocks writes until it times out.
  var avoidsLaggingHeirs = false

  private let market: VoterMarket
  private var pools: PoolHistory
  private var staged = StagedReplacements()
  /// Each voter's last placement, since observations omit lost voters.
  private var lastSeen: [NodeID: Placement] = [:]
  private var overrides: [NodeID: MemberOverrides] = [:]
  /// Those of the voters that have no override.
  private var firstMarket: Purchase?
  private var firstType: InstanceTypeName?
  private var home: SiteID?
  /// The pools of the successors that the current decision requests.
  private var chosen: [Placement] = []

  package init(market: VoterMarket, retry: TimeSpan = .seconds(300)) {
    self.market = market
    pools = PoolHistory(retry: retry)
  }

  var wakeUps: Set<PolicyEvent.Kind> {
    let kinds: Set<PolicyEvent.Kind> = [.start, .notice, .rebalance, .termination, .rejection, .membershipChange]
    return lastContact == nil ? kinds : kinds.union([.voterUnhealthy])
  }

  mutating func review(_ observation: Observation) -> [ProposedAction] {
    var observation = observation.withoutFailedZones
    pools.record(observation)
    chosen = []
    guard let group = observation.groups.first else { return [] }
    let present = group.voters.compactMap(observation.node)
    lastSeen = lastSeen.filter { group.voters.contains($0.key) }
    overrides = overrides.filter { group.voters.contains($0.key) }
    for node in present { (lastSeen[node.id], overrides[node.id]) = (node.placement, node.overrides) }
    firstType = firstType ?? present.first { $0.overrides.instance == nil }?.placement.instance
    observation.reservedOffers += observation.offers
    // The fleet's type may be cheaper, but the spec chose the voters' machines.
    if let firstType { observation.offers.removeAll { $0.placement.instance != firstType } }
    firstMarket = firstMarket ?? present.first { $0.overrides.market == nil }?.placement.market
    if observation.trigger == nil { home = home ?? observation.leader(of: group)?.site }

    health.record(group, in: observation)
    workload?.record(group, in: observation)
    return staged.advance(group, health, in: observation) + maintain(group, present, observation)
  }

  private mutating func maintain(_ group: GroupObservation, _ present: [NodeObservation], _ observation: Observation)
    -> [ProposedAction]
  {
    let voters = group.voters.filter { !group.removing.contains($0) }
    var failing = voters.filter { staged.contains($0) || isFailing($0, in: group, observation) }
    let lagging = voters.filter { !failing.contains($0) && health.keepsLagging($0, at: observation.at) }
    // Autopilot removes only a minority. If more voters lag, the cause is not in their machines.
    let tolerance = group.commitQuorum.tolerance(of: voters.count, healthy: voters.count)
    if failing.count + lagging.count <= tolerance { failing += lagging }
    if !failing.isEmpty { return replace(failing.filter { !staged.contains($0) }, in: group, observation) }
    guard !group.isChangePending, staged.isEmpty else { return [] }
    if let addition = observation.missingVoter(of: group, from: { urgentPool(at: $0, observation) }) {
      return [addition]
    }
    if let transfer = leadershipTransfer(in: group, among: present, observation) { return [transfer] }
    guard observation.trigger == nil || observation.trigger == .start else { return [] }
    return migration(of: present, observation) + missingStandby(of: group, present, observation)
  }

  private func leadershipTransfer(
    in group: GroupObservation, among voters: [NodeObservation], _ observation: Observation
  ) -> ProposedAction? {
    guard let leader = observation.leader(of: group) else { return nil }
    let heirs = voters.filter {
      $0.isServing && $0.health?.isFitToLead != false
        && $0.overrides.effectivePriority >= leader.overrides.effectivePriority
        && !(avoidsLaggingHeirs && observation.isBehind($0, leader))
    }
    if let workload { return workload.transfer(from: leader, among: heirs, in: observation) }
    guard leader.site != home, let heir = heirs.first(where: { $0.site == home }) else { return nil }
    return ProposedAction(.transferLeadership(group: group.id, to: heir.id), because: "back to the leader's site")
  }

  private func wantedMarket(for voter: NodeID? = nil) -> Purchase {
    switch market {
    case .keep: voter.flatMap { overrides[$0]?.market } ?? firstMarket ?? .onDemand
    case .spot: .spot
    case .onDemand: .onDemand
    }
  }

  private func isFailing(_ voter: NodeID, in group: GroupObservation, _ observation: Observation) -> Bool {
    guard let node = observation.node(voter), !node.isLeaving else { return true }
    // Without a leader the verdict may be outdated.
    guard let lastContact, let health = node.health, group.leader != nil else { return false }
    return !health.isHealthy && health.lastContact >= lastContact
  }

  private mutating func replace(_ failing: [NodeID], in group: GroupObservation, _ observation: Observation)
    -> [ProposedAction]
  {
    let successors = group.joining.compactMap(observation.node).filter(\.isStaying)
    var waiting = standbyLearners(of: group, observation).filter { health.mayPromote($0, at: observation.at) }
    var surplus = group.voters.count { !group.removing.contains($0) } - observation.limits.votersPerGroup
    surplus -= staged.surplus(in: group, observation)
    var promotions = successors.count { $0.replaces == nil && !staged.isSuccessor($0) }
    var actions: [ProposedAction] = []
    for voter in failing where !successors.contains(where: { $0.replaces == voter }) {
      let node = observation.node(voter)
      let reason = "voter \(voter) is \(node == nil ? "lost" : node?.isLeaving == true ? "leaving" : "unhealthy")"
      // Standbys and staged successors are learners, which hold the state.
      let isWitness = group.witnesses.contains(voter)
      if surplus > 0 {
        surplus -= 1
        actions.append(ProposedAction(.removeVoter(voter), because: "\(reason), and a standby took its place"))
      } else if promotions > 0 {
        promotions -= 1
      } else if !isWitness, let standby = waiting.popLast() {
        actions.append(ProposedAction(.promote(standby.id), because: reason))
      } else if let site = lastSeen[voter]?.site ?? observation.vacantSite(in: group),
        let offer = urgentPool(at: site, for: voter, observation)
      {
        chosen.append(offer.placement)
        // A notice leaves no time for stabilization.
        if health.stabilization > .zero, node?.isLeaving != true, !isWitness {
          actions += staged.launch(for: voter, of: group, at: offer.placement, because: reason, in: observation)
        } else {
          actions.append(ProposedAction(.replaceVoter(voter, at: offer.placement), because: reason))
        }
      }
    }
    return actions
  }

  private func migration(of voters: [NodeObservation], _ observation: Observation) -> [ProposedAction] {
    // A state transfer's minimum rate would take bandwidth from the clients.
    guard observation.groups.first.flatMap(observation.leader)?.isSaturated != true else { return [] }
    for voter in voters {
      let isSpot = voter.placement.market == .spot
      let isOverpriced = isSpot && !observation.isBargain(voter.price, at: voter.site)
      guard voter.placement.market != wantedMarket(for: voter.id) || isOverpriced else { continue }
      let fallback = isOverpriced ? pool(.onDemand, at: voter.site, for: voter.id, observation) : nil
      guard let offer = pool(wantedMarket(for: voter.id), at: voter.site, for: voter.id, observation) ?? fallback else {
        continue
      }
      let reason = "moves voter \(voter.id) to \(offer.placement.market.rawValue)"
      return [ProposedAction(.replaceVoter(voter.id, at: offer.placement), because: reason)]
    }
    return []
  }

  private func standbyLearners(of group: GroupObservation, _ observation: Observation) -> [NodeObservation] {
    observation.nodes.filter {
      $0.role == .learner && $0.reason == Self.standbyTag && $0.isStaying && !group.joining.contains($0.id)
    }
  }

  private func missingStandby(of group: GroupObservation, _ voters: [NodeObservation], _ observation: Observation)
    -> [ProposedAction]
  {
    let count = standbyLearners(of: group, observation).count
    guard count < standbys, !voters.isEmpty else { return [] }
    let site = voters[count % voters.count].site
    guard let offer = pool(wantedMarket(), at: site, observation) ?? pool(.onDemand, at: site, observation) else {
      return []
    }
    return [ProposedAction(.addLearner(group: group.id, at: offer.placement), because: Self.standbyTag)]
  }

  /// The pool for a voter that cannot wait for spot capacity.
  private func urgentPool(at site: SiteID, for voter: NodeID? = nil, _ observation: Observation) -> Offer? {
    let market = pools.isShort(site, in: observation) ? .onDemand : wantedMarket(for: voter)
    return pool(market, at: site, for: voter, observation) ?? pool(.onDemand, at: site, for: voter, observation)
  }

  /// The cheapest pool among those in the zones with the fewest members that stay. A spot pool never gets a majority.
  private func pool(_ market: Purchase, at site: SiteID, for voter: NodeID? = nil, _ observation: Observation) -> Offer?
  {
    var observation = observation
    let sitesType = observation.limits.memberTypes[site].flatMap { $0 == firstType ? nil : $0 }
    if let type = voter.flatMap({ overrides[$0] }).map(\.instance) ?? sitesType {
      observation.offers = observation.reservedOffers.filter { $0.placement.instance == type }
    }
    let replaced = Set(observation.nodes.filter(\.isStaying).compactMap(\.replaces) + [voter].compactMap { $0 })
    let members = observation.nodes.filter { $0.fleetRole == nil && $0.site == site && !$0.isDismissed }
    let staying = members.filter { $0.isStaying && !replaced.contains($0.id) }.map(\.placement) + chosen
    let majority = CommitQuorum.majority.size(.both, of: observation.limits.votersPerGroup)
    var offers = observation.offers.filter { $0.placement.site == site && $0.placement.market == .onDemand }
    if market == .spot {
      offers = pools.spotOffers(at: site, in: observation).filter { offer in
        majority == 1 || members.count { $0.id != voter && $0.placement == offer.placement } + 1 < majority
      }
    }
    func votersInZone(_ offer: Offer) -> Int { staying.count { $0.site == site && $0.zone == offer.placement.zone } }
    return offers.filter(\.takesVoters).min { (votersInZone($0), $0.price) < (votersInZone($1), $1.price) }
  }
}

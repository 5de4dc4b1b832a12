import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces
import RaftWorkload

/// The loads and busy ratios of one epoch.
struct EpochMeasurements {
  /// By site; empty in the first epoch.
  var sites: [(reads: OperationObservation, writes: OperationObservation)] = []
  /// By instance.
  var nodes: [Int: NodeLoad] = [:]
}

/// What a policy is told.
extension ExperimentRun {
  /// The state at a moment, with the measurements of the last complete epoch.
  func observation(at moment: Instant) -> Observation {
    let spec = plan.spec
    let loop = epochs!
    let idle = OperationObservation(
      offeredPerSecond: 0, okPerSecond: 0, failedPerSecond: 0, goodputPerSecond: 0, median: nil, p95: nil)
    let sites = spec.sites.enumerated().map { place, name in
      let (reads, writes) = loop.measured.sites.isEmpty ? (idle, idle) : loop.measured.sites[place]
      var site = SiteObservation(id: SiteID(UInt16(place)), name: name, reads: reads, writes: writes)
      site.zones = spec.zones(at: name).compactMap { $0 }
      return site
    }
    let epochsLeft = max(0, spec.epochCount - loop.number - 1)
    let (groups, spent) = (groups, spent)
    let nodes = fleet.present.map { observeInstance($0, among: groups) }
    var observation = Observation(
      epoch: loop.number, at: moment, epochLength: loop.length, system: spec.system, sites: sites, nodes: nodes,
      groups: groups.map { observeGroup($0.id, $0.configuration, nodes) }, isGroupChangePending: isRegrouping,
      offers: offers(at: moment), forecasts: forecasts(epochsLeft, at: moment),
      budget: budget(epochsLeft, spent: spent), serviceLevel: serviceLevel, limits: limits)
    observation.parameters = spec.policy.parameters
    (observation.spentOnInstances, observation.spentOnTransfer) = (spent, spentOnTransfer)
    (observation.provider.startUp, observation.provider.boot) = (spec.spot.startUp.pending, spec.spot.startUp.boot)
    observation.provider.notice = spec.spot.noticeRule.notice?.lead ?? .zero
    observation.membersServeReads = spec.clients.linearizableReads == .nearest
    return observation
  }

  /// What was measured in the epoch that ends at a moment.
  func measurements(at moment: Instant) -> EpochMeasurements {
    let length = moment - epochs!.start
    var measured = EpochMeasurements()
    measured.sites = zip(statistics.reads, statistics.writes).map {
      ($0.observation(over: length), $1.observation(over: length))
    }
    for place in fleet.present {
      measured.nodes[place] = fleet.fleetInstances[place].node.map { node in
        NodeLoad(
          from: epochs!.counters[node]!, to: world.counters(of: node),
          readsPerSecond: Double(statistics.readsServed[node] ?? 0) / length.seconds,
          on: plan.machine(of: fleet.market(of: fleet.fleetInstances[place]).type))
      }
    }
    return measured
  }

  private var statistics: EpochStatistics { world.recording.statistics! }

  // MARK: Nodes

  private func observeGroup(_ id: GroupID, _ configuration: Configuration, _ nodes: [NodeObservation])
    -> GroupObservation
  {
    var joining = fleet.present.filter { place in
      let instance = fleet.fleetInstances[place]
      return instance.group == id && instance.role == .voter && !instance.hasJoined
    }.map(observedID)
    var isDemoting = false
    for task in membershipTasks where task.group == id {
      if case .promote(let node) = task.goal { joining.append(node) }
      if case .demote = task.goal { isDemoting = true }
    }
    let removed = configuration.members.filter(removing.contains)
    let state = world.state(of: id)
    var group = GroupObservation(
      id: id, voters: configuration.voters, leader: state.leader,
      isChangePending: state.isChangePending || !joining.isEmpty || isDemoting || configuration.isJoint
        || removed.contains(where: configuration.isVoter))
    (group.joining, group.removing) = (joining, removed)
    let healthy = nodes.count { group.voters.contains($0.id) && $0.state == .running && $0.health?.isHealthy != false }
    group.failureTolerance = max(0, healthy - (group.voters.count / 2 + 1))
    group.stateBytes = epochs!.monitor.stateBytes[id] ?? 0
    return group
  }

  func observedID(_ place: Int) -> NodeID { fleet.fleetInstances[place].node ?? StartingInstance.node(place) }

  func requestedRole(_ place: Int) -> NodeObservation.Role {
    switch fleet.fleetInstances[place].role {
    case .secretary: .secretary
    case .observer: .observer
    case .voter: .voter
    default: .learner
    }
  }

  private func observeInstance(_ place: Int, among groups: [(id: GroupID, configuration: Configuration)])
    -> NodeObservation
  {
    let fleetInstance = fleet.fleetInstances[place]
    let instance = fleet.markets.instances[fleetInstance.instance.slot]
    let role = fleetInstance.isMember && !fleetInstance.hasJoined ? .learner : requestedRole(place)
    let state: NodeObservation.State =
      switch fleetInstance.node.map(status) ?? .starting {
      case .starting: .starting
      case .running, .paused: .running
      case .down, .over: .down
      }
    let placement = Placement(instance.market, instance.purchase)
    var seen = NodeObservation(
      id: observedID(place), group: fleetInstance.group, role: role, state: state, placement: placement,
      price: billedPrice(of: fleetInstance).wholeMicroUSD, age: fleet.markets.now - instance.requested)
    (seen.revokedAt, seen.rebalanceAt) = (fleetInstance.revokedAt, fleetInstance.rebalanceAt)
    (seen.instanceID, seen.reason, seen.replaces) = (place, fleetInstance.reason, fleetInstance.replaces)
    seen.readyAfter = fleetInstance.readyAt.map { $0 - instance.requested }
    seen.isCatchingUp = fleetInstance.isCatchingUp || (fleetInstance.isMember && !fleetInstance.hasJoined)
    seen.isDismissed = fleetInstance.leaves != nil
    if fleetInstance.hasJoined {
      let isMember = groups.contains { $0.id == seen.group && $0.configuration.members.contains(seen.id) }
      seen.isDismissed = !isMember || removing.contains(seen.id)
      if isMember, epochs!.watchesHealth { seen.health = epochs!.monitor.health(of: seen.id, in: seen.group, at: now) }
    }
    epochs!.measured.nodes[place]?.report(in: &seen)
    return seen
  }

  // MARK: Capacity and money

  private func offers(at instant: Instant) -> [Offer] {
    var offers: [Offer] = []
    for (place, market) in fleet.markets.settings.enumerated() {
      for purchase in fleet.purchases(from: market.id) {
        var offer = Offer(
          placement: Placement(market.id, purchase),
          price: market.prices(purchase).value(at: instant).wholeMicroUSD,
          interruptionsPerHour: purchase == .spot
            ? fleet.markets.interruptionsPerHour(inMarket: place, at: instant) : 0,
          takesVoters: purchase == .onDemand || plan.spec.budget.isUnlimited)
        offer.rejectedAt = epochs!.inbox.rejections[offer.placement]
        offer.egressBytesPerSecond = plan.machine(of: market.id.type).egress.map { Double($0.bitsPerSecond) / 8 }
        offers.append(offer)
      }
    }
    return offers
  }

  private func budget(_ epochsLeft: Int, spent: Money) -> Budget {
    let budget = plan.spec.budget
    return Budget(
      perEpoch: budget.perEpoch?.wholeMicroUSD, remaining: budget.total.map { ($0 - spent).wholeMicroUSD },
      epochsLeft: epochsLeft)
  }

  private var spentOnTransfer: Money {
    guard plan.spec.costs != nil else { return .zero }
    let rows = try? RunBill(plan: plan, items: []).rows(bytes: world.bytes, crossZoneBytes: world.crossZoneBytes)
    return Money(nanoUSD: (rows ?? []).reduce(0) { $0 + $1.cost })
  }

  private var serviceLevel: ServiceLevel {
    let objectives = plan.spec.objectives
    let timeout = plan.spec.clients.operationDeadline
    return ServiceLevel(read: objectives.read ?? timeout, write: objectives.write ?? timeout)
  }

  private var limits: Limits {
    let voters = plan.configuration.voters.count
    return Limits(
      instancesPerSite: plan.spec.policy.instancesPerSite, instances: plan.spec.policy.instances,
      votersPerGroup: voters,
      mostVotersPerGroup: max(voters, 9), newGroupSites: plan.initialNodes.map(\.site),
      groups: plan.spec.system == .multiRaft ? plan.spec.policy.groups : 1,
      fleetRoles: plan.spec.system.hasFleet ? Set(FleetRole.allCases) : [])
  }

  private func forecasts(_ epochsLeft: Int, at moment: Instant) -> [EpochForecast] {
    let count = epochs!.policy?.lookahead.epochs(outOf: epochsLeft) ?? 0
    let load = OfferedLoad(spec: plan.spec)
    return (0..<count).map { ahead in
      let start = epochs!.length * Int64(epochs!.number + 1 + ahead)
      // For closed-loop clients, this epoch's rate is the best estimate of the offered load.
      let loads =
        load.loads(at: start)
        ?? plan.spec.sites.indices.map { place in
          let length = max((moment - epochs!.start).seconds, 1e-9)
          return SiteLoad(
            site: SiteID(UInt16(place)), readsPerSecond: Double(statistics.reads[place].offered) / length,
            writesPerSecond: Double(statistics.writes[place].offered) / length)
        }
      return EpochForecast(loads: loads, offers: offers(at: .zero + start))
    }
  }
}

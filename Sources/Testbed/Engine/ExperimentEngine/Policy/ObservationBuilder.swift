import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftWorkload

/// Builds the observations that a policy receives.
struct ObservationBuilder {
  let deployment: Deployment
  let epoch: Int
  let meter: LoadMeter
  let template: ObservationTemplate
  let rejections: [Placement: Instant]
  let spentOnTransfer: Money
  private var run: RunContext { deployment.run }
  private var fleet: Fleet { deployment.fleet }
  private var monitor: HealthMonitor { deployment.health }
  private var changes: MembershipChanges { deployment.members.changes }

  /// The state at a moment, with the measurements of the last complete epoch.
  func observation(at moment: Instant, lookahead: Lookahead) -> Observation {
    let spec = run.spec
    var sites = template.sites
    for place in sites.indices {
      if !meter.sites.isEmpty { (sites[place].reads, sites[place].writes) = meter.sites[place] }
      for other in template.sites {
        sites[place].roundTrips[other.id] = run.world.roundTrip(between: sites[place].id, and: other.id)
      }
    }
    let epochsLeft = max(0, spec.epochCount - epoch - 1)
    let (groups, spent) = (run.world.groups, deployment.bill.spentOnInstances)
    var observation = Observation(
      epoch: epoch, at: moment, epochLength: spec.epochLength, system: spec.system, sites: sites,
      nodes: fleet.live.map(observe),
      groups: groups.map { observeGroup($0.id, $0.configuration) },
      isGroupChangePending: deployment.groups.isChanging,
      offers: offers(at: moment), forecasts: forecasts(lookahead.epochs(outOf: epochsLeft), from: sites),
      budget: budget(epochsLeft, spent: spent, at: moment), serviceLevel: template.serviceLevel, limits: template.limits
    )
    observation.parameters = spec.policy.parameters
    (observation.spentOnInstances, observation.spentOnTransfer) = (spent, spentOnTransfer)
    (observation.provider.startUp, observation.provider.boot) = (spec.spot.startUp.pending, spec.spot.startUp.boot)
    observation.provider.notice = template.shortestNotice
    observation.membersServeReads = spec.clients.linearizableReads.includesMembers
    observation.observersServeReads = spec.observersServeReads(at: moment)
    observation.leaderFeedsObservers = spec.system.hasFleet && spec.fleet.feed == .leader
    if spec.group.raft.readLeases != nil { observation.leaseSites = run.world.leaseSites ?? Set(sites.map(\.id)) }
    return observation
  }

  // MARK: Nodes

  private func observeGroup(_ id: GroupID, _ configuration: Configuration) -> GroupObservation {
    var joining = fleet.live.filter { $0.group == id && $0.requestedRole == .voter && !$0.lifeCycle.hasJoined }
      .map(\.observedID)
    var isDemoting = false
    for task in changes.tasks where task.group == id {
      if case .promote(let node) = task.goal { joining.append(node) }
      if case .demote = task.goal { isDemoting = true }
    }
    let removed = configuration.members.filter(changes.isRemoving)
    let state = run.world.state(of: id)
    var group = GroupObservation(
      id: id, voters: configuration.voters, leader: state.leader,
      isChangePending: state.isChangePending || !joining.isEmpty || isDemoting || configuration.isJoint
        || removed.contains(where: configuration.isVoter))
    (group.joining, group.removing) = (joining, removed)
    (group.witnesses, group.commitQuorum) = (configuration.witnesses, configuration.commitQuorum)
    group.failureTolerance = monitor.tolerance(of: id, configuration).failures ?? 0
    group.stateBytes = monitor.stateBytes[id] ?? 0
    for node in state.leader.map(run.world.leaseHolders) ?? [] { group.leaseHolders[node] = run.site(of: node) }
    return group
  }

  private func observe(_ instance: FleetInstance) -> NodeObservation {
    let (life, requested) = (instance.lifeCycle, fleet.markets.instances[instance.id.slot].requested)
    let phase = fleet.markets.instances[instance.id.slot].phase
    let state: NodeObservation.State =
      switch instance.node.map(run.status) ?? .starting {
      case .starting: .starting
      case .running, .paused: .running
      case .down, .over: .down
      }
    var seen = NodeObservation(
      id: instance.observedID, group: instance.group, role: .init(instance.role), state: state,
      placement: instance.placement,
      price: instance.isStopped && !phase.isAlive ? .free : deployment.bill.billedPrice(of: instance).wholeMicroUSD,
      age: fleet.markets.now - requested)
    (seen.revokedAt, seen.rebalanceAt) = (life.terminatesAt, life.rebalanceAt)
    (seen.instanceID, seen.reason) = (instance.id.slot, instance.origin.reason)
    (seen.stopsOnRevocation, seen.stoppedAt, seen.needsStart) = (
      fleet.stopsOnRevocation(instance), life.stoppedAt, phase == .stopped
    )
    seen.overrides = instance.overrides
    seen.replaces = deployment.members.predecessors[instance.id]
    seen.readyAfter = instance.skipsStartUp ? nil : life.readyAt.map { $0 - requested }
    seen.isCatchingUp = life.caughtUpAt == nil || !life.hasJoined
    seen.isDismissed = life.leavesAt != nil
    if instance.isMember, life.hasJoined {
      let isListed = run.group(of: seen.id) != nil
      seen.isDismissed = !isListed || changes.isRemoving(seen.id)
      if isListed {
        seen.health = monitor.health(of: seen.id, in: seen.group, at: run.now)
      }
    }
    // Otherwise a policy would take its successor for a surplus.
    if deployment.replacements.hasSuccessor(instance.id) { (seen.isBeingReplaced, seen.isDismissed) = (true, true) }
    meter.report(instance.id, in: &seen)
    return seen
  }

  // MARK: Capacity and money

  private func offers(at instant: Instant) -> [Offer] {
    let state = monitor.stateBytes.values.max() ?? 0
    return template.offers.compactMap { place, blank in
      guard !fleet.closedPools.contains(fleet.markets.settings[place].id) else { return nil }
      var offer = blank
      offer.price = fleet.markets.settings[place].prices(offer.placement.market).value(at: instant).wholeMicroUSD
      if offer.placement.market == .spot {
        offer.interruptionsPerHour = fleet.markets.interruptionsPerHour(inMarket: place, at: instant)
      }
      if state > offer.memoryBytes ?? .max { offer.holdsState = false }
      offer.rejectedAt = rejections[offer.placement]
      return offer
    }
  }

  /// What the rest of the bill leaves for instances.
  private func budget(_ epochsLeft: Int, spent: Money, at moment: Instant) -> Budget {
    let (budget, bill) = (run.spec.budget, deployment.bill)
    let perEpoch = budget.perEpoch.map { $0 - bill.usageCost(from: moment, to: moment + run.spec.epochLength) }
    let remaining = budget.total.map { $0 - spent - bill.usageCost(from: .zero, to: run.loadEnd) }
    return Budget(
      perEpoch: perEpoch.map { max(.zero, $0).wholeMicroUSD },
      remaining: remaining.map { max(.zero, $0).wholeMicroUSD },
      epochsLeft: epochsLeft)
  }

  private func forecasts(_ count: Int, from sites: [SiteObservation]) -> [EpochForecast] {
    // For closed-loop clients, the last epoch's rate is the best estimate of the offered load.
    let measured = sites.map {
      SiteLoad(site: $0.id, readsPerSecond: $0.reads.offeredPerSecond, writesPerSecond: $0.writes.offeredPerSecond)
    }
    return (0..<count).map { ahead in
      let start = run.spec.epochLength * Int64(epoch + 1 + ahead)
      return EpochForecast(loads: meter.offered.loads(at: start) ?? measured, offers: offers(at: .zero + start))
    }
  }
}

extension NodeObservation.Role {
  init(_ role: NodeRole) {
    switch role {
    case .secretary: self = .secretary
    case .observer: self = .observer
    case .voter: self = .voter
    default: self = .learner
    }
  }
}

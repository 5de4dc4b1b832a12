import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// The parts of an observation that follow from the spec alone. Deriving them costs more than all the rest of an observation.
struct ObservationTemplate {
  /// Without load and round trips.
  let sites: [SiteObservation]
  /// Without prices and revocation rates, each with the index of its market.
  let offers: [(market: Int, offer: Offer)]
  let serviceLevel: ServiceLevel
  let limits: Limits
  let shortestNotice: TimeSpan

  init(_ plan: RunPlan, markets: [MarketSettings]) {
    let spec = plan.spec
    (sites, offers, limits) = (Self.sites(of: spec), Self.offers(in: markets, plan), Self.limits(of: plan))
    let timeout = spec.clients.operationDeadline
    serviceLevel = ServiceLevel(read: spec.objectives.read ?? timeout, write: spec.objectives.write ?? timeout)
    shortestNotice = spec.shortestNotice
  }

  private static func sites(of spec: ExperimentSpec) -> [SiteObservation] {
    let idle = OperationObservation(
      offeredPerSecond: 0, okPerSecond: 0, failedPerSecond: 0, goodputPerSecond: 0, median: nil, p95: nil)
    return spec.sites.enumerated().map { place, name in
      var site = SiteObservation(id: SiteID(UInt16(place)), name: name, reads: idle, writes: idle)
      site.zones = spec.zones(at: name).compactMap { $0 }
      for (other, destination) in spec.sites.enumerated() {
        let usd = spec.transferUSDPerByte(from: name, to: destination) * 0x1p30
        site.transferPrices[SiteID(UInt16(other))] = Money(microUSD: Int64((usd * 1e6).rounded()))
      }
      return site
    }
  }

  private static func offers(in markets: [MarketSettings], _ plan: RunPlan) -> [(market: Int, offer: Offer)] {
    let (spotPools, tooSmall) = (PoolCatalog.spotPools(plan.spec), plan.spec.typesWithoutRoomForState)
    return markets.enumerated().flatMap { place, market in
      (spotPools.contains(market.id) ? Purchase.allCases : [.onDemand]).map { purchase in
        var offer = Offer(
          placement: Placement(market.id, purchase), price: .free,
          takesVoters: purchase == .onDemand || plan.spec.budget.isUnlimited)
        offer.egressBytesPerSecond = plan.machine(of: market.id.type).egress.map { Double($0.bitsPerSecond) / 8 }
        offer.memoryBytes = plan.spec.memoryBytes(of: market.id.type)
        offer.holdsState = !tooSmall.contains(market.id.type)
        return (place, offer)
      }
    }
  }

  private static func limits(of plan: RunPlan) -> Limits {
    let (spec, voters) = (plan.spec, plan.configuration.voters.count)
    var limits = Limits(
      instancesPerSite: spec.instanceLimits.perSite, instances: spec.instanceLimits.total, votersPerGroup: voters,
      mostVotersPerGroup: max(voters, 9), newGroupSites: plan.initialNodes.map(\.site),
      groups: spec.system == .multiRaft ? spec.policy.groups : 1,
      fleetRoles: spec.system.hasFleet ? Set(FleetRole.allCases) : [])
    limits.witnessSites = plan.initialNodes.filter(\.overrides.isWitness).map(\.site)
    for (slot, name) in spec.sites.enumerated() {
      limits.memberTypes[SiteID(UInt16(slot))] = spec.overrides(at: name).instance ?? spec.memberType
    }
    return limits
  }
}

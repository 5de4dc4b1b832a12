import Raft
import RaftBase

/// All that a policy is told for one decision. The same in every world.
///
/// Between epochs, loads and busy ratios are those of the last complete epoch.
package struct Observation: Hashable, Sendable {
  /// The number of the epoch that just ended or is in progress, from 0.
  package var epoch: Int
  /// Time since the start of the run.
  package var at: Instant
  /// How long an epoch is.
  package var epochLength: TimeSpan
  /// What is being run.
  package var system: SystemKind
  /// The sites, by number.
  package var sites: [SiteObservation]
  /// The instances that exist, by number of their nodes.
  package var nodes: [NodeObservation]
  /// The groups, by number.
  package var groups: [GroupObservation]
  /// Whether a group is being added or removed, which moves keys.
  package var isGroupChangePending: Bool
  /// The capacity on offer now, in the order of placements.
  package var offers: [Offer]
  /// The epochs to come, as many as the policy asked for and the run still has.
  package var forecasts: [EpochForecast]
  /// What may be spent.
  package var budget: Budget
  /// The longest latencies that count as good.
  package var serviceLevel: ServiceLevel
  /// What no policy may exceed.
  package var limits: Limits
  /// How many decisions came before this one.
  package var decision = 0
  /// The event that woke the policy; nil at the end of an epoch.
  package var trigger: PolicyEvent.Kind?
  /// What happened since the previous decision, oldest first.
  package var events: [PolicyEvent] = []
  /// The actions that ended since the previous decision.
  package var outcomes: [ActionOutcome] = []
  /// The spec's `policy.params`.
  package var parameters: [JSONValue.Member] = []
  /// What instances were billed for so far.
  package var spentOnInstances = Money.zero
  /// What data between sites and zones was billed for so far.
  package var spentOnTransfer = Money.zero
  package var provider = ProviderTimes()
  /// Whether a site's voters and learners share its reads with its observers.
  package var membersServeReads = true
  /// Whether clients send reads to their site's observers.
  package var observersServeReads = true
  /// Whether the leader sends the log to every observer itself.
  package var leaderFeedsObservers = false
  /// The sites whose replicas request read leases; nil if leases are off.
  package var leaseSites: Set<SiteID>?

  /// Creates an observation; nodes, groups, sites and offers are put in order.
  package init(
    epoch: Int, at: Instant, epochLength: TimeSpan, system: SystemKind, sites: [SiteObservation],
    nodes: [NodeObservation], groups: [GroupObservation], isGroupChangePending: Bool = false, offers: [Offer],
    forecasts: [EpochForecast] = [], budget: Budget, serviceLevel: ServiceLevel, limits: Limits
  ) {
    self.epoch = epoch
    self.at = at
    self.epochLength = epochLength
    self.system = system
    self.sites = sites.sorted { $0.id < $1.id }
    self.nodes = nodes.sorted { $0.id < $1.id }
    self.groups = groups.sorted { $0.id < $1.id }
    self.isGroupChangePending = isGroupChangePending
    self.offers = offers.sorted { $0.placement < $1.placement }
    self.forecasts = forecasts
    self.budget = budget
    self.serviceLevel = serviceLevel
    self.limits = limits
  }
}

extension Observation {
  /// The node with that number, when its instance exists.
  package func node(_ id: NodeID) -> NodeObservation? { nodes.first { $0.id == id } }
  /// The group with that number.
  package func group(_ id: GroupID) -> GroupObservation? { groups.first { $0.id == id } }
  /// The site's name; its number when it has none.
  package func name(of site: SiteID) -> String { sites.first { $0.id == site }?.name ?? "site \(site.rawValue)" }
  /// What is on offer in a pool. For a placement without a zone, the dearest of the offers that may serve it.
  package func offer(for placement: Placement) -> Offer? {
    guard var offer = offers.filter({ placement.covers($0.placement) }).max(by: { $0.price < $1.price }) else {
      return nil
    }
    offer.placement = placement
    return offer
  }
  /// The leader of a group, when it is known and its instance exists.
  package func leader(of group: GroupObservation) -> NodeObservation? { group.leader.flatMap { node($0) } }

  /// The leader's round trips to its nearest quorum, and to that and all lease holders; nil without a leader or a quorum.
  package func commitRoundTrips(of group: GroupObservation) -> (quorum: TimeSpan, withHolders: TimeSpan)? {
    guard let leader = leader(of: group), let site = sites.first(where: { $0.id == leader.site }) else { return nil }
    func roundTrip(to node: NodeObservation) -> TimeSpan? { node.id == leader.id ? .zero : site.roundTrips[node.site] }
    let voters = group.voters.compactMap(node).filter { $0.state == .running && $0.health?.isHealthy != false }
    guard let quorum = voters.compactMap(roundTrip).sorted().dropFirst(group.voters.count.majority - 1).first else {
      return nil
    }
    return (quorum, group.leaseHolders.values.compactMap { site.roundTrips[$0] }.reduce(quorum, max))
  }

  /// The cheapest capacity at a site, in one market when one is given; the first placement wins a tie.
  package func cheapestOffer(at site: SiteID, in market: Purchase? = nil) -> Offer? {
    offers.filter { $0.placement.site == site && (market == nil || $0.placement.market == market) }
      .min { ($0.price, $0.placement) < ($1.price, $1.placement) }
  }

  /// The nodes of a group with a role at a site that are not about to be taken away, also those that are starting.
  package func staying(_ role: NodeObservation.Role, at site: SiteID, in group: GroupID) -> [NodeObservation] {
    nodes.filter { $0.role == role && $0.site == site && $0.group == group && !$0.isLeaving }
  }

  /// What the nodes that stay cost in one epoch at the prices now.
  package var standingCost: Money {
    nodes.filter { !$0.isLeaving }.reduce(.zero) { $0 + $1.price.cost(of: epochLength) }
  }

  /// The next epoch as one would guess it without foresight: like the last one.
  package var persistence: EpochForecast {
    EpochForecast(
      loads: sites.map {
        SiteLoad(
          site: $0.id, readsPerSecond: $0.reads.offeredPerSecond, writesPerSecond: $0.writes.offeredPerSecond)
      }, offers: offers)
  }
}

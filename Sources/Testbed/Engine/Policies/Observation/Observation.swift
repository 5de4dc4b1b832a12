import Raft
import RaftBase

/// A policy's input for one decision. It has the same form in every world.
///
/// Between epochs, loads and busy ratios are those of the last complete epoch.
package struct Observation: Hashable, Sendable {
  /// The number of the epoch that just ended or is in progress, from 0.
  package var epoch: Int
  /// Time since the start of the run.
  package var at: Instant
  package var epochLength: TimeSpan
  /// The system under test.
  package var system: SystemKind
  /// The sites, ordered by ID.
  package var sites: [SiteObservation]
  /// The existing instances, ordered by node ID.
  package var nodes: [NodeObservation]
  /// The groups, ordered by ID.
  package var groups: [GroupObservation]
  /// Whether a group is being added or removed, which moves keys.
  package var isGroupChangePending: Bool
  /// The capacity on offer now, in the order of placements.
  package var offers: [Offer]
  /// For a built-in policy: offers that are only for members with an overridden type, and so are not among ``offers``.
  package var reservedOffers: [Offer] = []
  /// Future epochs: as many as the policy requested, up to the end of the run.
  package var forecasts: [EpochForecast]
  package var budget: Budget
  /// The SLO: the highest latencies that count towards goodput.
  package var serviceLevel: ServiceLevel
  /// The limits that apply to every policy.
  package var limits: Limits
  /// How many decisions came before this one.
  package var decision = 0
  /// The event that woke the policy; nil at the end of an epoch.
  package var trigger: PolicyEvent.Kind?
  /// The events that wake an external policy.
  package var wakeUps: Set<PolicyEvent.Kind> = []
  /// What happened since the previous decision, oldest first.
  package var events: [PolicyEvent] = []
  /// The actions that ended since the previous decision.
  package var outcomes: [ActionOutcome] = []
  /// The spec's `policy.params`.
  package var parameters: [JSONValue.Member] = []
  /// The instance cost so far.
  package var spentOnInstances = Money.zero
  /// The cost of data transfer between sites and zones so far.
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

  /// Sorts the nodes, groups, sites and offers.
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
  /// The node with that ID, if its instance exists.
  package func node(_ id: NodeID) -> NodeObservation? { nodes.first { $0.id == id } }
  package func group(_ id: GroupID) -> GroupObservation? { groups.first { $0.id == id } }
  /// The site's name, or its ID if it has none.
  package func name(of site: SiteID) -> String { sites.first { $0.id == site }?.name ?? "site \(site.rawValue)" }
  /// A pool's offer. For a placement without a zone, the most expensive of the offers that may serve it.
  package func offer(for placement: Placement) -> Offer? {
    func dearest(_ offers: [Offer]) -> Offer? {
      offers.filter { placement.covers($0.placement) }.max { $0.price < $1.price }
    }
    guard var offer = dearest(offers) ?? dearest(reservedOffers) else { return nil }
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
    let nearer = group.quorumSize(.commit) - 1
    guard let quorum = voters.compactMap(roundTrip).sorted().dropFirst(nearer).first else { return nil }
    return (quorum, group.leaseHolders.values.compactMap { site.roundTrips[$0] }.reduce(quorum, max))
  }

  /// The cheapest capacity at a site, in one market when one is given; the first placement wins a tie.
  package func cheapestOffer(at site: SiteID, in market: Purchase? = nil) -> Offer? {
    offers.filter { $0.placement.site == site && (market == nil || $0.placement.market == market) }
      .min { ($0.price, $0.placement) < ($1.price, $1.placement) }
  }

  /// A group's nodes with a role at a site that are not about to be revoked, including those that are starting.
  package func staying(_ role: NodeObservation.Role, at site: SiteID, in group: GroupID) -> [NodeObservation] {
    nodes.filter { $0.role == role && $0.site == site && $0.group == group && !$0.isLeaving }
  }

  /// The cost of one epoch at current prices, for the nodes that are not about to be revoked.
  package var standingCost: Money {
    nodes.filter { !$0.isLeaving }.reduce(.zero) { $0 + $1.price.cost(of: epochLength) }
  }

  /// The persistence forecast: the next epoch has the same loads and offers as the last one.
  package var persistence: EpochForecast {
    EpochForecast(
      loads: sites.map {
        SiteLoad(
          site: $0.id, readsPerSecond: $0.reads.offeredPerSecond, writesPerSecond: $0.writes.offeredPerSecond)
      }, offers: offers)
  }
}

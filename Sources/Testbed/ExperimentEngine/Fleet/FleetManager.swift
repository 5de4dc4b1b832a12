import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// The instances of all nodes: what was asked of the markets, which nodes work on what came, and what all of it costs.
package struct FleetManager {
  /// An instance that was asked for, and what for.
  package struct FleetInstance {
    package var instance: InstanceID
    package var role: NodeRole
    /// The role that it was requested for; a member's may change later.
    let requestedRole: NodeRole
    package var site: SiteID
    package var group: GroupID
    package var decidedBy: String
    package var reason: String
    package var state: State
    /// The name of its node, once it has one.
    package var name: String?
    /// Whether its node came to work, which in real worlds takes its process a while.
    package var wasHired = false
    /// When its node was told that it goes, and when its provider takes it back, by the run's clock.
    package var noticed: Instant?
    package var revokedAt: Instant?
    /// When its rebalance recommendation came.
    var rebalanceAt: Instant?
    /// When it goes that was sent away.
    package var leaves: Instant?
    /// Whether all that it was billed for stands in ``FleetManager/paid``.
    package var isPaid = false
    /// Whether a member has the role that it was requested for.
    var hasJoined = false
    /// Whether its node is one of the members that the run starts with.
    var isInitial = false
    /// When its node started.
    var startedAt: Instant?
    /// When a new node had first caught up, and how many bytes it had received by then.
    var caughtUp: (at: Instant, bytesReceived: Int)?
    /// When a new node had caught up and also had its role, which is what policies wait for.
    var readyAt: Instant?
    /// When a secretary or observer was told to stop taking work.
    var drainingSince: Instant?
    /// The voter whose place a new member is to take, until it has.
    var replaces: NodeID?

    /// Whether its provider has said that it goes, or is at risk.
    var isWarned: Bool { revokedAt != nil || rebalanceAt != nil }

    var isMember: Bool { role == .voter || role == .learner }

    /// Whether a new node has yet to catch up.
    var isCatchingUp: Bool { !isInitial && caughtUp == nil }

    /// The node that works on it.
    var node: NodeID? { if case .working(let node) = state { node } else { nil } }
  }

  /// How far an instance is.
  package enum State {
    /// Asked for, or booting.
    case starting
    /// A node works on it.
    case working(NodeID)
    /// It is over.
    case gone(NodeID?)
  }

  package let plan: FleetPlan
  /// The pools in which policies can buy spot instances.
  private let spotPools: Set<MarketID>
  package var markets: SpotMarkets
  /// Events of the markets that are not due yet: a sampled run looks ahead.
  var upcoming: [MarketEvent] = []
  /// By number of the instance.
  package var fleetInstances: [FleetInstance] = []
  /// The places of those that are not over, in order: a long run has thousands of others.
  package private(set) var present: [Int] = []
  /// How many nodes there ever were of each role at each site, for names.
  private var counts: [Int]
  var changes = FleetChanges()
  /// What instances cost that are over and billed for no longer.
  package var paid = Money.zero
  /// The time of the next budget check.
  package var nextBudgetCheck = Instant.distantFuture

  package init(_ spec: ExperimentSpec) throws {
    plan = spec.fleet
    spotPools = PoolCatalog.spotPools(spec)
    counts = Array(repeating: 0, count: spec.sites.count * 2)
    markets = try SpotMarkets(
      PoolCatalog.settings(spec), random: RandomSource(seed: spec.seed, stream: 0x59_07))
  }

  /// How policies can buy a market's instances.
  package func purchases(from market: MarketID) -> [Purchase] {
    spotPools.contains(market) ? Purchase.allCases : [.onDemand]
  }

  /// Requests an instance for a node; returns its index in ``fleetInstances``.
  @discardableResult
  package mutating func request(
    _ role: NodeRole, at placement: Placement, in group: GroupID = .first, by decidedBy: String, _ reason: String
  ) throws(MarketError) -> Int {
    let id = try markets.request(placement.market, from: MarketID(placement), peers: peers(role, in: group))
    present.append(id.slot)
    fleetInstances.append(
      FleetInstance(
        instance: id, role: role, requestedRole: role, site: placement.site, group: group, decidedBy: decidedBy,
        reason: reason,
        state: .starting))
    return id.slot
  }

  /// The instances that a new one without a zone is spread away from: those of its kind in its group that are staying.
  func peers(_ role: NodeRole, in group: GroupID) -> [InstanceID] {
    present.map { fleetInstances[$0] }
      .filter { $0.role == role && $0.group == group && !$0.isWarned && $0.leaves == nil }.map(\.instance)
  }

  /// Notes that an instance is over, and which node worked on it.
  package mutating func end(_ place: Int, of node: NodeID?) {
    fleetInstances[place].state = .gone(node)
    present.removeAll { $0 == place }
  }

  /// The row of an instance that the provider took back.
  package func revocation(
    of fleetInstance: FleetInstance, node: String, at instant: Instant, site: String, cause: String, activity: String
  ) -> RevocationRow {
    let instance = markets.instances[fleetInstance.instance.slot]
    let launched = instance.phase.launched ?? instance.requested
    return RevocationRow(
      at: instant, noticed: fleetInstance.noticed, market: "\(instance.market.type)@\(instance.market.zone ?? site)",
      node: node, role: fleetInstance.role,
      site: site, cause: cause, price: price(of: fleetInstance, at: instant).nanoUSDPerHour,
      age: max(.zero, instant - launched),
      activity: activity, rebalance: fleetInstance.rebalanceAt)
  }

  /// The name of the next node of a role at a site: `us-east-1.s0`, `us-east-1.o0`.
  package mutating func nextName(_ role: NodeRole, at site: SiteID, called name: String) -> String {
    let place = site.slot * 2 + (role == .secretary ? 0 : 1)
    defer { counts[place] += 1 }
    return "\(name).\(role == .secretary ? "s" : "o")\(counts[place])"
  }

  /// The place of the post on which a node works.
  package func place(of node: NodeID) -> Int? {
    present.last { place in
      if case .working(node) = fleetInstances[place].state { true } else { false }
    }
  }

  /// A node has started on an instance.
  mutating func assign(_ node: NodeID, called name: String, to place: Int) {
    (fleetInstances[place].state, fleetInstances[place].name) = (.working(node), name)
  }

  func hasBooted(_ fleetInstance: FleetInstance) -> Bool {
    if case .running = markets.instances[fleetInstance.instance.slot].phase { true } else { false }
  }

  /// How many nodes of a role work.
  package func working(_ role: NodeRole) -> Int {
    present.count { place in
      guard case .working = fleetInstances[place].state else { return false }
      return fleetInstances[place].wasHired && fleetInstances[place].role == role
    }
  }

  /// What an instance costs at a moment by the markets' clock; now, unless another is given.
  package func price(of fleetInstance: FleetInstance, at instant: Instant? = nil) -> HourlyRate {
    let instance = markets.instances[fleetInstance.instance.slot]
    return (try? markets.price(instance.purchase, from: instance.market, at: instant)) ?? .free
  }

  /// What an instance costs over the time of the run.
  package func prices(of fleetInstance: FleetInstance) -> PriceSeries {
    let instance = markets.instances[fleetInstance.instance.slot]
    return markets.settings.first { $0.id == instance.market }?.prices(instance.purchase) ?? .constant(.free)
  }

  package func market(of fleetInstance: FleetInstance) -> MarketID {
    markets.instances[fleetInstance.instance.slot].market
  }
}

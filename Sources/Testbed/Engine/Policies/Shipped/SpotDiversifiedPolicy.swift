import Raft
import RaftBase

/// `spot-diversified`: as many secretaries and observers as the load needs, spread over each site's zones and types.
///
/// A site has one secretary if it has at least two followers (paper 3.4), and as many observers as ``ReadDemand``
/// requires. A node is dismissed once it has been surplus for `patience` epochs even at a load higher by `slack`, so
/// that a load near the threshold does not cause flapping. A new instance goes to the pool with the lowest
///
/// `(price + interruptions per hour × cost of an interruption) × (1 + crowding × instances of this fleet there)`
///
/// where on-demand pools have no interruptions. A node with a notice or a rebalance recommendation is replaced before
/// it is revoked.
package struct SpotDiversifiedPolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// The assumed cost of an interruption; by default 10,000 micro-USD, a cent.
    package var interruption: Money
    /// The price penalty for each instance that is already in a pool, as a ratio; by default 0.5.
    package var crowding: Double
    /// Whether on-demand pools are used, too; by default they are.
    package var usesOnDemand: Bool
    /// Whether secretaries are kept; by default they are.
    package var keepsSecretaries: Bool
    /// The utilisation that servers should not exceed, in 0 ... 1; by default 0.7.
    package var target: Double
    /// The assumed reads per second of a saturated server, until one is busy enough to be measured; by default 10,000.
    package var readsPerServer: Double
    /// How much the load may grow before a dismissed node would be needed again, as a ratio; by default 0.1.
    package var slack: Double
    /// Epochs in a row with too many nodes before one is dismissed; by default 3.
    package var patience: Int
    /// The most observers that are hired at a site in one epoch, unless so few would lower its throughput; by default 3.
    package var step: Int

    package init(
      interruption: Money = Money(microUSD: 10_000), crowding: Double = 0.5, usesOnDemand: Bool = true,
      keepsSecretaries: Bool = true, target: Double = 0.7, readsPerServer: Double = 10_000, slack: Double = 0.1,
      patience: Int = 3, step: Int = 3
    ) {
      self.interruption = interruption
      self.crowding = max(0, crowding)
      self.usesOnDemand = usesOnDemand
      self.keepsSecretaries = keepsSecretaries
      self.target = target
      self.readsPerServer = readsPerServer
      self.slack = max(0, slack)
      self.patience = max(1, patience)
      self.step = max(1, step)
    }
  }

  private struct Post: Hashable {
    var site: SiteID
    var role: FleetRole
  }

  package let settings: Settings
  private var tooMany: [Post: Streak] = [:]

  package init(_ settings: Settings = Settings()) { self.settings = settings }

  /// Proposes dismissals first, then hires, site by site.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    guard let group = observation.groups.first else { return [] }
    let layout = GroupLayout(group, in: observation)
    var dismissals: [ProposedAction] = []
    var hires: [ProposedAction] = []
    var nodesByPool: [Placement: Int] = [:]
    for node in layout.fleet { nodesByPool[node.placement, default: 0] += 1 }
    for site in observation.sites {
      let demand = ReadDemand(site, in: observation, assumedCapacity: settings.readsPerServer)
      for role in FleetRole.allCases where observation.limits.fleetRoles.contains(role) {
        let wished = count(role, at: site, growth: 0, layout, demand)
        let ample = count(role, at: site, growth: settings.slack, layout, demand)
        let present = layout.fleet(role, at: site.id)
        let post = Post(site: site.id, role: role)
        let isTime = tooMany[post, default: Streak()].extend(if: present.count > ample, until: settings.patience)
        if isTime, let worst = present.max(by: { dearer($1, than: $0, nodesByPool, observation) }) {
          tooMany[post, default: Streak()].reset()
          nodesByPool[worst.placement, default: 0] -= 1
          dismissals.append(
            ProposedAction(
              .dismiss(worst.id),
              because: "\(present.count) where \(ample) \(role.rawValue) nodes do for \(settings.patience) epochs"))
        }
        for _ in 0..<min(max(wished - present.count, 0), max(settings.step, demand.smallestStep)) {
          guard let offer = bestOffer(at: site.id, nodesByPool, observation) else { break }
          nodesByPool[offer.placement, default: 0] += 1
          hires.append(
            ProposedAction(
              .hire(role, group: group.id, at: offer.placement),
              because: "\(present.count) of \(wished) \(role.rawValue) nodes at \(site.name); the pool scores best"))
        }
      }
    }
    return dismissals + hires
  }

  /// How many are needed for a load that has grown by a ratio.
  private func count(
    _ role: FleetRole, at site: SiteObservation, growth: Double, _ layout: GroupLayout, _ demand: ReadDemand
  ) -> Int {
    switch role {
    case .secretary: return settings.keepsSecretaries && layout.followers[site.id, default: 0] >= 2 ? 1 : 0
    case .observer:
      return demand.observers(for: site.reads.offeredPerSecond * (1 + growth), at: settings.target)
    }
  }

  private func bestOffer(at site: SiteID, _ nodesByPool: [Placement: Int], _ observation: Observation) -> Offer? {
    observation.offers
      .filter { $0.placement.site == site && (settings.usesOnDemand || $0.placement.market == .spot) }
      .min {
        let (left, right) = (score($0, nodesByPool), score($1, nodesByPool))
        return left != right ? left < right : $0.placement < $1.placement
      }
  }

  private func score(_ offer: Offer, _ nodesByPool: [Placement: Int]) -> Double {
    let risk = offer.interruptionsPerHour * Double(settings.interruption.microUSD)
    let company = Double(nodesByPool[offer.placement, default: 0])
    return (Double(offer.price.microUSDPerHour) + risk) * (1 + settings.crowding * company)
  }

  /// Whether to dismiss `left` before `right`: the worse pool first, then the newer node.
  private func dearer(
    _ left: NodeObservation, than right: NodeObservation, _ nodesByPool: [Placement: Int], _ observation: Observation
  ) -> Bool {
    func price(_ node: NodeObservation) -> Double {
      score(
        Offer(
          placement: node.placement, price: node.price,
          interruptionsPerHour: observation.offer(for: node.placement)?.interruptionsPerHour ?? 0), nodesByPool)
    }
    let (mine, theirs) = (price(left), price(right))
    return mine != theirs ? mine > theirs : left.isNewer(than: right)
  }
}

import Raft
import RaftBase

/// Remembers which spot pools rejected a request or revoked an instance, and avoids them for a while.
struct PoolHistory {
  /// How long a pool is avoided.
  let retry: TimeSpan
  private var lastTrouble: [Placement: Instant] = [:]

  init(retry: TimeSpan) { self.retry = retry }

  mutating func record(_ observation: Observation) {
    for event in observation.events where [.rejection, .notice, .rebalance, .termination].contains(event.kind) {
      if let pool = event.placement, pool.market == .spot { lastTrouble[pool] = event.at }
    }
  }

  /// The spot pools of a site that are not avoided and cost less than on-demand capacity, cheapest first.
  func spotOffers(at site: SiteID, in observation: Observation) -> [Offer] {
    observation.spotOffers(at: site).filter { offer in
      lastTrouble[offer.placement].map { observation.at - $0 > retry } ?? true
    }
  }

  /// Whether a pool of the site rejected a request lately. Each further rejection would cost another start-up delay.
  func isShort(_ site: SiteID, in observation: Observation) -> Bool {
    observation.offers.contains { offer in
      offer.placement.site == site && offer.rejectedAt.map { observation.at - $0 <= retry } ?? false
    }
  }
}

extension Observation {
  /// The spot pools of a site that cost less than on-demand capacity, cheapest first.
  func spotOffers(at site: SiteID) -> [Offer] {
    offers.filter { $0.placement.site == site && $0.placement.market == .spot && isBargain($0.price, at: site) }
      .sorted { ($0.price, $0.placement) < ($1.price, $1.placement) }
  }

  /// Whether a price is below that of the site's on-demand capacity.
  func isBargain(_ price: HourlyRate, at site: SiteID) -> Bool {
    cheapestOffer(at: site, in: .onDemand).map { price < $0.price } ?? true
  }

  /// The nodes of a role at a site that are staying, in dismissal order: those that do not serve, then the most
  /// expensive, then the newest.
  func dismissalOrder(_ role: NodeObservation.Role, at site: SiteID) -> [NodeObservation] {
    nodes.filter { $0.role == role && $0.site == site && $0.isStaying }.sorted {
      ($0.isServing ? 0 : 1, $0.price, $0.instanceID) > ($1.isServing ? 0 : 1, $1.price, $1.instanceID)
    }
  }

  /// Requests for `count` nodes of the first group; none if there is no offer or `count` is not positive.
  func hire(_ count: Int, _ role: FleetRole, from offer: Offer?, because reason: String) -> [ProposedAction] {
    guard let offer, let group = groups.first, count > 0 else { return [] }
    let proposal = ProposedAction(.hire(role, group: group.id, at: offer.placement), because: reason)
    return Array(repeating: proposal, count: count)
  }
}

extension [NodeObservation] {
  /// Dismisses nodes from the front until at most `count` remain.
  mutating func trim(to count: Int, because reason: String) -> [ProposedAction] {
    let surplus = prefix(Swift.max(0, self.count - Swift.max(0, count)))
    self = Array(dropFirst(surplus.count))
    return surplus.map { ProposedAction(.dismiss($0.id), because: reason) }
  }
}

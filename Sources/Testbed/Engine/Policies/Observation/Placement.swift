import Raft
import RaftBase

/// A capacity pool that instances come from: one fault domain.
package struct Placement: Hashable, Comparable, Sendable {
  package var site: SiteID
  /// The availability zone; nil at a site without zones. In an action, nil spreads nodes over the site's zones.
  package var zone: String?
  package var instance: InstanceTypeName
  /// Spot or on demand.
  package var market: Purchase

  package init(site: SiteID, zone: String? = nil, instance: InstanceTypeName, market: Purchase) {
    self.site = site
    self.zone = zone
    self.instance = instance
    self.market = market
  }

  /// Whether a node at `other` satisfies a request with this placement.
  package func covers(_ other: Placement) -> Bool {
    site == other.site && instance == other.instance && market == other.market && (zone == nil || zone == other.zone)
  }

  package func isInZone(of other: Placement) -> Bool { site == other.site && zone == other.zone }

  /// Orders by site, then on-demand before spot, then instance type, then zone.
  package static func < (left: Placement, right: Placement) -> Bool {
    if left.site != right.site { return left.site < right.site }
    if left.market != right.market { return left.market == .onDemand }
    return (left.instance, left.zone ?? "") < (right.instance, right.zone ?? "")
  }
}

/// Currently available capacity and its price.
package struct Offer: Hashable, Sendable {
  package var placement: Placement
  /// The current price.
  package var price: HourlyRate
  /// The estimated rate at which an instance of this pool is revoked, per hour; zero for on-demand capacity.
  package var interruptionsPerHour: Double
  /// Whether voters can be placed there, too, and not only learners and nodes of the fleet.
  package var takesVoters: Bool
  /// False if its memory is too small for the state, so that it can take only witnesses and secretaries.
  package var holdsState = true
  /// The memory of the instance type; nil when it is unlimited.
  package var memoryBytes: Int?
  /// When the pool last rejected a request of this run.
  package var rejectedAt: Instant?
  /// The NIC of the instance type; nil when it is unlimited.
  package var egressBytesPerSecond: Double?

  package init(
    placement: Placement, price: HourlyRate, interruptionsPerHour: Double = 0, takesVoters: Bool = true
  ) {
    self.placement = placement
    self.price = price
    self.interruptionsPerHour = interruptionsPerHour
    self.takesVoters = takesVoters
  }
}

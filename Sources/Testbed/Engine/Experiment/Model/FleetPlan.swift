import Raft
import RaftBase
import RaftCloud

/// The stateless part of an elastic group: the initial secretaries and observers, and their instances.
package struct FleetPlan: Hashable, Sendable {
  /// How many secretaries each site has from the start.
  package var secretaries: [SiteCount] = []
  /// How many observers each site has from the start.
  package var observers: [SiteCount] = []
  /// The instance type that fleets are hired on.
  package var instance: InstanceTypeName = "c5.large"
  /// The purchase option: spot or on-demand.
  package var purchase = Purchase.spot
  /// The initial nodes that differ in their type or market.
  package var overrides: [MemberOverride] = []
  /// The most followers that one secretary serves.
  package var capacity = 64
  /// The preferred source of an observer's feed.
  package var feed = ObserverSettings.FeedPreference.nearest
  /// Where observers request a read index.
  package var readIndex = ObserverSettings().readIndex
  /// How long before its revocation a node stops taking work; nil for the default of its role, which for a secretary is the
  /// whole notice period.
  package var drain: TimeSpan?

  /// Whether the run starts with secretaries or observers.
  package var isEmpty: Bool { (secretaries + observers).allSatisfy { $0.count == 0 } }
}

/// A run's billing settings.
package struct CostPlan: Hashable, Sendable {
  /// The billing granularity.
  package var billing = Billing.perSecond
  /// The provider whose billing rules apply; nil for the provider of each site's region.
  package var provider: Provider?
  /// The hourly on-demand price of voters, and of other machines that are not in the catalog; nil for the catalog
  /// price.
  package var onDemand: HourlyRate?
  /// Whether data between sites and between zones is billed.
  package var transfer = true
  /// The volume of each voter and learner; nil if disks are not billed.
  package var disk: DiskPlan? = .auto
  /// The regions of sites that are not named after theirs.
  package var regions: PerSite<String>?
  /// In place of the providers' prices; the last one that applies counts.
  package var transferPrices: [TransferPrice] = []
  /// In place of the catalog's prices.
  package var instancePrices: [InstancePrice] = []

  /// The billing granularity.
  package enum Billing: String, Hashable, Sendable, CaseIterable {
    /// Rounded up to whole seconds, with a minimum of 60.
    case perSecond = "per-second"
    /// Rounded up to whole hours (AWS before October 2017).
    case perHour = "per-hour"
    /// Rounded up to whole seconds, without a minimum or a refund.
    case prorated
  }
}

/// What a provider charges for an instance type at a site, or in one of its zones.
package struct InstancePrice: Hashable, Sendable {
  package var site = ""
  package var zone: String?
  package var instance: InstanceTypeName = ""
  package var onDemand = HourlyRate.free
  package var spot: HourlyRate?

  package init() {}
}

/// The price of a GiB that is sent between sites.
package struct TransferPrice: Hashable, Sendable {
  /// Empty for all sites.
  package var from: [String] = []
  package var to: [String] = []
  package var price = Money.zero

  /// Traffic between the zones of a site costs much less, so only a price that names that site alone applies to it.
  func applies(from source: String, to destination: String) -> Bool {
    guard source != destination else { return from == [source] && to == [source] }
    return (from.isEmpty || from.contains(source)) && (to.isEmpty || to.contains(destination))
  }
}

/// The provisioned size of a volume.
package enum DiskPlan: Hashable, Sendable {
  /// Sized for the workload's state.
  case auto
  /// This many bytes, rounded up to whole gibibytes.
  case bytes(Int)

  static let largest = 1 << 46
}

/// The limits on the bill.
package struct BudgetPlan: Hashable, Sendable {
  /// In one epoch; nil means no cap.
  package var perEpoch: Money?
  /// In the whole run; nil means no cap.
  package var total: Money?

  /// Whether neither cap is set.
  package var isUnlimited: Bool { perEpoch == nil && total == nil }
}

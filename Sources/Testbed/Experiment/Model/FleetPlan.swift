import Raft
import RaftBase
import RaftCloud

/// The stateless part of an elastic group: who works from the start, and on what machines.
package struct FleetPlan: Hashable, Sendable {
  /// How many secretaries each site has from the start.
  package var secretaries: [SiteCount] = []
  /// How many observers each site has from the start.
  package var observers: [SiteCount] = []
  /// The instance type that fleets are hired on.
  package var instance: InstanceTypeName = "c5.large"
  /// How they are paid for.
  package var purchase = Purchase.spot
  /// The most followers that one secretary serves.
  package var capacity = 64
  /// Whom observers take their feed from.
  package var feed = ObserverSettings.FeedPreference.nearest
  /// Whom observers ask for a read index.
  package var readIndex = ObserverSettings().readIndex
  /// How long before its revocation a node stops taking work; nil for the default of its role, which for a secretary is the
  /// whole notice period.
  package var drain: TimeSpan?

  /// How long before its revocation an observer stops serving. The default lets its requests in flight complete.
  package var observerDrain: TimeSpan { drain ?? .seconds(1) }

  /// Whether the run starts with secretaries or observers.
  package var isEmpty: Bool { (secretaries + observers).allSatisfy { $0.count == 0 } }
}

/// What a run costs.
package struct CostPlan: Hashable, Sendable {
  /// How time becomes money.
  package var billing = Billing.perSecond
  /// Whose rules bill instances; nil takes the provider of each site's region.
  package var provider: Provider?
  /// What voters and other machines that are not of the catalog cost, each hour; nil takes the catalog's price.
  package var onDemand: HourlyRate?
  /// Whether data between sites and between zones is billed.
  package var transfer = true
  /// The volume of each voter and learner; nil if disks are not billed.
  package var disk: DiskPlan? = .auto

  /// How time becomes money.
  package enum Billing: String, Hashable, Sendable, CaseIterable {
    /// Started seconds, at least 60.
    case perSecond = "per-second"
    /// Started hours (AWS before October 2017).
    case perHour = "per-hour"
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

/// What may be spent on instances.
package struct BudgetPlan: Hashable, Sendable {
  /// In one epoch; nil means no cap.
  package var perEpoch: Money?
  /// In the whole run; nil means no cap.
  package var total: Money?

  /// Whether anything may be spent.
  package var isUnlimited: Bool { perEpoch == nil && total == nil }
}

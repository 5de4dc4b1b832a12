import Raft
import RaftBase

/// A provider's terms. `docs/reference/spot-markets.md` gives the source of each, and says which are assumptions.
package struct ProviderProfile: Sendable {
  /// The notice period of a spot instance.
  package let notice: TimeSpan
  /// The end of that period in which the machine is shutting down, and an observer no longer serves.
  package var shutdown: TimeSpan?
  /// Whether it starts a stopped spot instance again by itself, and does not let the user do so.
  package var restartsInstances = false
  /// The billing unit and refunds of instances.
  package let billing: BillingRule
  /// The same for a spec that asks for hourly billing.
  package let hourlyBilling: BillingRule
  /// The transfer prices, and the size of the gigabyte that they refer to.
  package let transfer: TransferTariff
  /// The price of general-purpose SSD storage: gp3, pd-balanced or Premium SSD v2.
  package let disk: DiskRate
}

extension Provider {
  /// The provider's terms.
  package var profile: ProviderProfile {
    switch self {
    case .aws:
      ProviderProfile(
        notice: .seconds(120), restartsInstances: true, billing: .aws, hourlyBilling: .awsBefore2017,
        transfer: .aws2022,
        disk: DiskRate(perGibibyteMonth: Money(microUSD: 80_000), hoursPerMonth: 720))
    case .gcp:
      ProviderProfile(
        notice: .seconds(30), shutdown: .seconds(30), billing: .gcp,
        hourlyBilling: BillingRule(unit: .startedHour, refund: .firstMinute),
        transfer: .google2022, disk: DiskRate(perGibibyteMonth: Money(microUSD: 100_000), hoursPerMonth: 730))
    case .azure:
      ProviderProfile(
        notice: .seconds(30), billing: .azure, hourlyBilling: BillingRule(unit: .startedHour, refund: .none),
        transfer: .azure2022, disk: DiskRate(perGibibyteMonth: Money(microUSD: 80_000), hoursPerMonth: 730))
    }
  }
}

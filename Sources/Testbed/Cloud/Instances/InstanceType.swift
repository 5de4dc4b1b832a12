import RaftBase
import RaftNetworkModel

/// What a provider rents out: a size of machine and what it costs in each region.
package struct InstanceType: Hashable, Sendable {
  /// The name, such as `c5.large`.
  package let name: InstanceTypeName
  /// How many virtual CPUs it has.
  package let vcpus: Int
  /// The network bandwidth that it keeps up; for minutes it may reach more.
  package let network: Bandwidth
  /// What it costs, by region, in the order of the table.
  package let prices: [RegionPrice]

  /// The prices in a region, or nil when the table has none.
  package func price(in region: String) -> RegionPrice? { prices.first { $0.region == region } }
}

/// What one instance type costs in one region.
package struct RegionPrice: Hashable, Sendable {
  /// The region's name, such as `us-east-1`.
  package let region: String
  /// The on-demand price.
  package let onDemand: HourlyRate
  /// The lowest spot price over the region's availability zones.
  package let spotLowest: HourlyRate
  /// The mean spot price over the region's availability zones.
  package let spotMean: HourlyRate
  /// The highest spot price over the region's availability zones.
  package let spotHighest: HourlyRate
  /// How often spot instances of this type are interrupted there.
  package let interruptions: InterruptionBand

  /// The spot price in the zone at `index` of `count` zones.
  ///
  /// The catalog has only the range over a region's zones, so the zones get evenly spaced prices, cheapest first, over
  /// the widest part of that range that keeps the mean.
  package func spot(inZone index: Int, of count: Int) -> HourlyRate {
    guard count > 1 else { return spotMean }
    let mean = spotMean.nanoUSDPerHour
    let reach = min(mean - spotLowest.nanoUSDPerHour, spotHighest.nanoUSDPerHour - mean)
    return HourlyRate(nanoUSDPerHour: mean + reach * Int64(2 * index - count + 1) / Int64(count - 1) / 1_000 * 1_000)
  }
}

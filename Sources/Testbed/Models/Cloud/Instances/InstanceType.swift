import RaftBase
import RaftNetworkModel

/// An instance type: its size, and its prices in each region.
package struct InstanceType: Hashable, Sendable {
  /// The name, such as `c5.large`.
  package let name: InstanceTypeName
  package let vcpus: Int
  /// The baseline network bandwidth; an instance may burst above it for minutes.
  package let network: Bandwidth
  /// Of a burstable type, the CPU time per second that its price includes; see ``CPUCredits``.
  package var cpuBaseline: Double?
  /// The prices by region, in table order.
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

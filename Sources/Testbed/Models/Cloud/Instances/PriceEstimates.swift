import RaftBase

/// Where a price comes from.
package enum PriceSource: String, Hashable, Sendable, CaseIterable {
  /// From the spec, or from a file that the spec names.
  case spec
  /// The catalog lists it for this type and region.
  case catalog
  /// It is derived from the price of another region or market.
  case estimate
}

/// Estimated prices for the built-in regions that ``InstanceCatalog`` does not cover.
package enum PriceEstimates {
  /// A region whose prices substitute for another's.
  package struct Proxy: Hashable, Sendable, CustomStringConvertible {
    /// The region that has prices.
    package let region: String
    /// The multiplier for its prices, in percent.
    package let percent: Int64

    package var description: String { (percent == 100 ? "" : "\(percent) % of ") + "AWS's prices in \(region)" }
  }

  /// A nearby AWS region. For São Paulo, which has none, us-east-1 times 1.6: the ratio of the on-demand prices of both
  /// m4.large and t2.micro in 2017-11 (vantage-sh/ec2instances.info).
  package static func proxy(for region: String) -> Proxy? {
    if region == "sa-east-1" || region == "southamerica-east1" { return Proxy(region: "us-east-1", percent: 160) }
    return neighbours.first { $0.others.contains(region) }.map { Proxy(region: $0.region, percent: 100) }
  }

  /// The spot price of a machine that the catalog does not have: its on-demand price times the catalog's mean ratio.
  package static func spot(onDemand: HourlyRate) -> HourlyRate { onDemand.scaled(percent: spotPercent) }

  /// The mean ratio of spot to on-demand price in the catalog, in percent.
  package static let spotPercent: Int64 = {
    let ratios = InstanceCatalog.all.flatMap(\.prices).map {
      Double($0.spotMean.nanoUSDPerHour) / Double($0.onDemand.nanoUSDPerHour)
    }
    return Int64((100 * ratios.reduce(0, +) / Double(ratios.count)).rounded())
  }()

  private static let neighbours: [(region: String, others: [String])] = [
    ("us-east-1", ["us-east1", "us-east4"]),
    ("us-east-2", ["us-central1"]),
    ("us-west-1", ["us-west2"]),
    ("us-west-2", ["us-west1"]),
    ("ca-central-1", ["northamerica-northeast1"]),
    ("eu-west-1", ["eu-west-2", "europe-west2"]),
    (
      "eu-central-1",
      [
        "eu-west-3", "eu-north-1", "eu-south-1", "af-south-1", "europe-west1", "europe-west3", "europe-west4",
        "europe-west6", "europe-north1",
      ]
    ),
    ("ap-northeast-1", ["ap-northeast-2", "ap-northeast-3", "asia-east1", "asia-northeast1", "asia-northeast2"]),
    ("ap-southeast-1", ["ap-east-1", "asia-east2", "asia-southeast1"]),
    ("ap-southeast-2", ["australia-southeast1"]),
    ("ap-south-1", ["me-south-1", "asia-south1"]),
  ]
}

extension InstanceType {
  /// The estimated prices in a built-in region that the catalog does not list; nil for all other regions.
  package func estimatedPrice(in region: String) -> RegionPrice? {
    guard let proxy = PriceEstimates.proxy(for: region), let price = price(in: proxy.region) else { return nil }
    return RegionPrice(
      region: region, onDemand: price.onDemand.scaled(percent: proxy.percent),
      spotLowest: price.spotLowest.scaled(percent: proxy.percent),
      spotMean: price.spotMean.scaled(percent: proxy.percent),
      spotHighest: price.spotHighest.scaled(percent: proxy.percent), interruptions: price.interruptions)
  }
}

extension HourlyRate {
  fileprivate func scaled(percent: Int64) -> HourlyRate { HourlyRate(nanoUSDPerHour: nanoUSDPerHour * percent / 100) }
}

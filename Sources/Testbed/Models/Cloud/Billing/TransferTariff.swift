import RaftBase
import RaftNetworkModel

/// The prices of data transfer out of each region, billed to the sender; ingress is free.
package struct TransferTariff: Hashable, Sendable {
  /// The egress prices of one region.
  package struct Region: Hashable, Sendable {
    package var name: String
    /// To any other region without a price of its own.
    package var elsewhere: TransferRate
    /// To regions with a price of their own.
    package var exceptions: [String: TransferRate]
    /// From one of its zones to another, sender's and receiver's charge together.
    package var betweenZones: TransferRate

    package init(
      name: String, elsewhere: TransferRate, exceptions: [String: TransferRate] = [:],
      betweenZones: TransferRate = .free
    ) {
      self.name = name
      self.elsewhere = elsewhere
      self.exceptions = exceptions
      self.betweenZones = betweenZones
    }
  }

  /// The size of the gigabyte that the prices refer to.
  package var bytesPerGigabyte: Int64
  package var regions: [Region]

  package init(bytesPerGigabyte: Int64, regions: [Region]) {
    self.bytesPerGigabyte = bytesPerGigabyte
    self.regions = regions
  }

  /// A tariff that charges nothing.
  package static func free(regions: [String]) -> TransferTariff {
    TransferTariff(bytesPerGigabyte: 1 << 30, regions: regions.map { Region(name: $0, elsewhere: .free) })
  }

  /// The price per gigabyte; within a region, the cross-zone price.
  ///
  /// Throws ``TariffError`` when a region is not in the tariff.
  package func rate(from source: String, to destination: String) throws(TariffError) -> TransferRate {
    guard let region = regions.first(where: { $0.name == source }) else { throw unknown(source) }
    if destination == source { return region.betweenZones }
    guard regions.contains(where: { $0.name == destination }) else { throw unknown(destination) }
    return region.exceptions[destination] ?? region.elsewhere
  }

  private func unknown(_ region: String) -> TariffError {
    TariffError(region: region, nearest: NearestName.of(region, among: regions.map(\.name)))
  }
}

/// A region for which a tariff has no price.
package struct TariffError: Error, Hashable, Sendable, CustomStringConvertible {
  package let region: String
  /// The closest name in the tariff, as a suggestion.
  package let nearest: String?

  /// The error in one line.
  package var description: String {
    "the tariff of data transfer has no region '\(excerpt(region))'\(suggestion(nearest))"
  }
}

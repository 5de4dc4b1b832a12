import RaftBase
import RaftNetworkModel

/// Collects the bytes that a run sends and prices them.
package struct TransferLedger: Sendable {
  /// The region of each site, indexed by site ID.
  package let regions: [String]
  private let bytesPerGigabyte: Int64
  /// By source and destination.
  private let rates: [TransferRate]
  private var bytes: [UInt64]
  /// By site.
  private var crossZoneBytes: [UInt64]

  /// Opens an empty ledger for the sites of a run.
  ///
  /// Throws ``TariffError`` when the tariff has no price for a region.
  package init(regions: [String], tariff: TransferTariff) throws(TariffError) {
    self.regions = regions
    var rates: [TransferRate] = []
    for source in regions {
      for destination in regions { rates.append(try tariff.rate(from: source, to: destination)) }
    }
    self.rates = rates
    bytesPerGigabyte = tariff.bytesPerGigabyte
    bytes = [UInt64](repeating: 0, count: rates.count)
    crossZoneBytes = [UInt64](repeating: 0, count: regions.count)
  }

  /// Records bytes sent from one site to another, or within one.
  package mutating func add(bytes count: UInt64, from source: SiteID, to destination: SiteID) {
    bytes[source.slot * regions.count + destination.slot] += count
  }

  /// Records how many of the bytes sent within a site crossed zones.
  package mutating func add(crossZoneBytes count: UInt64, at site: SiteID) { crossZoneBytes[site.slot] += count }

  /// The charges so far, by source and destination.
  package var charges: [TransferCharge] {
    bytes.indices.filter { bytes[$0] > 0 }.map { index in
      let (source, destination) = index.quotientAndRemainder(dividingBy: regions.count)
      let crossZone = source == destination ? min(crossZoneBytes[source], bytes[index]) : nil
      return TransferCharge(
        source: SiteID(UInt16(source)), destination: SiteID(UInt16(destination)), bytes: bytes[index],
        crossZoneBytes: crossZone,
        cost: rates[index].price(ofBytes: crossZone ?? bytes[index], bytesPerGigabyte: bytesPerGigabyte))
    }
  }

  /// The sum of the charges.
  package var total: Money { charges.reduce(.zero) { $0 + $1.cost } }
}

import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel

extension TransferLedger {
  /// The ledger of a run in which `bytes` went from one site to another, and `crossZoneBytes` between a site's zones.
  init(_ spec: ExperimentSpec, bytes: (SiteID, SiteID) -> UInt64, crossZoneBytes: (SiteID) -> UInt64) throws {
    try self.init(regions: spec.sites, tariff: spec.transferTariff)
    add(bytes: bytes, crossZoneBytes: crossZoneBytes)
  }

  mutating func add(bytes: (SiteID, SiteID) -> UInt64, crossZoneBytes: (SiteID) -> UInt64) {
    let sites = regions.indices.map { SiteID(UInt16($0)) }
    for from in sites {
      add(crossZoneBytes: crossZoneBytes(from), at: from)
      for to in sites { add(bytes: bytes(from, to), from: from, to: to) }
    }
  }
}

extension ExperimentSpec {
  /// Prices traffic as `cost.csv` does. `bytes` is indexed by source site * sites + destination site; `crossZoneBytes` is
  /// indexed by site, and is a part of the bytes within that site. Negative counts are taken as zero.
  func transferCost(bytes: [Int], crossZoneBytes: [Int]) throws -> Money {
    precondition(bytes.count == sites.count * sites.count && crossZoneBytes.count == sites.count, "wrong site count")
    return try TransferLedger(
      self, bytes: { UInt64(clamping: bytes[$0.slot * sites.count + $1.slot]) },
      crossZoneBytes: { UInt64(clamping: crossZoneBytes[$0.slot]) }
    ).total
  }
}

import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies

/// The pools that a spec's instances come from.
enum PoolCatalog {
  static func settings(_ spec: ExperimentSpec) throws -> [MarketSettings] {
    try spec.pools.map { pool in
      MarketSettings(
        id: pool.id, siteName: pool.site, onDemand: spec.onDemandPrice(of: pool.id.type, at: pool.site),
        spot: try spec.spotPrices(of: pool), revocation: spec.revocation(at: pool.site, by: pool.revocation),
        notice: spec.noticeRule(at: pool.site), startUp: spec.spot.startUp, capacity: pool.capacity)
    }
  }

  /// The pools with spot offers. The members' type has none unless the spec asks for it, so that a fleet does not drift there.
  static func spotPools(_ spec: ExperimentSpec) -> Set<MarketID> {
    let includesMemberType = !spec.system.hasFleet || spec.group.usesSpot
    return Set(spec.pools.filter { $0.isListed || includesMemberType }.map(\.id))
  }
}

extension MarketID {
  init(_ placement: Placement) { self.init(site: placement.site, zone: placement.zone, type: placement.instance) }
}

extension Placement {
  init(_ pool: MarketID, _ purchase: Purchase) {
    self.init(site: pool.site, zone: pool.zone, instance: pool.type, market: purchase)
  }
}

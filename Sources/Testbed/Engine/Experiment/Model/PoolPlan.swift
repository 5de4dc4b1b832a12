import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel

/// The availability zones of a site.
package enum ZonePlan: Hashable, Sendable {
  /// This many, named like the provider's: `us-east-1a`, `us-east1-a`. A single zone has no name.
  case count(Int)
  /// Explicit zone names.
  case named([String])
}

/// An item of `spot.pools`: a pool selector and its overrides. A nil selector matches everything; a nil override keeps
/// the value.
package struct PoolOverride: Hashable, Sendable {
  package var site: String?
  package var zone: String?
  /// Also makes the type available in the selected zones.
  package var instance: InstanceTypeName?
  package var price: PricePlan?
  package var revocation: RevocationPlan?
  package var capacity: Int?

  func selects(site: String, zone: String?) -> Bool { (self.site ?? site) == site && (self.zone ?? zone) == zone }

  func selects(_ pool: PoolPlan) -> Bool {
    selects(site: pool.site, zone: pool.id.zone) && instance ?? pool.id.type == pool.id.type
  }
}

/// One instance type in one zone of one site, with all its settings from the spec.
package struct PoolPlan: Hashable, Sendable {
  package var id: MarketID
  /// The name of its site.
  package var site: String
  /// Whether `fleet.instance` or `spot.pools` lists it. The other pools exist for the members' type.
  package var isListed: Bool
  package var price: PricePlan
  package var revocation: RevocationPlan
  /// The maximum number of concurrent spot instances; nil for no limit.
  package var capacity: Int?
}

extension ExperimentSpec {
  /// The zones of a site; `[nil]` for a site that has one zone without a name.
  package func zones(at site: String) -> [String?] {
    switch zones[site] ?? .count(1) {
    case .named(let names): return names
    case .count(1): return [nil]
    case .count(let count): return Self.zoneNames(at: site, count: count)
    }
  }

  /// The zones that a fault's target may refer to. A site's only zone matches the name that the first of several would
  /// have.
  package func zones(named name: String) -> [(site: String, zone: String?)] {
    sites.flatMap { site in
      zones(at: site).filter { $0 ?? Self.zoneNames(at: site, count: 1)[0] == name }.map { (site, $0) }
    }
  }

  /// The site of this name, or else the only zone that has it. The zone is nil where that means the whole site.
  package func place(named name: String) -> (site: String, zone: String?)? {
    if sites.contains(name) { return (name, nil) }
    let matches = zones(named: name)
    return matches.count == 1 ? matches[0] : nil
  }

  private static func zoneNames(at site: String, count: Int) -> [String] {
    let separator = Provider(region: site) != .gcp && site.last?.isNumber == true ? "" : "-"
    return "abcdefghijklmnopqrstuvwxyz".prefix(count).map { "\(site)\(separator)\($0)" }
  }

  /// All pools, by site and zone. Each zone has the fleet's type, the types of `spot.pools`, and the members' types.
  package var pools: [PoolPlan] {
    sites.enumerated().flatMap { place, site in
      zones(at: site).flatMap { zone in
        let overrides = spot.pools.filter { $0.selects(site: site, zone: zone) }
        let listed = (system.hasFleet ? [fleet.instance] : []) + overrides.compactMap(\.instance)
        var seen: Set<InstanceTypeName> = []
        return (listed + memberTypes(at: site)).filter { seen.insert($0).inserted }.map { type in
          var pool = PoolPlan(
            id: MarketID(site: SiteID(UInt16(place)), zone: zone, type: type), site: site,
            isListed: listed.contains(type), price: spot.price, revocation: spot.revocation, capacity: spot.capacity)
          for item in overrides where item.selects(pool) {
            pool.price = item.price ?? pool.price
            pool.revocation.base = item.revocation?.base ?? pool.revocation.base
            pool.revocation.shocks = item.revocation?.shocks ?? pool.revocation.shocks
            pool.capacity = item.capacity ?? pool.capacity
          }
          return pool
        }
      }
    }
  }

  /// A site's revocation model, from `plan` or else `spot.revocation`. A site that a trace omits has no revocations.
  package func revocation(at site: String, by plan: RevocationPlan? = nil) -> RevocationModel {
    let plan = plan ?? spot.revocation
    let revocation: Revocation =
      switch plan.base {
      case .model(let model): model
      case .availability(let series, let offset):
        series[site].map { .trace(.availability(begin($0, at: offset))) } ?? .none
      case .counts(let series, let rule, let offset):
        series[site].map { .trace(.counts(begin($0, at: offset), rule)) } ?? .none
      }
    return RevocationModel(revocation, shocks: plan.shocks)
  }
}

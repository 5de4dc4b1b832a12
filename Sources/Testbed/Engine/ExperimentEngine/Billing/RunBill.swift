import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// The cost of a run in any world: instance time, the members' disks, surplus CPU credits, and data transfer.
package struct RunBill {
  /// A time for which an instance ran, with its node's name and role.
  package struct Item {
    package var charge: InstanceCharge
    package var name: String
    package var role: NodeRole
    /// When the instance was deleted, which is later if it was stopped.
    package var diskEnd: Instant?
  }

  package let plan: RunPlan
  /// In the order of the requests.
  package let items: [Item]
  package let cpuHistory: CPUHistory

  /// Instances, disks, credits, then transfers: `bytes` went from one site to another, `crossZoneBytes` between a site's zones.
  package func rows(bytes: (SiteID, SiteID) -> UInt64, crossZoneBytes: (SiteID) -> UInt64) throws -> [CostRow] {
    var rows = items.map { row($0) } + diskRows + creditRows
    for charge in try TransferLedger(plan.spec, bytes: bytes, crossZoneBytes: crossZoneBytes).charges {
      rows.append(
        CostRow(
          from: plan.spec.sites[charge.source.slot], to: plan.spec.sites[charge.destination.slot],
          bytes: Int(clamping: charge.bytes), crossZoneBytes: charge.crossZoneBytes.map { Int(clamping: $0) },
          cost: charge.cost.nanoUSD))
    }
    return rows
  }

  /// Each instance's first item, and how long it ran in all.
  private var instances: [(first: Item, running: TimeSpan)] {
    items.reduce(into: []) { instances, item in
      let life = item.charge.life
      if instances.last?.first.charge.life.instance != life.instance { instances.append((item, .zero)) }
      instances[instances.count - 1].running =
        instances[instances.count - 1].running + (life.ended.inMicroseconds - life.launched.inMicroseconds)
    }
  }

  private var diskRows: [CostRow] {
    instances.compactMap { item, _ in
      let life = item.charge.life
      return disk(of: item.name, item.role, at: life.market.site, for: (item.diskEnd ?? life.ended) - life.launched)
    }
  }

  private var creditRows: [CostRow] {
    instances.compactMap { item, running in credits(of: item.name, in: item.charge.life.market, running: running) }
  }

  /// Nil if the node has no billed disk. Secretaries and observers persist nothing.
  func disk(of name: String, _ role: NodeRole, at site: SiteID, for lifetime: TimeSpan) -> CostRow? {
    guard role != .secretary, role != .observer else { return nil }
    let shared = plan.layout?.replicaCounts[name].flatMap(plan.spec.diskGibibytes(replicas:))
    guard let size = shared ?? (role == .witness ? plan.spec.witnessDiskGibibytes : plan.spec.diskGibibytes) else {
      return nil
    }
    let site = plan.spec.sites[site.slot]
    let (billed, cost) = plan.spec.provider(at: site).profile.disk.charge(gibibytes: size, for: lifetime)
    return CostRow(diskOf: name, site: site, gibibytes: size, billed: billed, cost: cost.nanoUSD)
  }

  /// Nil unless the node has used more CPU time than its type earns.
  func credits(of name: String, in pool: MarketID, running: TimeSpan) -> CostRow? {
    guard var credits = plan.spec.cpuBaseline(of: pool.type).map(CPUCredits.init) else { return nil }
    let periods = cpuHistory[name]
    for period in periods { credits.spend(period.cpuTime, in: period.length) }
    // It also earned while it booted or was down, but not in the part of a window before its launch.
    credits.spend(.zero, in: periods.reduce(running) { $0 - $1.length })
    guard credits.surplus > .zero else { return nil }
    return CostRow(
      creditsOf: name, site: plan.spec.sites[pool.site.slot], cpuTime: credits.surplus, cost: credits.cost.nanoUSD)
  }

  private func row(_ item: Item) -> CostRow {
    let charge = item.charge
    return CostRow(
      instance: item.name, role: item.role, site: plan.spec.sites[charge.life.market.site.slot],
      type: "\(charge.life.market.type)", market: charge.life.purchase.rawValue, start: charge.life.launched,
      end: charge.life.ended, endedBy: charge.life.endedBy.rawValue, billed: charge.billed,
      cost: charge.cost.nanoUSD, zone: charge.life.market.zone)
  }

  /// The price history of every pool and purchase option on the bill, up to the start of its last billed second.
  package func prices(_ settings: [MarketSettings]) -> [PriceRow] {
    struct Kind: Hashable {
      var market: MarketID
      var purchase: Purchase
    }
    var ends: [Kind: Instant] = [:]
    var kinds: [Kind] = []
    for item in items {
      let life = item.charge.life
      let kind = Kind(market: life.market, purchase: life.purchase)
      if ends[kind] == nil { kinds.append(kind) }
      ends[kind] = max(ends[kind] ?? .zero, life.ended, life.launched + item.charge.billed)
    }
    var rows: [PriceRow] = []
    let pools = plan.spec.pools
    for kind in kinds {
      let source = pools.first { $0.id == kind.market }.flatMap { plan.spec.priceSource(of: $0, kind.purchase) }
      let series =
        settings.first { $0.id == kind.market }?.prices(kind.purchase)
        ?? .constant(plan.spec.onDemandPrice(of: kind.market.type, at: plan.spec.sites[kind.market.site.slot]))
      for (at, price) in series.values(through: ends[kind]!) {
        rows.append(
          PriceRow(
            at: at, site: plan.spec.sites[kind.market.site.slot], instance: "\(kind.market.type)",
            market: kind.purchase.rawValue, price: price.nanoUSDPerHour, zone: kind.market.zone,
            source: source?.rawValue))
      }
    }
    // Rows with equal times keep the order of the bill.
    return rows.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }.map(\.element)
  }
}

import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftTraces

/// What the run cost, and what epochs and actions came to: known when it is over.
extension ExperimentRun {
  /// Writes the rows of all that was bought, asked for and done.
  func closeBooks() throws {
    advanceMarkets()
    fleet.markets.finish()
    var epochCosts = epochs.map { EpochCosts(length: $0.length, count: $0.rows.count) }
    if plan.spec.costs != nil {
      let bill = RunBill(plan: plan, items: charges)
      for item in bill.items { epochCosts?.add(item.charge.time) }
      traces.recorder.rows.cost += try bill.rows(bytes: world.bytes, crossZoneBytes: world.crossZoneBytes)
      traces.recorder.rows.prices += bill.prices(fleet.markets.settings)
    }
    traces.recorder.rows.actions += actions.rows
    guard let rows = epochs?.rows, let epochCosts else { return }
    for (row, (cost, actions)) in zip(rows, zip(epochCosts.costs, actions.summaries(of: rows.count))) {
      var row = row
      (row.cost, row.isBilled, row.actions) = (cost.nanoUSD, plan.spec.costs != nil, actions)
      traces.recorder.rows.epochs.append(row)
    }
  }

  /// The caveat for a bill that rests on estimated prices.
  var priceRemarks: [String] {
    guard plan.spec.costs != nil else { return [] }
    let lives = fleet.markets.lives
    let sites = plan.spec.pools.filter { pool in
      lives.contains { $0.market == pool.id && plan.spec.priceSource(of: pool, $0.purchase) == .estimate }
    }.map(\.site)
    guard !sites.isEmpty else { return [] }
    return ["instance prices in \(Set(sites).sorted().joined(separator: ", ")) are estimates: see prices.csv"]
  }

  private var charges: [RunBill.Item] {
    fleet.markets.lives.map { life in
      let fleetInstance = fleet.fleetInstances[life.instance.slot]
      // An instance that was lost while it booted never had a node.
      return RunBill.Item(
        charge: InstanceCharge(
          life, prices: fleet.prices(of: fleetInstance), rule: plan.spec.billingRule(at: life.market.site)),
        name: fleetInstance.name ?? "\(plan.spec.sites[fleetInstance.site.slot]).\(life.instance)",
        role: fleetInstance.isMember && !fleetInstance.hasJoined ? .learner : fleetInstance.role)
    }
  }
}

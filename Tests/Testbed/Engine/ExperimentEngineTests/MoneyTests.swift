import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The bill, its split into epochs, and budgets.
@Suite struct MoneyTests {
  private func run(_ text: String, _ scratch: borrowing Scratch, seed: UInt64 = 1) throws -> RunOutcome {
    let outcome = try ExperimentRun(try SpecLoader.parse(text, seed: seed).spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    return outcome
  }

  /// Returns the bill's total instance cost, and checks that the epochs sum to it.
  @discardableResult
  private func total(_ outcome: RunOutcome) throws -> Int64 {
    let bill = try rows(CostRow.self, outcome).filter { $0.kind == .instance }.reduce(0) { $0 + $1.cost }
    #expect(try rows(EpochRow.self, outcome).reduce(0) { $0 + $1.cost } == bill)
    return bill
  }

  /// The price of an instance at a moment, by `prices.csv` alone.
  private func price(of row: CostRow, at moment: Instant, _ prices: [PriceRow]) -> Int64? {
    prices.last { price in
      price.at <= moment && price.site == row.site && price.instance == row.detail && price.market == row.market
    }?.price
  }

  @Test("The minimum charge counts in the epochs in which its seconds begin, the remainder in the last one")
  func minimum() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      name: minimum
      start: cold
      duration: 20s
      sites: [us-east-1]
      system: geo-raft
      costs: {on_demand: 3.6, transfer: false}
      group: {voters: {us-east-1: 1}}
      fleet: {observers: {us-east-1: 4}}
      spot: {start_up: 9s, price: {model: constant, usd_per_hour: 0.36}}
      policy: {name: static, epoch: 10s}
      workload: [{mix: ycsb-b, rate: 10/s}]
      """, scratch)
    // The voter costs a thousandth of a dollar per second, each observer a tenth of that from 9 s on; all pay for 60 s.
    #expect(try rows(EpochRow.self, outcome).map(\.cost) == [10_400_000, 73_600_000])
    #expect(try total(outcome) == 84_000_000)
  }

  @Test("Instance costs can be recomputed from the billed lifetimes and the prices", arguments: [false, true])
  func prices(isHourly: Bool) throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      name: prices
      duration: 12h
      sites: [us-east-1, us-west-2]
      system: geo-raft
      group: {voters: {us-east-1: 1}}
      fleet: {observers: {us-east-1: 2, us-west-2: 2}}
      spot:
        price:
          model: recorded
          steps: {us-east-1: [[0s, 0.03], [4013s, 0.05], [9007.5s, 0.0215]], us-west-2: [[0s, 0.04], [1.5h, 0.01]]}
        revocation: {model: exponential, mean: 3h}
        start_up: 45s
        boot: 10s
      costs: {billing: \(isHourly ? "per-hour" : "per-second")}
      policy: {name: static, epoch: 10min}
      sampling: {epoch: 10min, window: 100ms}
      workload: [{mix: ycsb-a, rate: 1/s}]
      record: {history: false, windows: 60s}
      """, scratch)
    try total(outcome)
    let prices = try rows(PriceRow.self, outcome)
    #expect(prices.map(\.at) == prices.map(\.at).sorted())
    #expect(prices.count == 2 + 3 + 2 - 1, "one voter, and what spot prices did")
    // AWS fixes the price for each instance-hour, also where seconds are billed.
    let unit: Int64 = 3_600
    for line in try rows(CostRow.self, outcome) where line.kind == .instance {
      let start = try #require(line.start)
      var sum: Int64 = 0
      for second in 0..<((line.billed ?? .zero).nanoseconds / 1_000_000_000) {
        sum += try #require(price(of: line, at: start + .seconds(second / unit * unit), prices))
      }
      #expect(line.cost == (sum * 2 + 3_600) / 7_200, "\(line.item)")
    }
  }

  /// Prices that rise within epochs, and a policy that spends the whole budget.
  private func tight(_ budget: String, revocation: String = "{model: none}") -> String {
    """
    name: tight
    start: cold
    duration: 24h
    sites: [us-east-1, us-west-2]
    system: bw-raft
    group: {voters: {us-east-1: 1, us-west-2: 1}}
    fleet: {observers: {us-east-1: 3, us-west-2: 3}}
    spot:
      price: {model: recorded, steps: [[0h, 0.01], [100min, 0.02], [5h, 0.01], [515min, 0.05], [9h, 0.012], [719min, 3]]}
      revocation: \(revocation)
      start_up: 60s
    costs: {on_demand: 0.1, transfer: false, disk: none}
    policy: {name: static, epoch: 1h}
    sampling: {epoch: 1h, window: 250ms}
    budget: \(budget)
    workload: [{mix: ycsb-b, rate: 50/s}]
    record: {history: false, windows: 1h}
    """
  }

  @Test("No epoch exceeds its budget, however prices change within it")
  func perEpoch() throws {
    let scratch = try Scratch()
    let outcome = try run(tight("{per_epoch: 0.265}"), scratch)
    try total(outcome)
    let epochs = try rows(EpochRow.self, outcome)
    #expect(epochs.allSatisfy { $0.cost <= 265_000_000 }, "\(epochs.map(\.cost))")
    // Six observers fit at one cent and three at two cents. The unaffordable ones are dismissed, and the trace says
    // why.
    #expect(epochs[0].counts.observers == 6 && epochs[2].counts.observers == 3)
    let sent = try rows(MembershipRow.self, outcome).filter { $0.decidedBy == "budget" }
    #expect(!sent.isEmpty && sent.allSatisfy { $0.change == .dismiss && $0.reason?.hasPrefix("over-budget: ") == true })
    // The price doubles in epoch 1, but instance-hours begin 60 s into each epoch, so epoch 2 pays for it first.
    // Observers are dismissed as late as possible, so that epoch uses nearly its whole budget.
    #expect(epochs[1].cost == 260_000_000 && epochs[2].cost > 264_000_000)
    let skipped = try rows(ActionRow.self, outcome).filter { $0.outcome == .skipped }
    #expect(skipped.contains { $0.refusal?.hasPrefix("over-budget") == true })
  }

  @Test("A budget holds under constant revocation and replacement", arguments: [UInt64(1), 2, 3, 4])
  func underRevocation(seed: UInt64) throws {
    let scratch = try Scratch()
    let outcome = try run(
      tight("{per_epoch: 0.265, total: 5.5}", revocation: "{model: exponential, mean: 2h}"), scratch, seed: seed)
    #expect(try total(outcome) <= 5_500_000_000)
    #expect(try rows(EpochRow.self, outcome).allSatisfy { $0.cost <= 265_000_000 })
  }

  @Test("The run costs no more than its budget, members first")
  func total() throws {
    let scratch = try Scratch()
    let outcome = try run(tight("{total: 5}"), scratch)
    let bill = try total(outcome)
    #expect(bill <= 5_000_000_000 && bill > 4_990_000_000)
    // Two members for 24 hours are 4.80.
    #expect(try rows(CostRow.self, outcome).filter { $0.role == .voter }.map(\.cost) == [2_400_000_000, 2_400_000_000])
  }

  @Test("The part of the spec's fleet that exceeds the budget is not hired, and this is recorded")
  func firstFleet() throws {
    let scratch = try Scratch()
    let outcome = try run(tight("{per_epoch: 0.225}"), scratch)
    let refused = try rows(ActionRow.self, outcome).filter { $0.policy == "spec" }
    #expect(refused.count == 4 && refused.allSatisfy { $0.outcome == .skipped && $0.at == .zero })
    #expect(refused.first?.refusal?.hasPrefix("over-budget: the epoch would cost 0.22") == true)
    let epochs = try rows(EpochRow.self, outcome)
    #expect(epochs[0].counts.observers == 2 && epochs[0].actions.skipped >= 4)
  }

  @Test("A request that the market rejects does not count as a hire, and is recorded with the reason")
  func refusals() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      name: cross
      duration: 1000s
      sites: [us-east-1]
      system: geo-raft
      group: {voters: {us-east-1: 1}}
      fleet: {observers: {us-east-1: 3}}
      spot:
        price: {model: recorded, steps: [[0s, 0.02], [300s, 0.05], [700s, 0.02]]}
        revocation: {model: price-crossing, bid: 0.03}
        notice: 60s
        start_up: 5s
      policy: {name: static, epoch: 50s}
      workload: [{mix: ycsb-b, rate: 1/s}]
      record: {history: false}
      """, scratch)
    let actions = try rows(ActionRow.self, outcome)
    let launched = try rows(CostRow.self, outcome).count { $0.role == .observer }
    #expect(launched == 9 && actions.count { $0.outcome == .done } == 6)
    let refused = actions.filter { $0.outcome == .refused }
    // Three at the end of each epoch from 300 s to 650 s. Those requested at 250 s launch, and end at 300 s.
    #expect(refused.count == 24 && refused.allSatisfy { $0.refusal == "price-above-bid" && $0.action == "hire" })
    for (epoch, row) in try rows(EpochRow.self, outcome).enumerated() {
      let asked = actions.filter { $0.epoch == epoch }
      #expect(row.actions.done == asked.count { $0.outcome == .done })
      #expect(row.actions.skipped == asked.count { $0.outcome == .refused })
      #expect((row.actions.note == "hire: price-above-bid") == (row.actions.skipped > 0))
    }
  }
}

import Raft
import RaftBase
import Testing

@testable import RaftPolicies

/// The Kubernetes HPA and SkyServe, with the numbers of their tests and defaults.
struct AutoscalerSourceTests {
  private func growth(_ actions: [ProposedAction]) -> Int {
    actions.count { $0.action.kind == .hire } - actions.count { $0.action.kind == .dismiss }
  }

  private func spotPools(_ actions: [ProposedAction]) -> [Placement] {
    actions.steps.compactMap { if case .hire(.observer, _, let pool) = $0, pool.market == .spot { pool } else { nil } }
  }

  @Test("The HPA's replica counts, from replica_calculator_test.go")
  func replicaCounts() throws {
    let cases: [(ready: [Double], unready: Int, target: Double, replicas: Int)] = [
      ([300, 500, 700], 0, 0.3, 5), ([500, 700], 1, 0.3, 4), ([400], 2, 0.3, 3),
      ([100, 300, 500, 250, 250], 0, 0.5, 3),
      ([100, 300, 500], 2, 0.5, 2), ([1_010, 1_030, 1_020], 0, 1, 3),
    ]
    for (ready, unready, target, replicas) in cases {
      var run = try TimedPolicy(
        .targetTracking, every: 15, #""algorithm":"original","stabilization_seconds":0,"target":\#(target)"#)
      for index in 1..<ready.count + unready {
        let observer = run.sample.add(.observer, at: 1)
        run.sample.change(observer) { $0.isCatchingUp = index >= ready.count }
      }
      run.offer(reads: ready.reduce(0, +))
      let change = growth(run.decide())
      #expect(ready.count + unready + change == replicas, "\(ready)")
    }
  }

  @Test("The HPA adds 4 pods or 100 % in 15 s", arguments: [(15.0, [5, 10, 20]), (10.0, [5, 5, 10])])
  func rateLimit(period: Double, expected: [Int]) throws {
    var run = try TimedPolicy(.onDemand, every: period, #""scale_up_pods":4,"scale_up_percent":100"#)
    run.offer(reads: 15_000)
    let replicas = expected.map { _ in 1 + growth(run.decide()) }
    #expect(replicas == expected)
  }

  @Test("The HPA keeps the initial fleet for one stabilization window")
  func initialWindow() throws {
    var run = try TimedPolicy(.targetTracking, every: 15, #""algorithm":"original""#)
    run.sample.add(.observer, at: 1)
    run.offer(reads: 100)
    #expect(run.decisionsUntilAction() == 21)
  }

  @Test("SkyServe scales after 15 or 60 consecutive decisions", arguments: [(2_000.0, 15), (100, 60)])
  func delays(reads: Double, decisions: Int) throws {
    var run = try TimedPolicy(
      .spotHedge, every: 20, #""algorithm":"original","extra":0,"upscale_seconds":300,"downscale_seconds":1200"#)
    run.sample.add(.observer, at: 1)
    for load in [reads, reads, 1_000] {
      run.offer(reads: load)
      #expect(run.decide().isEmpty)
    }
    run.offer(reads: reads)
    #expect(run.decisionsUntilAction() == decisions)
  }

  @Test("SkyServe sizes for the mean rate of 60 s")
  func rateWindow() throws {
    var run = try TimedPolicy(.spotHedge, every: 20, #""algorithm":"original","extra":0,"rate_window_seconds":60"#)
    let counts = [600.0, 600, 2_700, 2_700, 2_700].map { reads in
      run.offer(reads: reads)
      return spotPools(run.decide()).count
    }
    #expect(counts == [0, 0, 1, 2, 3])
  }

  @Test("SkyServe starts without delay, in unused pools and then in the cheapest")
  func placement() throws {
    var run = try TimedPolicy(.spotHedge, every: 20, #""algorithm":"original","upscale_seconds":300"#)
    let (cheap, other) = (Sample.placement(1), Sample.placement(1, .spot, InstanceTypeName("m5.large")))
    run.sample.offers.append(Offer(placement: other, price: .microUSD(20_000)))
    run.offer(reads: 2_700)
    let pools = spotPools(run.decide())
    #expect(pools == [cheap, other, cheap, cheap])
  }

  @Test("Spares and fallback nodes do not raise SkyServe's target while reads fail")
  func overload() throws {
    var run = try TimedPolicy(.spotHedge, every: 20, #""algorithm":"original""#)
    run.offer(reads: 2_000)
    for case .hire(_, _, let pool) in run.decide().steps {
      run.sample.add(.observer, at: 1, pool.market, state: .starting)
    }
    let actions = run.decide { $0.sites[1].reads.okPerSecond = 1_000 }
    #expect(actions.isEmpty)
  }
}

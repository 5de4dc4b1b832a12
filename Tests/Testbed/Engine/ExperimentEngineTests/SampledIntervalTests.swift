import Foundation
import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// States that one short window would misjudge.
@Suite struct SampledIntervalTests {
  private static let text = """
    name: intervals
    duration: 1h
    warmup: 10s
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 1}, heartbeat: 400ms}
    workload: [{mix: read-only, rate: {us-west-2: 20/s}, value: 4KiB, keys: {count: 10}}]
    slo: {read: 90ms}
    record: {latency: none, history: false, windows: 10min}
    """

  private func run(_ overrides: [String]) throws -> RunOutcome {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    return try ExperimentRun(SpecLoader.parse(Self.text, overrides: overrides).spec, directory: scratch.path + "/run")
      .run()
  }

  private func pair(_ overrides: String...) throws -> (full: RunOutcome, sampled: Summary.Sampling) {
    (try run(overrides), try #require(run(overrides + ["sampling=auto"]).summary.sampling))
  }

  /// A width is itself an estimate. With holds of 20 s it is 0.155 on average, with a standard deviation of 0.035 over seeds.
  @Test(arguments: [("10min", 0.06, 2_000), ("20s", 0.2, 5_400)])
  func routesChangeOnTheRunsClock(hold: String, widest: Double, longest: Int64) throws {
    let routes = "links.routes=[{hold: \(hold)}, {factor: 2, hold: \(hold)}]"
    let (full, sampled) = try pair(routes, "duration=3h")
    let (share, interval) = (try #require(full.summary.withinSLO).value, try #require(sampled.interval(of: .withinSLO)))
    #expect((0.05...0.95).contains(share) && interval.contains(share))
    #expect(sampled.simulated < .seconds(longest))
    let others = try (2...4).map { try run([routes, "duration=3h", "sampling=auto", "seed=\($0)"]).summary.sampling }
    let intervals = try [interval] + others.map { try #require($0?.interval(of: .withinSLO)) }
    #expect(intervals.reduce(0) { $0 + ($1.upperBound - $1.lowerBound) / 4 } < widest)
  }

  @Test func aSlowlyGrowingQueueIsNotSteady() throws {
    let (full, sampled) = try pair(
      "resources={preset: m5.large, egress: 680kbps}", "group.max_queueing=none", "slo.read=5s",
      "clients={max_queueing: none, timeout: 2min, deadline: 2min}")
    let share = try #require(full.summary.withinSLO).value
    #expect((0.01...0.5).contains(share) && sampled.interval(of: .withinSLO)?.contains(share) == true)
  }

  @Test func anUnobservedOutcomeHasAnUpperBound() throws {
    let summary = try run(["sampling=auto", "slo.read=1s"]).summary
    let sampled = try #require(summary.sampling)
    #expect(summary.unavailable == .zero && summary.withinSLO?.value == 1)
    let bound = try #require(sampled.interval(of: .unavailable))
    let weight = 3_600 / sampled.simulated.seconds
    let outages: Double = bound.upperBound / weight / 1_000
    #expect(bound.lowerBound == 0)
    #expect(abs(outages - 3) < 0.03)
    #expect((0.999..<1).contains(try #require(sampled.interval(of: .withinSLO)).lowerBound))
  }

  @Test func theCostHasTheErrorOfItsTransfer() throws {
    let (full, sampled) = try pair("costs={on_demand: 0.1}")
    #expect(sampled.interval(of: .cost)?.contains(Double(full.totals.cost) / 1e9) == true)
    // 0.0056 USD of transfer, from 7,200 Poisson arrivals.
    #expect((2e-5...2e-4).contains(try #require(sampled.standardError(of: .cost))))
  }

  @Test(arguments: [("2s", true), ("1min", false)])
  func aRefundIsUncertainIfTheReplacementRacesTheRevocation(notice: String, isClose: Bool) throws {
    let sampling = try run([
      "sampling=auto", "resources=m5.large", "costs={provider: aws}", "group={voters: {us-east-1: 3}, market: spot}",
      "spot={start_up: 1s, notice: \(notice)}", "policy={name: autopilot, epoch: 1min}",
      "faults=[{at: 50min, revoke: us-east-1.1, notice: \(notice)}]",
    ]).summary.sampling
    // Fifty minutes cost about 0.03 USD.
    #expect((try #require(sampling?.standardError(of: .cost)) > 0.01) == isClose)
  }

  @Test func aLoadThatDriftsWithinASegmentKeepsItsMean() throws {
    let summary = try run([
      "workload=[{mix: read-only, trace: [[0s, 100/s], [30min, 140/s]]}]", "sampling={window: 80s, load_change: 0.5}",
    ]).summary
    let rate = Double(try #require(summary.total).offered) / 3_590
    #expect(abs(rate - 120) < 5)
  }

  @Test func jumpsAndBurstsInALoadTraceCutTheRunButNoiseDoesNot() throws {
    var random = RandomSource(seed: 1)
    let points = (0..<3_600).map { second in
      let level = (1_000..<1_005).contains(second) ? 60 : second < 2_000 ? 20.0 : 40
      return "[\(second)s, \(Int(level * (0.85 + 0.3 * random.nextUnit())))/s]"
    }
    let load = "workload=[{mix: read-only, trace: [\(points.joined(separator: ", "))]}]"
    let spec = try SpecLoader.parse(Self.text, overrides: [load, "sampling=auto"]).spec
    let cuts = Set(LoadChanges(spec, try #require(spec.sampling)).times.map(\.seconds))
    #expect(cuts.isSuperset(of: [1_000, 1_005, 2_000]) && cuts.count < 60)
    let (full, sampled) = try pair(load)
    #expect(sampled.interval(of: .operations)?.contains(Double(full.summary.total?.offered ?? 0)) == true)
    #expect(sampled.simulated < .seconds(1_200))
  }

  @Test func seedsSeeDifferentMomentsOfALoadTrace() throws {
    // The load is high only around the middle of each eighth of the hour; its mean is 110/s.
    let points = stride(from: 0, to: 3_600, by: 450).map { (start: Int) in
      "[\(start)s, 100/s], [\(start + 180)s, 150/s], [\(start + 270)s, 100/s]"
    }
    let load = "workload=[{mix: read-only, trace: [\(points.joined(separator: ", "))]}]"
    var offered = 0
    for seed in 1...8 {
      offered += try run([load, "seed=\(seed)", "sampling={load_change: 0.9}"]).summary.total?.offered ?? 0
    }
    #expect((100...120).contains(offered / 8 / 3_590))
  }
}

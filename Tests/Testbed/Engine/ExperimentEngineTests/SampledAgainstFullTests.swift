import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Validates fast-forwarding: a sampled run agrees with the full run of the same spec.
@Suite struct SampledAgainstFullTests {
  struct Scenario: CustomTestStringConvertible {
    var testDescription: String
    var text: String
    /// The number of seeds whose results are averaged.
    var seeds: (full: Int, sampled: Int)

    init(_ name: String, seeds: Int = 1, sampledSeeds: Int? = nil, _ text: String) {
      (testDescription, self.seeds, self.text) = (name, (seeds, sampledSeeds ?? seeds), text)
    }
  }

  struct Metrics {
    /// Shares of the time and of the operations.
    var unavailable: Double
    var missed: Double
    var p99: Double
    var cost: Double
    var simulated: Double
  }

  private static let threeRegions = """
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
    """

  /// Reads that fill a node's NIC at about 110 per second.
  private static let narrow = """
    system: geo-raft
    resources: {preset: m5.large, egress: 4Mbps}
    clients: {read_from: nearest, timeout: 1s, deadline: 1s}
    slo: {read: 100ms}
    """

  private static let risingLoad = """
    duration: 30min
    sites: [us-east-1]
    group: {voters: {us-east-1: 1}}
    \(narrow)
    workload:
      - mix: read-only
        read: local
        value: 4KiB
        keys: {count: 50}
        trace: [[0s, 40/s], [6min, 70/s], [10min, 130/s], [14min, 190/s], [20min, 130/s], [24min, 40/s]]
    """

  static let scenarios = [
    Scenario(
      "rare faults",
      """
      duration: 3h
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      workload: [{mix: write-only, rate: 20/s, keys: {count: 100}}]
      faults: [{every: 23min, crash: leader, restart_after: 30s}]
      slo: {write: 400ms}
      """),
    // The p99 lies among the operations that waited for an outage to end. With a few hundred of those, it differs by
    // more than 10 % between two seeds of the full run; 1,500 pin it down.
    Scenario(
      "long outages",
      """
      duration: 37min
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      workload: [{mix: write-only, rate: 50/s, keys: {count: 100}}]
      faults:
        - {every: 12min, from: 2min, pause: us-east-1.0, for: 10min}
        - {every: 12min, from: 2min, pause: us-east-1.1, for: 10min}
      slo: {write: 400ms}
      """),
    // Under overload the clients hold the latency at about the SLO, so the misses of two full runs already differ by up to 10 %.
    Scenario(
      "slow start-up", seeds: 8,
      """
      \(risingLoad)
      fleet: {instance: m5.large}
      spot: {start_up: 40s, boot: 30s}
      policy: {name: reactive, epoch: 2min}
      """),
    // The p99 of a queue depends on a few dozen sampled operations per run.
    Scenario(
      "rising load", seeds: 8,
      """
      \(risingLoad)
      fleet: {instance: m5.large}
      spot: {start_up: 3s}
      policy: {name: reactive, epoch: 1min, high: 0.45, low: 0.15}
      """),
    Scenario(
      "short lives", seeds: 4,
      """
      duration: 1h
      sites: [us-east-1]
      group: {voters: {us-east-1: 1}}
      \(narrow)
      fleet: {instance: m5.large, observers: {us-east-1: 2}}
      spot: {revocation: {model: exponential, mean: 3min}, notice: none, start_up: 0s}
      policy: {name: static, epoch: 15min}
      workload: [{mix: read-only, read: local, rate: 150/s, value: 4KiB, keys: {count: 50}}]
      """),
    Scenario(
      "spot voters",
      """
      duration: 3h
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, market: spot}
      spot: {revocation: {model: exponential, mean: 90min}}
      policy: {name: static, epoch: 10min}
      workload: [{mix: ycsb-a, rate: 15/s, keys: {count: 1000}}]
      slo: {read: 500ms, write: 500ms}
      """),
    Scenario(
      "an isolated site",
      """
      duration: 2h
      \(threeRegions)
      workload: [{mix: ycsb-b, rate: 30/s, keys: {count: 100}}]
      faults: [{every: 40min, from: 10min, partition: [[eu-central-1], [us-east-1, us-west-2]], for: 12min}]
      slo: {read: 400ms, write: 400ms}
      """),
    Scenario(
      "a slow link and closed loops",
      """
      duration: 1h
      \(threeRegions)
      workload: [{mix: ycsb-a, clients: 4, think: 200ms, keys: {count: 100}}]
      faults: [{at: 20min, link: {from: [us-east-1], to: [us-west-2, eu-central-1], delay: 200ms}, for: 15min}]
      slo: {read: 300ms, write: 300ms}
      """),
    Scenario(
      "a large state to transfer",
      """
      duration: 2h
      \(threeRegions)
      system: geo-raft
      links: {bandwidth: 20Mbps}
      fleet: {observers: {us-west-2: 1, eu-central-1: 1}}
      spot: {revocation: {model: exponential, mean: 30min}, price: {model: generated, reversion: 20min}}
      policy: {name: static, epoch: 5min}
      clients: {read_from: nearest}
      workload: [{mix: ycsb-b, rate: 20/s, read: local, value: 1KiB, keys: {count: 30000}}]
      slo: {read: 50ms, write: 1s}
      """),
    Scenario(
      "a slow disk",
      """
      duration: 1h
      sites: [eu-west-1]
      group: {voters: {eu-west-1: 3}}
      workload: [{mix: ycsb-a, rate: 40/s, keys: {count: 500}}]
      faults: [{every: 20min, from: 5min, disk: leader, problem: slow, slower_by: 20ms, for: 7min}]
      slo: {read: 10ms, write: 10ms}
      """),
    Scenario(
      "two groups and a crashing follower",
      """
      duration: 1h
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, count: 2}
      system: multi-raft
      workload: [{mix: ycsb-b, rate: 30/s, keys: {count: 500}}, {from: 25min, rate: 60/s}]
      faults: [{every: 17min, crash: follower, restart_after: 6min}]
      slo: {read: 120ms, write: 200ms}
      """),
    // The misses of a sampled run rest on a few losses, and have a standard error of 30 %. That of the mean is 2 %.
    Scenario(
      "learners and lossy links", sampledSeeds: 200,
      """
      duration: 1h
      sites: [us-east-1, eu-central-1]
      group: {voters: {us-east-1: 3}, learners: {eu-central-1: 1}}
      clients: {read_from: nearest}
      workload: [{mix: ycsb-b, rate: 50/s, keys: {count: 500}}]
      faults: [{at: 15min, link: {from: [us-east-1], to: [eu-central-1], loss: 2%}, for: 25min}]
      slo: {read: 150ms, write: 150ms}
      """),
  ]

  static func metrics(_ text: String, sampled: Bool, overrides: [String] = []) throws -> Metrics {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: comparison
      warmup: 1min
      costs: {on_demand: 0.096}
      record: {latency: none, history: false, windows: 10min}
      \(sampled ? "sampling: {epoch: 30min, window: 10s}" : "")
      \(text)
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let summary = outcome.summary
    return Metrics(
      unavailable: summary.unavailable.seconds / summary.measured.seconds,
      missed: 1 - (try #require(summary.withinSLO)).value, p99: try #require(summary.total?.latencies).p99.seconds,
      cost: Double(outcome.totals.cost) / 1e9,
      simulated: summary.sampling.map { $0.simulated.seconds / spec.duration.seconds } ?? 1)
  }

  static func meanMetrics(_ scenario: Scenario, sampled: Bool) throws -> Metrics {
    let seeds = sampled ? scenario.seeds.sampled : scenario.seeds.full
    let runs = try (1...seeds).map { try metrics(scenario.text, sampled: sampled, overrides: ["seed=\($0)"]) }
    func mean(_ metric: (Metrics) -> Double) -> Double { runs.map(metric).reduce(0, +) / Double(runs.count) }
    return Metrics(
      unavailable: mean(\.unavailable), missed: mean(\.missed), p99: mean(\.p99), cost: mean(\.cost),
      simulated: mean(\.simulated))
  }

  @Test(
    "Unavailability, SLO misses, p99 and cost are within 10 % or 0.05 percentage points",
    arguments: TestEffort.sample(scenarios, every: 4))
  func agrees(_ scenario: Scenario) throws {
    let (full, sampled) = (
      try Self.meanMetrics(scenario, sampled: false), try Self.meanMetrics(scenario, sampled: true)
    )
    print("\(scenario.testDescription): full \(full), sampled \(sampled)")
    #expect(abs(sampled.unavailable - full.unavailable) <= max(0.1 * full.unavailable, 0.0005))
    #expect(abs(sampled.missed - full.missed) <= max(0.1 * full.missed, 0.0005))
    #expect(abs(sampled.p99 - full.p99) <= 0.1 * full.p99)
    #expect(abs(sampled.cost - full.cost) <= 0.1 * full.cost)
    #expect(sampled.simulated < 0.9, "a run that skips nothing agrees trivially")
  }

  @Test("Policies rank the same by SLO misses and by cost")
  func ranking() throws {
    let policies = [
      ["policy={name: static, epoch: 1min}"],
      ["policy={name: reactive, epoch: 1min, high: 0.8, low: 0.15}"],
      ["policy={name: static, epoch: 1min}", "fleet.observers={us-east-1: 3}"],
    ]
    let rankings = try [false, true].map { sampled in
      let results = try policies.map {
        try Self.metrics("\(Self.risingLoad)\nfleet: {instance: m5.large}", sampled: sampled, overrides: $0)
      }
      return [\Metrics.missed, \.cost].map { metric in
        results.indices.sorted { results[$0][keyPath: metric] < results[$1][keyPath: metric] }
      }
    }
    #expect(rankings[0] == [[2, 1, 0], [0, 1, 2]])
    #expect(rankings[1] == rankings[0])
  }
}

import Foundation
import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// A policy of a sampled run decides as in the full run, and costs simulation only when it acts.
@Suite final class LookAheadTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  /// Each of the three voters can send about 58 replies per second.
  private func run(_ overrides: String...) throws -> RunOutcome {
    let text = """
      name: ahead
      duration: 2h
      system: geo-raft
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}, heartbeat: 300ms}
      resources: {preset: m5.large, egress: 1Mbps}
      spot: {start_up: 20s}
      policy: {name: reactive, epoch: 15s, high: 0.7, low: 0.1}
      sampling: auto
      clients: {read_from: nearest}
      workload: [{mix: read-only, rate: 40/s, value: 2KiB, keys: {count: 10}, read: local}]
      record: {latency: none, history: false, windows: 10min}
      """
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    return try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
  }

  private func observations(_ outcome: RunOutcome) throws -> [[String: Any]] {
    try String(contentsOfFile: outcome.directory + "/observations.jsonl", encoding: .utf8).split(separator: "\n")
      .compactMap { try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any] }
      .filter { $0["trigger"] as? String == "epoch" }
  }

  @Test func epochsWithoutAnActionDoNotCutTheRun() throws {
    let outcome = try run()
    #expect(try rows(SegmentRow.self, outcome).count == 4, "cut after an eighth, a quarter and half")
    let epochs = try rows(EpochRow.self, outcome).map(\.operations.offered)
    #expect(epochs.count == 480 && epochs.allSatisfy { abs($0 - 600) < 100 })
    #expect(abs(epochs.reduce(0, +) - (outcome.summary.total?.offered ?? 0)) <= 240, "each row is rounded")
    #expect(!outcome.remarks.contains { $0.code.hasPrefix("sampled") })
  }

  @Test func theObservedLoadHasTheNoiseOfAWholeEpoch() throws {
    let counts = try observations(run("policy.record=true")).map { observation in
      let reads = (observation["sites"] as? [[String: Any]])?[0]["reads"] as? [String: Any]
      return try #require(reads?["offered_per_second"] as? Double) * 15
    }
    // The variance of a Poisson count is its mean; 479 counts estimate it to 6.5 %.
    let variance = counts.map { (count: Double) in pow(count - 600, 2) }.reduce(0, +) / Double(counts.count)
    #expect(counts.count == 479 && abs(variance / 600 - 1) < 0.25)
  }

  @Test(arguments: 1...4) func noiseDoesNotHireBelowTheThreshold(seed: Int) throws {
    let outcome = try run("seed=\(seed)", "workload[0].rate=105/s", "policy.epoch=5min", "sampling={window: 500ms}")
    #expect(try rows(ActionRow.self, outcome).isEmpty)
  }

  @Test func anActionTakesEffectWhenItDoesInTheFullRun() throws {
    let runs = try ["none", "auto"].map {
      try run("sampling=\($0)", "duration=20min", "workload[0].rate=140/s", "policy.epoch=5min")
    }
    let starts = try runs.map { try rows(InstanceRow.self, $0).map(\.started) }
    #expect(!starts[0].isEmpty && starts[0] == starts[1])
    let action = try #require(rows(ActionRow.self, runs[1]).first)
    #expect(try rows(SegmentRow.self, runs[1]).contains { (0..<5).contains((action.at - $0.resume).seconds) })
  }

  @Test func rareReadsDoNotScaleTheWorkOfWrites() throws {
    let outcome = try run(
      "policy={name: reactive, epoch: 15s, high: 1, low: 0.1, record: true}", "workload[0].mix={read: 1, update: 99}",
      "workload[0].value=256B")
    let busiest = try observations(outcome).map { observation -> Double in
      let nodes = try #require(observation["nodes"] as? [[String: Any]])
      return try #require(nodes.compactMap { $0["egress_busy_ratio"] as? Double }.max())
    }.sorted()
    // An epoch's 600 writes vary by 4 %, its 6 reads by 41 %.
    #expect(busiest[470] / busiest[10] < 1.3)
  }

  @Test func aPolicyAtItsThresholdGetsARemark() throws {
    #expect(try run("workload[0].rate=116/s").remarks.contains { $0.is(.sampledThreshold) })
  }

  @Test func weightedOperationsCountInEveryTrace() throws {
    let outcome = try run(
      "resources=m5.large", "workload[0].rate=20000/s", "slo.read=200ms", "policy.record=true", "duration=10min")
    #expect(outcome.summary.weights?.read ?? 0 > 1)
    #expect(abs(Double(outcome.summary.total?.offered ?? 0) / 12e6 - 1) < 0.01)
    let windows = try rows(AvailabilityRow.self, outcome).filter { $0.site == "all" && $0.operation == "all" }
    #expect(windows.reduce(0) { $0 + $1.offered * $1.weight } == outcome.summary.total?.offered)
    let nodes = try #require(observations(outcome).last?["nodes"] as? [[String: Any]])
    #expect(abs(nodes.compactMap { $0["reads_per_second"] as? Double }.reduce(0, +) / 20_000 - 1) < 0.01)
    #expect(try Manifest(directory: outcome.directory).summary == outcome.summary)
  }

  @Test func theObservedTransferCostFollowsTheCurrentLoad() throws {
    let spent = try ["none", "auto"].map { sampling in
      try observations(
        run(
          "sampling=\(sampling)", "duration=20min", "sites=[us-east-1, us-west-2]",
          "policy={name: static, epoch: 1min, record: true}",
          "workload=[{mix: read-only, rate: 40/s, value: 2KiB, keys: {count: 10}}, {from: 10min, rate: 4/s}]")
      ).map { try #require(($0["spent"] as? [String: Any])?["transfer_microusd"] as? Double) }
    }
    #expect(spent[1].count == 19 && spent[1] == spent[1].sorted())
    // At the mean rate of the run, the last nine minutes would add nine tenths, and not one.
    #expect(abs(spent[1][18] / spent[0][18] - 1) < 0.2)
  }
}

import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Saturation, and whatever counts operations, agree with the run that has neither sampling nor weights.
@Suite final class SampledAgainstPlainTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ text: String, _ overrides: [String]) throws -> RunOutcome {
    let whole = "name: plain\nrecord: {latency: none, history: false}\n" + text
    let spec = try SpecLoader.parse(whole, overrides: overrides).spec
    return try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
  }

  /// The observers of us-east-2 carry half of its reads. The others overflow to the leader, and their bytes are most of the bill.
  private static let overloadedSite = """
    duration: 150s
    system: geo-raft
    sites: [eu-west-1, us-east-2]
    group: {voters: {eu-west-1: 3}}
    instance_types: [{name: small, on_demand: 0.04, egress: 18Mbps}]
    fleet: {observers: {us-east-2: 2}, instance: small, market: on-demand}
    costs: {billing: prorated}
    slo: {read: 400ms, write: 500ms}
    workload: [{sites: [us-east-2], mix: {read: 998, update: 2}, value: 4KiB, keys: {count: 200}, rate: 2000/s}]
    """

  @Test(arguments: ["resolution=auto", "sampling=auto", "sampling={window: 1s}"])
  func theBillOfAnOverloadedSiteAgrees(reduction: String) throws {
    let plain = try run(Self.overloadedSite, [])
    let reduced = try run(Self.overloadedSite, [reduction])
    #expect(abs(Double(reduced.totals.cost) / Double(plain.totals.cost) - 1) < 0.1)
    #expect(reduced.events < plain.events)
    #expect(try #require(plain.summary.total?.shed) < 60_000, "the overflow takes over")
  }

  @Test(arguments: [2_400, 4_000])
  func aSaturatedLeaderIsASteadyState(rate: Int) throws {
    let text = """
      duration: 50min
      sampling: {window: 1s}
      resolution: auto
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 3}}
      resources: {preset: m5.large, egress: 72Mbps}
      slo: {read: 400ms, write: 500ms}
      workload: [{mix: {read: 1}, value: 4KiB, keys: {count: 200}, rate: \(rate)/s}]
      """
    let sampled = try run(text, []).summary
    let plain = try run(text, ["duration=60s", "warmup=20s", "sampling=none", "resolution=none"]).summary
    #expect(try #require(sampled.sampling).simulated < .seconds(100))
    #expect(abs(try #require(sampled.withinSLO).value - #require(plain.withinSLO).value) < 0.02)
  }

  /// With the log the voter catches up before the crash, and with a snapshot it does not. It returns 20 s before or after the second
  /// snapshot is on disk. That is four standard deviations of the writes so far, but less than the error of a window's own count.
  @Test(arguments: [465, 505], 1...2)
  func aReturningVoterGetsWhatTheLogWouldHave(away: Int, seed: Int) throws {
    let text = """
      duration: 16min
      sampling: auto
      sites: [us-east-1, us-east-2, us-west-2]
      workload: [{mix: ycsb-a, rate: 60/s, keys: {count: 300000, distribution: uniform}, value: 8KiB}]
      resources: {preset: m5.large, egress: 60Mbps}
      group: {voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}, overrides: [{nodes: us-east-1, priority: 2}]}
      faults: [{at: 3min, revoke: us-east-1.0, for: \(away)s}, {at: 14min, crash: us-west-2.0, restart_after: 10min}]
      """
    #expect((try run(text, ["seed=\(seed)"]).summary.unavailable < .seconds(10)) == (away == 465))
  }

  @Test(arguments: ["follower", "leader"])
  func aPolicySeesTheLagOfAnAbsentMemberGrow(member: String) throws {
    struct Seen: Decodable {
      struct Node: Decodable { var lagEntries: Int? }
      var atSeconds: Double
      var nodes: [Node]
    }
    let text = """
      duration: 10min
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      workload: [{mix: {update: 100}, rate: 50/s, keys: {count: 100}}]
      faults: [{at: 70s, crash: \(member)}]
      policy: {name: follow-load, epoch: 30s, record: true}
      """
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    func lags(_ sampling: String) throws -> [Double] {
      let data = try Data(contentsOf: URL(filePath: run(text, [sampling]).directory + "/observations.jsonl"))
      let seen: [Seen] = try data.split(separator: UInt8(ascii: "\n")).map { try decoder.decode(Seen.self, from: $0) }
      return stride(from: 120.0, to: 600, by: 30).map { time in
        Double(seen.last { $0.atSeconds == time }?.nodes.compactMap(\.lagEntries).max() ?? 0)
      }
    }
    for (plain, sampled) in zip(try lags("sampling=none"), try lags("sampling=auto")) {
      let ratio: Double = sampled / plain
      #expect((0.9...1.1).contains(ratio))
    }
  }

  /// A voter takes 4 ms for a read, and an observer 20 µs.
  private static let slowVoters = """
    duration: 20s
    warmup: 5s
    system: geo-raft
    resolution: 8ms
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 3}}
    resources: {preset: m5.large, cpu_per_operation: 4ms}
    instance_types: [{name: fast, preset: m5.large, on_demand: 0.1, cpu_per_operation: 20us}]
    fleet: {observers: {us-west-2: 1}, instance: fast, market: on-demand}
    slo: {read: 400ms}
    workload: [{sites: [us-west-2], mix: {read: 1}, keys: {count: 200}, rate: 150/s}]
    """

  @Test func votersThatServeNoReadsDoNotLimitTheirWeight() throws {
    let weights = try run(Self.slowVoters, ["workload[0].rate=5000/s"]).summary.weights
    #expect(try #require(weights).read > 100)
  }

  @Test func aBundleThatFallsBackToASlowVoterIsSplit() throws {
    let fault = "faults=[{at: 8s, revoke: observer}]"
    let plain = try #require(run(Self.slowVoters, [fault, "resolution=none"]).summary.total)
    let outcome = try run(Self.slowVoters, [fault, "record={latency: all, history: true}"])
    let weighted = try #require(outcome.summary.total)
    let late = try rows(LatencyRow.self, outcome).filter { $0.intended.seconds > 12 }
    #expect(outcome.summary.weights?.read ?? 1 > 10 && outcome.report.verdict(isComplete: true) == .pass)
    #expect(!late.isEmpty && late.allSatisfy { $0.weight == 1 })
    #expect(abs(Double(weighted.good) / Double(plain.good) - 1) < 0.1)
  }
}

import Raft
import RaftBase
import RaftExperiment
import RaftTraces
import RaftVerification
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Weighted runs of several groups agree with unweighted runs of the same spec.
@Suite struct WeightedMultiRaftTests {
  private static let text = """
    name: weights
    duration: 16s
    warmup: 11s
    system: multi-raft
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {count: 4, voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
    clients: {read_from: nearest}
    workload: [{mix: {read: 90, update: 10}, rate: 9000/s, value: 4KiB, keys: {count: 5000}}]
    slo: {read: 400ms, write: 400ms}
    costs: {on_demand: 0.1}
    record: {history: false}
    resolution: auto
    """
  private static let shared = "group.machines={us-east-1: 1, us-west-2: 2, eu-central-1: 2}"

  private struct Measurement {
    let events: UInt64
    /// The operations that succeeded after the warm-up.
    let operations: [LatencyRow]
    let transfers: [CostRow]

    init(_ overrides: [String]) throws {
      let scratch = try Scratch()
      let spec = try SpecLoader.parse(text, overrides: overrides).spec
      let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
      #expect(outcome.report.verdict == .pass)
      events = outcome.events
      operations = try rows(LatencyRow.self, outcome).filter {
        $0.outcome == .ok && (spec.warmup..<spec.duration).contains($0.intended + $0.latency - Instant.zero)
      }
      transfers = try rows(CostRow.self, outcome).filter { $0.kind == .transfer }
    }

    var bytes: Double { Double(transfers.compactMap(\.bytes).reduce(0, +)) }
    var cost: Double { Double(transfers.map(\.cost).reduce(0, +)) }

    func rate(of group: String? = nil) -> Double {
      Double(operations.filter { $0.group == group ?? $0.group }.map(\.weight).reduce(0, +)) / 5
    }

    func p99(of kind: OperationKind) -> Double {
      let sorted = operations.filter { $0.operation == kind }.map(\.latency.seconds).sorted()
      return sorted[sorted.count * 99 / 100]
    }
  }

  @Test(arguments: [[], [shared], [shared, "clients.read_from=leader"]])
  func aSteadyStateAgrees(settings: [String]) throws {
    let (weighted, full) = (try Measurement(settings), try Measurement(settings + ["resolution=none"]))
    #expect(weighted.events * 4 < full.events)
    #expect(abs(weighted.bytes / full.bytes - 1) < 0.03 && abs(weighted.cost / full.cost - 1) < 0.05)
    for kind in [OperationKind.read, .update] { #expect(abs(weighted.p99(of: kind) - full.p99(of: kind)) < 0.008) }
    // Hot keys load the groups unequally.
    for group in ["g0", "g1", "g2", "g3"] { #expect(abs(weighted.rate(of: group) / full.rate(of: group) - 1) < 0.04) }
  }

  /// Three NICs of 100 Mbps carry 8,700 replies of 4 KiB per second, headers included; protocol messages take a few percent.
  @Test(arguments: ["auto", "none"]) func sharedNICsSaturateAtTheSameRate(resolution: String) throws {
    func measure(_ rate: Int) throws -> Measurement {
      try Measurement([
        "group.machines={us-east-1: 1, us-west-2: 1, eu-central-1: 1}", "resources={preset: m5.large, egress: 100Mbps}",
        "workload[0].mix=ycsb-c", "workload[0].rate=\(rate)/s", "resolution=\(resolution)",
      ])
    }
    #expect(try measure(7_600).p99(of: .read) < 0.3)
    #expect((7_600...8_700).contains(try measure(9_500).rate()))
  }

  @Test func aHistoryWithAFailoverIsCheckable() throws {
    _ = try Measurement([Self.shared, "record.history=true", "faults=[{at: 2s, crash: leader, restart_after: 3s}]"])
  }

  @Test(arguments: [
    ("policy={name: multi-raft, epoch: 5s}", "move keys"), ("workload[0].mix=ycsb-e", "scans and inserts"),
  ])
  func aWarningExplainsWhyASpecCannotBeWeighted(override: String, reason: String) throws {
    let loaded = try SpecLoader.parse(Self.text, overrides: [override])
    #expect(try RunPlan(loaded.spec).weights == .unweighted)
    #expect(loaded.warnings.contains { $0.message.contains(reason) })
  }
}

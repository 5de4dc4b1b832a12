import Foundation
import Raft
import RaftExperiment
import RaftTraces
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite("Which replicas share reads, and how they recover")
final class ReadSharingRunTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ overrides: String...) throws -> RunOutcome {
    let text = """
      name: sharing
      duration: 30s
      warmup: 20s
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
      clients: {read_from: nearest}
      workload: [{mix: {read: 999, update: 1}, rate: 300/s, value: 1KiB, keys: {distribution: uniform, count: 65536}}]
      slo: {read: 400ms, write: 400ms}
      record: {latency: none, history: false}
      """
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    return try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
  }

  private func withinSLO(_ outcome: RunOutcome) throws -> Double {
    let total = try #require(outcome.summary.total)
    return Double(total.good) / Double(total.offered)
  }

  /// The bytes of requests that the leader got after the warm-up, as a share of those that all nodes got.
  private func leadersShare(_ outcome: RunOutcome) throws -> Double {
    let late = try rows(TrafficRow.self, outcome).filter { $0.start.seconds >= 20 }
    func bytes(_ rows: [TrafficRow]) -> Double { Double(rows.reduce(0) { $0 + ($1.counters.localRequestBytes ?? 0) }) }
    return bytes(late.filter { $0.role == .leader }) / bytes(late)
  }

  @Test(arguments: ["[]", "[{at: 5s, crash: leader, restart_after: 2s}]"])
  func followersSpareWhicheverNodeLeads(faults: String) throws {
    let shares = try ["nearest", "followers"].map {
      try leadersShare(
        run(
          "clients.read_from=\($0)", "faults=\(faults)", "group.learners={eu-central-1: 1}",
          "workload[0].mix={read: 99, update: 1}", "workload[0].value=8B"))
    }
    #expect(shares[0] > 0.12 && shares[1] < 0.02, "\(shares)")
  }

  @Test(arguments: [("eu-central-1", "[]"), ("us-east-1", "[{at: 5s, crash: us-east-1.1}]")])
  func aLeaderThatIsItsSitesOnlyReplicaServesItsReads(site: String, faults: String) throws {
    let outcome = try run("clients.read_from=followers", "group.leader=\(site)", "faults=\(faults)")
    #expect(try leadersShare(outcome) > 0.3)
  }

  /// With a few of these seeds, a voter's first turn is that of a timer, just after another voter has become ready.
  @Test(arguments: 31...50) func everyInitialVoterSharesTheReadsOfItsSite(seed: Int) throws {
    let outcome = try run(
      "seed=\(seed)", "duration=3s", "warmup=0s", "system=multi-raft", "resources=m5.large", "group.count=3",
      "group.voters={us-east-1: 1, us-west-2: 1, eu-central-1: 1}", "group.election_timeout=[500ms, 800ms]",
      "group.heartbeat=50ms", "group.relay.timeout=190ms", "group.read_leases={drift: 500ppm}",
      "workload=[{mix: {read: 999, update: 1}, rate: 3/s, keys: {distribution: uniform, count: 100}}, {from: 1s, rate: 300/s}]"
    )
    let last = try rows(TrafficRow.self, outcome).filter { $0.start.seconds == 2 }
    #expect(last.count { $0.counters.localRequestBytes ?? 0 > 0 } == 9)
  }

  /// The reads take 76 % of the CPUs.
  @Test func sharedMachinesWorkOffTheBacklogOfACrash() throws {
    let outcome = try run(
      "system=multi-raft", "group.count=36", "policy.groups=36", "resolution=20ms", "workload[0].rate=270000/s",
      "group.machines={us-east-1: 12, us-west-2: 12, eu-central-1: 12}", "clients.deadline=2s",
      "resources={preset: m5.large, cpu_per_operation: 100us}", "faults=[{at: 7s, crash: leader, restart_after: 2s}]")
    #expect(try withinSLO(outcome) > 0.995)
  }

  /// A voter can send 21,000 of these values a second, so the nearest other one has room for the rest.
  @Test func overflowIsSteadyAgainAfterItsServersPause() throws {
    let outcome = try run(
      "duration=100s", "warmup=70s", "resolution=20ms", "workload[0].sites=[us-west-2]", "workload[0].rate=35000/s",
      "workload[0].value=4KiB", "group={voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-west-2}",
      "slo={read: 1s, write: 1s}", "faults=[{at: 20s, pause: us-east-1.0, for: 10s}]")
    let late = try rows(TrafficRow.self, outcome).filter {
      $0.site == "us-east-1" && (70..<99).contains($0.start.seconds)
    }
    #expect(late.allSatisfy { $0.counters.wanReplyBytes ?? 0 > 30_000_000 })
  }
}

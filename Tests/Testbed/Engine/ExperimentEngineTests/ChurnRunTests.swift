import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Runs that launch many more nodes than they have at a time.
@Suite struct ChurnRunTests {
  private static let members = ["system=raft", "group.market=spot", "group.learners={eu-central-1: 1}"]
  private static let fleet = [
    "system=geo-raft", "fleet={observers: {eu-central-1: 2}, secretaries: {eu-central-1: 1}}",
  ]

  private func run(_ overrides: [String], in directory: String) throws -> RunOutcome {
    let text = """
      name: churn
      duration: 400s
      warmup: 1s
      sites: [eu-central-1, us-east-1]
      group: {voters: {eu-central-1: 3}, snapshot_every: 20, keep_entries: 10}
      spot: {start_up: 0s, boot: 0s, notice: 4s, revocation: {model: lognormal, median: 10s, sigma: 0.1}}
      policy: {name: static, epoch: 2s}
      workload: [{mix: ycsb-a, rate: 4/s, keys: {count: 20}, sites: [eu-central-1]}]
      record: {windows: 200s, checks: every-step}
      """
    let outcome = try ExperimentRun(SpecLoader.parse(text, overrides: overrides).spec, directory: directory).run()
    #expect(outcome.report.verdict == .pass, "\(outcome.report)")
    return outcome
  }

  private func slotCount(_ outcome: RunOutcome) -> Int {
    (0...NodeID.largest.rawValue).count { outcome.names.contains(NodeID($0)) }
  }

  @Test(arguments: [members, fleet]) func reusedSlotsKeepTheirNodesApartInTheTraces(roles: [String]) throws {
    let scratch = try Scratch()
    let outcome = try run(roles, in: scratch.path + "/run")
    let instances = try rows(InstanceRow.self, outcome).filter { $0.started ?? $0.end < $0.end - .seconds(1) }
    #expect(instances.count > 100 && slotCount(outcome) < instances.count / 2)
    #expect(Set(instances.map(\.node)).count == instances.count)
    let (traffic, operations) = (try rows(TrafficRow.self, outcome), try rows(LatencyRow.self, outcome))
    for instance in instances {
      let (name, start) = (try #require(instance.node), try #require(instance.started))
      let windows = traffic.filter { $0.node == name }
      #expect(!windows.isEmpty && windows.allSatisfy { $0.end >= start && $0.start <= instance.end }, "\(name)")
      let served = operations.filter { $0.server == name }
      #expect(served.allSatisfy { $0.intended <= instance.end && $0.intended + $0.latency >= start }, "\(name)")
    }
  }

  @Test func recordingDoesNotChangeWhichSlotsAreReused() throws {
    let scratch = try Scratch()
    let coarse = try run(Self.members, in: scratch.path + "/coarse")
    let fine = try run(Self.members + ["record.windows=1s", "record.checks=end"], in: scratch.path + "/fine")
    #expect(try files(coarse.directory)["latency.csv"] == files(fine.directory)["latency.csv"])
    let bytes = try [coarse, fine].map { outcome in
      Dictionary(try rows(TrafficRow.self, outcome).map { ($0.node, $0.counters.bytesOut) }, uniquingKeysWith: +)
    }
    #expect(bytes[0] == bytes[1])
  }

  @Test(arguments: [
    "crash: follower, restart_after: 100s", "pause: follower, for: 100s",
    "partition: [[follower], [eu-central-1, us-east-1]], for: 100s",
  ])
  func aStaleVoterReturnsAfterSlotsWereReused(fault: String) throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "system=raft", "group.market=spot", "group.learners={us-east-1: 4}", "duration=800s", "record.windows=10s",
        "spot.pools=[{site: eu-central-1, revocation: {model: none}}]",
        "faults=[{at: 150s, \(fault)}]",
      ], in: scratch.path + "/run")
    #expect(try rows(FaultRow.self, outcome).map(\.outcome) == [.injected])
    let voters = try rows(TrafficRow.self, outcome).filter { $0.site == "eu-central-1" }.suffix(3)
    #expect(Set(voters.map(\.node)).count == 3 && voters.allSatisfy { $0.behind ?? .max < 10 })
    #expect(try rows(InstanceRow.self, outcome).count > 2 * slotCount(outcome))
  }

  @Test func addedAndRemovedGroupsShareSlots() throws {
    let scratch = try Scratch()
    let waves = (1..<120).map { "{from: \(5 * $0)s, rate: \($0 % 2 == 1 ? 40 : 1)/s}" }.joined(separator: ", ")
    let outcome = try run(
      [
        "system=multi-raft", "group.count=1", "duration=600s", "resources={preset: t3.medium, cpu_per_operation: 10ms}",
        "policy={name: multi-raft, epoch: 1s, high: 0.2, low: 0.05, patience: 2, groups: 2}", "costs={on_demand: 0.1}",
        "workload=[{mix: ycsb-a, rate: 1/s, keys: {count: 20}, sites: [eu-central-1]}, \(waves)]",
      ], in: scratch.path + "/run")
    #expect(try rows(InstanceRow.self, outcome).count > 2 * slotCount(outcome))
  }

  @Test func aSampledRunReusesSlots() throws {
    let scratch = try Scratch()
    let sampled = ["duration=50h", "sampling={window: 2s}", "spot.revocation.median=1h", "policy.epoch=1h"]
    let outcome = try run(Self.members + sampled + ["record={checks: end}"], in: scratch.path + "/run")
    #expect(try rows(InstanceRow.self, outcome).count > 2 * slotCount(outcome))
  }

  @Test func aVoterIsReplacedAfterMoreLaunchesThanTheNetworkHasEndpoints() throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "duration=32s", "system=raft", "group.market=spot", "group.learners={us-east-1: 20}", "policy.epoch=100ms",
        "spot.notice=none", "spot.revocation={model: none}", "record={checks: end}",
        "spot.pools=[{site: us-east-1, revocation: "
          + "{model: trace, replays: availability, steps: [[0s, 1], [2ms, 0]], period: 100ms}}]",
        "faults=[{at: 27s, revoke: follower, notice: 0s}]",
      ], in: scratch.path + "/run")
    let started = try rows(InstanceRow.self, outcome).filter { $0.started != nil }
    #expect(started.count { $0.requested < .zero + .seconds(27) } > 4_096)
    #expect(started.contains { $0.role == .voter && $0.ready != nil })
  }
}

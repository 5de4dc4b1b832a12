import Foundation
import RaftTraces
import RaftVerification
import TestSupport
import Testing

@testable import Raft
@testable import RaftExperiment
@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Sites with more replicas than one node can send to.
@Suite final class LargeFleetTests {
  private static let text = """
    name: large
    duration: 6s
    warmup: 4s
    system: geo-raft
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 1, us-west-2: 2}, leader: us-east-1}
    resources: t3.micro
    spot: {start_up: 0s}
    workload: [{sites: [us-west-2], mix: {read: 9, update: 1}, rate: 100/s, value: 8KiB, keys: {count: 10}}]
    slo: {read: 400ms, write: 400ms}
    record: {latency: none, history: false}
    """
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  /// With the traffic after the warm-up.
  private func run(_ overrides: [String]) throws -> (outcome: RunOutcome, traffic: [TrafficRow]) {
    let (spec, directory) = (try SpecLoader.parse(Self.text, overrides: overrides).spec, "\(scratch.path)/\(UUID())")
    let outcome = try ExperimentRun(spec, directory: directory).run()
    #expect(outcome.report.verdict == .pass)
    let rows = try CSVReader<TrafficRow>.readAll(path: directory + "/traffic.csv").rows
    return (outcome, rows.filter { $0.start.seconds >= spec.warmup.seconds && $0.end.seconds <= spec.duration.seconds })
  }

  private func fleet(_ observers: Int, readsEach: Int) -> [String] {
    let reads = observers * readsEach
    return [
      "fleet.observers={us-west-2: \(observers)}", "resolution=auto",
      "workload=[{sites: [us-west-2], mix: {read: \(reads), update: 80}, trace: [[0s, 0/s], [2s, \(reads)/s]], value: 8KiB, keys: {count: 10}}]",
    ]
  }

  @Test(arguments: ["learner", "voter"]) func aMemberFetchesGigabytesOnceAndJoins(role: String) throws {
    let (outcome, _) = try run([
      "duration=3min", "resources=c5.large", "sampling={epoch: 3min, window: 1s}", "workload[0].keys.count=500000",
      "faults=[{at: 5s, add: us-west-2, as: \(role)}]",
    ])
    let instance = try #require(try rows(InstanceRow.self, outcome).first)
    #expect((4.09e9...4.2e9).contains(Double(instance.bytesReceived ?? 0)))
    // The NIC takes at least 43 s, and then the disk 50 s.
    #expect((instance.ready?.seconds ?? 0) > 98)
    #expect(outcome.faults.injected == 1)
  }

  @Test func theLeaderHearsOnlyFromTheRootsOfTheFeedTrees() throws {
    let (outcome, traffic) = try run(fleet(80, readsEach: 300) + ["duration=5s"])
    let feeds = Dictionary(grouping: traffic.compactMap(\.feedSource)) { $0 }.values.map(\.count)
    #expect(feeds.reduce(0, +) == 80 && feeds.max()! <= 4)
    // Eight roots ask 200 times a second, and two followers reply to 1,000 rounds and to the appends.
    #expect(try #require(traffic.first { $0.site == "us-east-1" }).counters.messagesIn < 8 * 200 + 2 * 1_200)
    #expect(outcome.summary.withinSLO?.value == 1)
  }

  @Test(arguments: ["none", "auto"], 1...2)
  func theRetriesOfAnElectionSpreadOverBusyObservers(resolution: String, seed: Int) throws {
    let (outcome, _) = try run([
      "duration=26s", "warmup=20s", "seed=\(seed)", "resolution=\(resolution)", "slo={read: 500ms, write: 500ms}",
      "sites=[us-east-1, us-west-2, eu-central-1]", "group.voters={us-east-1: 1, us-west-2: 1, eu-central-1: 1}",
      "resources={preset: m5.large, cpu_per_operation: 1ms}", "fleet.observers={eu-central-1: 8}",
      "workload=[{sites: eu-central-1, mix: {read: 998, update: 2}, rate: 100/s, keys: {count: 100}}, {from: 3s, rate: 5600/s}]",
      "faults=[{at: 7s, crash: leader}]",
    ])
    #expect(try #require(outcome.summary.withinSLO).value > 0.99)
  }

  @Test func aCrashedNodeUsesNoCPUInAWeightedRun() throws {
    let (_, traffic) = try run(fleet(4, readsEach: 600) + ["faults=[{at: 4s, crash: leader}]"])
    #expect(traffic.allSatisfy { $0.site != "us-east-1" || $0.cpuBusy?.value ?? 0 < 0.005 })
  }

  @Test func bundlesQueueNoLongerThanSeparateReadsAtBusyReplicas() throws {
    let tails = try ["none", "auto"].map {
      try #require(run(fleet(16, readsEach: 700) + ["resolution=\($0)"]).outcome.summary.total?.latencies).p99
        .milliseconds
    }
    #expect(abs(tails[1] - tails[0]) < 8, "\(tails)")
  }

  /// One relay would have to send 18 MB/s over a NIC of 8.
  @Test(arguments: [nil, "us-west-2.0", "us-west-2.1", "us-west-2.2"])
  func membersRelayToEachOther(crashed: String?) throws {
    let (outcome, traffic) = try run(
      [
        "group.learners={us-west-2: 26}", "group.relay.followers=true", "workload[0].mix=write-only",
        "workload[0].rate=80/s",
        "workload[0].arrival=constant",
      ] + (crashed.map { ["faults=[{at: 1s, crash: \($0)}]"] } ?? []))
    let copies = traffic.map { Double($0.counters.bytesOut) / (80 * 8_192) }
    #expect(outcome.summary.withinSLO?.value == 1 && copies.max()! < 4.5 && copies.count { $0 > 3 } >= 2 * 5)
    #expect(traffic.allSatisfy { Double($0.counters.wanBytesOut) < 1.5 * 80 * 8_192 })
  }

  @Test(arguments: [2_500, 3_000, 3_500]) func aRestartedFollowerFeedsOnlyOnceItHasCaughtUp(down: Int) throws {
    let (outcome, _) = try run([
      "group.voters={us-east-1: 2, us-west-2: 1}", "resources=m5.large", "fleet.observers={us-west-2: 3}",
      "workload[0].rate=1000/s", "workload[0].mix={read: 1, update: 1}", "workload[0].value=4KiB", "warmup=7s",
      "duration=11s", "faults=[{at: 5s, crash: us-west-2.0, restart_after: \(down)ms}]",
    ])
    #expect(outcome.summary.withinSLO?.value == 1)
  }

  /// The new leader's NIC could carry a third of these reads.
  @Test func theReadsOfManyLearnersDoNotFallOntoANewLeader() throws {
    let (outcome, _) = try run([
      "group.voters={us-east-1: 2, us-west-2: 1}", "group.learners={us-west-2: 12}", "group.relay.followers=true",
      "workload[0].mix={read: 99, update: 1}", "workload[0].rate=3000/s", "clients.read_from=nearest", "duration=10s",
      "faults=[{at: 5s, crash: leader}]",
    ])
    let outages = try CSVReader<OutageRow>.readAll(path: outcome.directory + "/outages.csv").rows
    let ends = outages.map(\.end.seconds)
    #expect(ends.count == 2 && abs(ends[0] - ends[1]) < 0.5, "\(ends)")
  }

  @Test func theDefaultLimitsLetALargeFleetBeReplaced() throws {
    let (outcome, traffic) = try run([
      "fleet.observers={us-west-2: 70}", "policy={name: static, epoch: 1s}", "faults=[{at: 1s, revoke: observer}]",
      "duration=5s",
    ])
    #expect(traffic.count { $0.feedSource != nil } == 70 && !outcome.remarks.contains { $0.is(.defaultLimitReached) })
  }

  @Test(arguments: [true, false]) func onlyADefaultLimitIsRemarkedOn(isDefault: Bool) throws {
    let script = "while read -r line; do echo '[\(hires)]'; done"
    try script.write(toFile: scratch.path + "/greedy.sh", atomically: true, encoding: .utf8)
    let policy = "policy={name: external, command: [sh, \(scratch.path)/greedy.sh], epoch: 1s}"
    let remarks = try run([policy, "fleet.instance=t3.micro"] + (isDefault ? [] : ["policy.instances_per_site=32"]))
      .outcome.remarks
    #expect(
      remarks.contains { $0["key"] == .text("policy.instances_per_site") && $0["limit"] == .number(32) } == isDefault)
  }

  @Test func runningOutOfSessionsIsRemarkedOn() throws {
    let remarks = try run([
      "resources=ideal", "costs=none", "resolution=100ms", "warmup=0s", "duration=3s", "clients.max_queueing=none",
      "workload[0]={sites: [us-west-2], mix: read-only, rate: 1000000/s, value: 8B}",
    ]).outcome.remarks
    #expect(remarks.contains { $0.is(.sessionsExhausted) })
  }

  private var hires: String {
    Array(
      repeating:
        #"{"action": "hire", "role": "observer", "site": "us-west-2", "market": "spot", "instance": "t3.micro", "reason": "more"}"#,
      count: 15
    )
    .joined(separator: ", ")
  }

  @Test(arguments: [LeaseGrantor.capacity, LeaseGrantor.capacity + 1]) func moreReplicasThanLeasesGetAWarning(
    observers: Int
  ) throws {
    let overrides = ["fleet.observers={us-west-2: \(observers)}", "group.read_leases={drift: 200ppm}"]
    let warnings = try SpecLoader.parse(Self.text, overrides: overrides).warnings
    #expect(warnings.contains { $0.message.contains("grants at most") } == (observers > LeaseGrantor.capacity))
  }
}

import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Joins with default protocol settings: who sends what, and that transfers finish.
@Suite struct ScaleOutRunTests {
  private struct Run {
    var instances: [InstanceRow]
    var traffic: [TrafficRow]
    var windows: [LatencyWindowRow]
    var elections: [ElectionRow]
    /// Empty unless `record.latency` is overridden.
    var operations: [LatencyRow]
    var wanBytes: Int
    var missed: Int

    var lastReady: Double { instances.map { $0.ready?.seconds ?? .infinity }.max() ?? 0 }

    func bytesOut(of node: String, from start: Double = 0) -> Int {
      traffic.filter { $0.node == node && $0.start.seconds >= start }.reduce(0) { $0 + $1.counters.bytesOut }
    }

    var leader: String { elections.last!.newLeader }

    func goodput(_ span: Range<Double>) -> [Double] {
      windows.filter { span.contains($0.start.seconds) }.map { Double($0.goodput.thousandths) / 1_000 }
    }
  }

  private func simulate(_ lines: String, _ overrides: [String] = []) throws -> Run {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: scale-out
      start: cold
      system: geo-raft
      sites: [us-east-1, eu-central-1]
      costs: {on_demand: 0.096}
      record: {history: false, latency: none}
      \(lines)
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    let traffic = try rows(TrafficRow.self, outcome)
    let total = try #require(outcome.summary.total)
    return Run(
      instances: try rows(InstanceRow.self, outcome), traffic: traffic,
      windows: try rows(LatencyWindowRow.self, outcome).filter { $0.site == "all" && $0.operation == "all" },
      elections: try rows(ElectionRow.self, outcome),
      operations: overrides.contains("record.latency=all") ? try rows(LatencyRow.self, outcome) : [],
      wanBytes: traffic.reduce(0) { $0 + $1.counters.wanBytesOut },
      missed: total.offered - total.good)
  }

  @Test func leaderChangesWasteNoSnapshot() throws {
    let run = try simulate(
      """
      duration: 60s
      group: {voters: {us-east-1: 2, eu-central-1: 1}, leader: us-east-1}
      resources: t3.medium
      spot: {start_up: 1s}
      workload: [{mix: ycsb-a, rate: 1500/s, value: 4KiB, keys: {count: 100000}}]
      faults:
        - {at: 10s, add: eu-central-1, as: learner}
        - {every: 20s, from: 26s, transfer: us-east-1.1}
        - {every: 20s, from: 36s, transfer: us-east-1.0}
      """)
    let learner = try #require(run.instances.first)
    #expect(run.elections.count >= 4 && run.lastReady < 60)
    // The state of 410 MB once, and 3 MB/s of log.
    #expect(try #require(learner.bytesReceived) < 600_000_000)
  }

  @Test(arguments: ["fleet.observers={us-east-1: 1}", "faults=[{at: 0s, add: us-east-1, as: learner}]"])
  func aGigabyteJoinsWithoutAMissAndSparesTheLeader(joiner: String) throws {
    let run = try simulate(
      """
      duration: 36s
      warmup: 4s
      group: {voters: {us-east-1: 3}}
      spot: {start_up: 6s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 500/s, value: 16KiB, keys: {count: 61000}}]
      slo: {read: 20ms, write: 20ms}
      """, [joiner, "resources={preset: m5.large, disk_sync: 1ms}"])
    // The stock disk's slowest fsyncs miss this SLO by themselves.
    #expect(run.missed == 0 && run.lastReady < 34)
    // Its clients and followers take 9 MB/s.
    #expect(run.bytesOut(of: run.leader) < 400_000_000)
  }

  @Test func hundredsOfObserversFetchOneCopyAndAskFewPeers() throws {
    let run = try simulate(
      """
      duration: 20s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 300}}
      policy: {instances_per_site: 300, instances: 300}
      spot: {start_up: 4s}
      workload: [{sites: [us-east-1], mix: read-only, rate: 10/s, value: 1000B, keys: {count: 1000}}]
      """)
    #expect(run.instances.count == 300 && run.lastReady < 14)
    // The state has 1 MB.
    #expect(run.wanBytes < 2_000_000)
    let messages = run.traffic.filter { $0.start.seconds == 4 }.reduce(0) { $0 + $1.counters.messagesOut }
    #expect(messages > 0 && messages < 300 * 150)
  }

  @Test func withoutWritesAnObserverSendsTheSameStateASecondTime() throws {
    let run = try simulate(
      """
      duration: 30s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 2}}
      policy: {name: static, epoch: 2s}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-c, rate: 20/s, value: 1KiB, keys: {count: 5000}}]
      faults: [{at: 20s, revoke: observer@eu-central-1}]
      """)
    // The state has 5 MB.
    #expect(run.instances.count == 3 && run.lastReady < 25 && run.wanBytes < 6_000_000)
  }

  @Test func aSiteFetchesOneCopyOverANarrowLink() throws {
    let run = try simulate(
      """
      duration: 20s
      links: {bandwidth: 20Mbps}
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 8}}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1KiB, keys: {count: 10000}}]
      """)
    #expect(run.lastReady < 12 && run.wanBytes < 12_000_000)
  }

  @Test(arguments: ["links.loss=0.1%", "links.loss=3%", "links.bandwidth=500kbps"])
  func aSlowPathIsNotMistakenForADeadOne(path: String) throws {
    let run = try simulate(
      """
      duration: 200s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 1}}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1KiB, keys: {count: 5000}}]
      """, [path])
    #expect(run.lastReady < 200 && run.instances[0].bytesReceived ?? .max < 6_500_000)
  }

  @Test(arguments: [false, true], 1...4) func aTransferContinuesAfterAPartition(isLearner: Bool, seed: Int) throws {
    let learner = isLearner ? ", {at: 0s, add: eu-central-1, as: learner}" : ""
    let run = try simulate(
      """
      seed: \(seed)
      duration: 60s
      links: {bandwidth: 20Mbps}
      group: {voters: {us-east-1: 3}}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1KiB, keys: {count: 40000}}]
      faults: [{at: 15s, partition: [[us-east-1], [eu-central-1]], for: 12s}\(learner)]
      """, isLearner ? [] : ["fleet.observers={eu-central-1: 1}"])
    #expect(run.lastReady < 45 && run.instances[0].bytesReceived ?? .max < 48_000_000)
  }

  @Test func aSiteWaitsForItsOneCopyDuringAPartition() throws {
    let run = try simulate(
      """
      duration: 50s
      links: {bandwidth: 20Mbps}
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 3}}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1KiB, keys: {count: 40000}}]
      faults: [{at: 15s, partition: [[us-east-1], [eu-central-1]], for: 8s}]
      """)
    #expect(run.lastReady < 45 && run.wanBytes < 48_000_000)
  }

  @Test func receiversOfADeadSourceDoNotWaitForEachOther() throws {
    let run = try simulate(
      """
      seed: 9
      duration: 50s
      group: {voters: {us-east-1: 3}}
      resources: {preset: m5.large, egress: 20Mbps}
      fleet: {observers: {eu-central-1: 3}}
      spot: {start_up: 3s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1KiB, keys: {count: 10000}}]
      faults: [{at: 12s, revoke: observer@eu-central-1}]
      """)
    try #require(run.instances[0].endedBy == .provider, "the seed must draw the first observer")
    #expect(
      run.instances[0].hasServed && run.instances.dropFirst().allSatisfy { (12..<35).contains($0.ready?.seconds ?? 0) })
  }

  /// From 20 s on, the log grows faster than an observer's NIC could relay it.
  @Test func observersLeaveSourcesThatCannotRelayTheLog() throws {
    let run = try simulate(
      """
      duration: 50s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-east-1: 9}, instance: t3.micro}
      spot: {start_up: 3s}
      clients: {read_from: nearest}
      workload:
        - {sites: [us-east-1], mix: ycsb-a, rate: 40/s, value: 32KiB, keys: {count: 300}}
        - {from: 20s, rate: 550/s}
      """, ["resources=m5.large", "costs=none", "record.latency=all"])
    let timely = run.operations.filter { $0.intended.seconds > 45 && $0.latency < .milliseconds(50) }
    #expect(Set(timely.filter { $0.role == .observer }.map(\.server)).count == 9)
  }

  @Test func aLostReadIndexDoesNotStallAnObserver() throws {
    let run = try simulate(
      """
      duration: 20s
      links: {loss: 2%, ordering: unordered}
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {eu-central-1: 1}}
      spot: {start_up: 3s}
      workload: [{sites: [eu-central-1], mix: ycsb-c, rate: 200/s, keys: {count: 100}}]
      """, ["record.latency=all"])
    let late = run.operations.filter { $0.intended.seconds > 10 }
    // Up to 4 % lose their own request or reply.
    #expect(late.count { $0.latency > .milliseconds(300) } < late.count / 15)
  }

  @Test func aLoneVoterSendsOneCopyHoweverManyAsk() throws {
    let run = try simulate(
      """
      duration: 60s
      group: {voters: {us-east-1: 1}}
      resources: {preset: m5.large, egress: 10Mbps}
      fleet: {observers: {us-east-1: 9}}
      spot: {start_up: 5s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 20/s, value: 1000B, keys: {count: 5000}}]
      """)
    #expect(run.lastReady < 45 && run.bytesOut(of: run.leader) < 6_000_000)
  }

  @Test(arguments: ["fleet.observers={us-east-1: 1}", "faults=[{at: 0s, add: us-east-1, as: learner}]"])
  func aSmallStateIsSentInPlaceOfALongLog(joiner: String) throws {
    let run = try simulate(
      """
      duration: 65s
      group: {voters: {us-east-1: 3}}
      spot: {start_up: 60s}
      workload: [{sites: [us-east-1], mix: ycsb-a, rate: 40/s, value: 16KiB, keys: {count: 10}}]
      """, [joiner])
    // The log has 20 MB.
    #expect(run.instances[0].bytesReceived ?? .max < 1_000_000)
  }

  @Test(arguments: ["{us-east-1: 3}", "{us-east-1: 1, eu-central-1: 2}"])
  func theLeadersEgressDoesNotGrowWithObservers(voters: String) throws {
    let lines = """
      duration: 16s
      group: {voters: \(voters), leader: us-east-1}
      spot: {start_up: 0s}
      workload: [{sites: [us-east-1], mix: write-only, rate: 50/s, arrival: constant, value: 8KiB, keys: {count: 10}}]
      """
    let (alone, observed) = (try simulate(lines), try simulate(lines, ["fleet.observers={us-east-1: 6}"]))
    let ratio =
      Double(observed.bytesOut(of: observed.leader, from: 10)) / Double(alone.bytesOut(of: alone.leader, from: 10))
    // Without a follower at its site, the leader feeds one observer as well as its two followers.
    #expect(ratio < (voters.contains("eu") ? 1.55 : 1.05))
  }

  @Test(arguments: ["resources={preset: m5.large, egress: 50Mbps}", "resources={cpu_per_operation: 1800us}"])
  func aScaleOutAtTwiceTheCapacityFinishesAndHelps(bottleneck: String) throws {
    let run = try simulate(
      """
      duration: 150s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-east-1: 4}}
      spot: {start_up: 15s}
      clients: {read_from: nearest}
      workload: [{sites: [us-east-1], mix: ycsb-c, rate: 3300/s, value: 10KiB, keys: {count: 2000}}]
      slo: {read: 1s}
      """, [bottleneck])
    func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }
    let before = mean(run.goodput(8..<15))
    #expect(before < 1_900 && run.lastReady < 130 && run.elections.count == 1)
    #expect(mean(run.goodput(15..<25)) > 0.85 * before && mean(run.goodput(135..<149)) > 1.6 * before)
  }

  /// The local follower's NIC has no spare bandwidth for the log's growth, let alone for the state.
  @Test(arguments: [1, 2]) func aSaturatedFollowerSendsObserversToAnIdleOne(observers: Int) throws {
    let run = try simulate(
      """
      duration: 50s
      warmup: 5s
      group: {voters: {us-east-1: 2, us-east-2: 1}, leader: us-east-1}
      fleet: {observers: {us-east-2: \(observers)}}
      spot: {start_up: 10s}
      clients: {read_from: nearest}
      workload: [{mix: {read: 2, update: 1}, rate: {us-east-2: 1650/s}, value: 16KiB, keys: {count: 6000}}]
      slo: {read: 100ms, write: 100ms}
      """, ["sites=[us-east-1, us-east-2]", "resources=t3.medium"])
    #expect(run.lastReady < 45 && run.missed < 400, "of 74,000")
  }

  @Test func transfersFinishWhenWritesOverloadEverySource() throws {
    let run = try simulate(
      """
      duration: 180s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-east-1: 4}}
      spot: {start_up: 10s}
      clients: {read_from: nearest}
      workload: [{sites: [us-east-1], mix: ycsb-a, rate: 900/s, value: 16KiB, keys: {count: 3000}}]
      """, ["resources=t3.micro"])
    #expect(run.lastReady < 180 && run.elections.count == 1)
  }

  @Test func readsThatAWeakObserverCannotServeGoToMembers() throws {
    let run = try simulate(
      """
      duration: 60s
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-east-1: 1}, instance: t3.micro}
      spot: {start_up: 10s}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 800/s, value: 16KiB, keys: {count: 2000}}]
      """, ["resources=t3.medium", "costs=none"])
    // The observer's NIC carries 470 of the 760 reads per second.
    #expect(run.lastReady < 30 && run.missed < 500, "of 48,000")
  }

  @Test func aLearnerGetsNoReadsUntilItHasCaughtUp() throws {
    let run = try simulate(
      """
      duration: 30s
      warmup: 4s
      links: {bandwidth: 100Mbps}
      group: {voters: {us-east-1: 3}}
      spot: {start_up: 5s}
      clients: {read_from: nearest}
      workload: [{sites: [eu-central-1], mix: ycsb-c, rate: 200/s, value: 1KiB, keys: {count: 100000}}]
      faults: [{at: 0s, add: eu-central-1, as: learner}]
      """, ["record.latency=all"])
    let (learner, early) = (
      run.instances[0].node, run.operations.filter { (4..<run.lastReady).contains($0.intended.seconds) }
    )
    #expect(early.count > 1_500 && early.allSatisfy { $0.server != learner && $0.attempts == 1 })
    #expect(run.operations.last?.server == learner)
  }

  @Test(arguments: ["reactive", "target-tracking", "predictive"]) func scalingPoliciesCostNoMisses(policy: String)
    throws
  {
    let run = try simulate(
      """
      duration: 90s
      warmup: 5s
      group: {voters: {us-east-1: 3}}
      resources: {preset: m5.large, egress: 50Mbps}
      spot: {start_up: 2s}
      clients: {read_from: nearest}
      policy: {name: \(policy), epoch: 10s}
      workload:
        - {sites: [us-east-1], mix: {read: 999, update: 1}, rate: 100/s, value: 32KiB, keys: {count: 2000}}
        - {from: 10s, rate: 450/s}
      slo: {read: 200ms, write: 200ms}
      """)
    #expect(!run.instances.isEmpty && run.missed < 40)
  }

  @Test func aBurstOfSlowOperationsCausesNoElection() throws {
    let run = try simulate(
      """
      duration: 20s
      group: {voters: {us-east-1: 3, eu-central-1: 2}, leader: us-east-1}
      resources: {cpu_per_message: 50us, cpu_per_operation: 1500us}
      clients: {max_queueing: none}
      workload:
        - {mix: ycsb-a, rate: 300/s, keys: {count: 20}}
        - {from: 8s, rate: 5000/s}
        - {from: 10s, rate: 300/s}
      """)
    #expect(!run.elections.contains { $0.won.seconds > 8 })
  }
}

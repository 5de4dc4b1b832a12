import Raft
import RaftExperiment
import RaftTraces
import RaftWorkload
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite struct OverloadRunTests {
  private struct Run {
    var operations: [LatencyRow]
    var elections: [ElectionRow]
    var traffic: [TrafficRow]

    func operations(from: Double, to: Double) -> [LatencyRow] {
      operations.filter { (from..<to).contains($0.intended.seconds) }
    }

    /// The operations per second that succeeded within a second.
    func goodput(from: Double, to: Double) -> Double {
      Double(operations(from: from, to: to).count { $0.outcome == .ok && $0.latency <= .seconds(1) }) / (to - from)
    }
  }

  private func simulate(_ lines: String, _ overrides: [String] = []) throws -> Run {
    let scratch = try Scratch()
    let spec = try SpecLoader.parse(
      """
      name: overload
      sites: [us-east-1, us-west-2, eu-central-1]
      record: {history: false}
      \(lines)
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    return Run(
      operations: try rows(LatencyRow.self, outcome), elections: try rows(ElectionRow.self, outcome),
      traffic: try rows(TrafficRow.self, outcome))
  }

  struct Bottleneck: Sendable {
    var setting: String
    var mix: String
    var capacity: Double
  }

  /// A 4 KiB value is about 4,400 bytes on the wire with its headers, so 20 Mbit/s carry 568 of them in a second.
  static let bottlenecks = [
    Bottleneck(setting: "links.bandwidth=20Mbps", mix: "write-only", capacity: 568),
    Bottleneck(setting: "resources.egress=40Mbps", mix: "write-only", capacity: 568),
    Bottleneck(setting: "resources.egress=20Mbps", mix: "read-only", capacity: 568),
    // A write is received once and sent twice, 4.1 KiB each time.
    Bottleneck(setting: "resources.cpu_per_kib=150us", mix: "write-only", capacity: 540),
  ]

  @Test(arguments: bottlenecks, [2.0, 10.0])
  func goodputHoldsBeyondCapacityAndRecovers(bottleneck: Bottleneck, factor: Double) throws {
    let (setting, mix, capacity) = (bottleneck.setting, bottleneck.mix, bottleneck.capacity)
    let run = try simulate(
      """
      duration: 34s
      links: {matrix: aws-2020-06}
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1, read_batch: 10ms}
      workload:
        - {sites: [us-east-1], mix: \(mix), rate: 10/s, value: 4KiB, keys: {count: 100}}
        - {from: 5s, rate: \(Int(capacity * factor))/s}
        - {from: 20s, rate: 250/s}
      """, [setting])
    #expect(run.goodput(from: 14, to: 20) >= 0.85 * capacity)
    #expect(run.elections.count == 1)
    // Shed operations are in the trace.
    #expect(abs(Double(run.operations(from: 5, to: 20).count) / 15 - capacity * factor) < 0.03 * capacity * factor)
    // The backlog takes the spare capacity until its deadline, and new operations go first.
    let recovering = run.operations(from: 22, to: 31)
    #expect(recovering.allSatisfy { $0.outcome == .ok })
    #expect(recovering.count { $0.latency > .milliseconds(500) } < recovering.count / 20)
    #expect(run.operations(from: 31, to: 33).allSatisfy { $0.outcome == .ok && $0.latency < .milliseconds(200) })
  }

  @Test func aDelaySpikeOnFullLinksKeepsTheLeaderAndItsSecretaries() throws {
    let run = try simulate(
      """
      duration: 22s
      system: geo-raft
      links: {matrix: aws-2020-06, bandwidth: 10Mbps}
      group: {voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}, leader: us-east-1}
      fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}}
      spot: {start_up: 0s}
      resources: measured
      costs: none
      workload:
        - {sites: [us-east-1], mix: write-only, clients: 1, value: 4KiB, keys: {count: 20}}
        - {from: 6s, clients: 256}
      faults: [{at: 12s, link: {from: [us-east-1], to: [us-west-2, eu-central-1], delay: 500ms}, for: 100ms}]
      """)
    #expect(run.elections.count == 1)
    // One copy of each write fills the link at 284/s; a copy for each follower would halve that.
    #expect(Double(run.operations(from: 12, to: 20).count { $0.outcome == .ok }) / 8 >= 0.85 * 284)
  }

  /// The link carries a fifth of the replies for 7 s, and the clients' queue grows as long as their deadline.
  @Test(arguments: 1...4) func aSiteRecoversFromAQueueAsLongAsItsDeadline(seed: Int) throws {
    let run = try simulate(
      """
      duration: 32s
      seed: \(seed)
      links: {matrix: aws-2020-06}
      group: {voters: {us-east-1: 3}}
      clients: {deadline: 2s}
      workload: [{sites: [eu-central-1], mix: ycsb-b, rate: 80/s, value: 8KiB, keys: {count: 100}}]
      faults: [{at: 10s, link: {from: [us-east-1], to: [eu-central-1], bandwidth: 1Mbps}, for: 7s}]
      """)
    #expect(run.goodput(from: 12, to: 16) < 40)
    let recovered = run.operations(from: 26, to: 31)
    #expect(recovered.count > 300 && recovered.allSatisfy { $0.outcome == .ok })
  }

  /// The backlog from the first election makes every reply miss the deadline.
  @Test func goodputRecoversWhenARunStartsFarBeyondCapacity() throws {
    let run = try simulate(
      """
      duration: 16s
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
      resources: {egress: 40Mbps}
      clients: {deadline: 2s}
      workload: [{mix: ycsb-b, rate: 6000/s, value: 8KiB, keys: {count: 20}}]
      """)
    // An operation takes 8.7 kB of the leader's NIC, and a write twice that.
    #expect(run.goodput(from: 11, to: 15) >= 0.85 * 547)
  }

  /// The share of a site's reads or writes that succeed within a second, of those from 12 s to 20 s.
  private func timelyShare(of run: Run, at site: String, reads: Bool) -> Double {
    let operations = run.operations(from: 12, to: 20).filter { $0.site == site && $0.operation.isRead == reads }
    return Double(operations.count { $0.outcome == .ok && $0.latency <= .seconds(1) }) / Double(operations.count)
  }

  private static let readsAtEachVoter = """
    duration: 22s
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-west-2}
    clients: {read_from: nearest}
    """

  /// Each NIC carries about 1,800 replies per second, and each site asks for 3,000.
  @Test(arguments: 4...6) func readsThatOverloadTheLeaderDoNotStarveTheWritesOfTheirSite(seed: Int) throws {
    let run = try simulate(
      """
      \(Self.readsAtEachVoter)
      seed: \(seed)
      resources: {egress: 250Mbps}
      workload: [{from: 3s, mix: {read: 99, update: 1}, rate: 9000/s, value: 16KiB, keys: {count: 20}}]
      """)
    let reads = timelyShare(of: run, at: "us-west-2", reads: true)
    #expect((0.5..<0.6).contains(reads))
    #expect(timelyShare(of: run, at: "us-west-2", reads: false) > reads)
  }

  /// A voter has CPU time for 1,550 of its site's 2,850 reads per second. Its queue reaches the read timeout before the clients
  /// have confirmed that it grows.
  @Test func readsThatTimeOutWaitingForTheCPUDoNotOverloadOtherSites() throws {
    let run = try simulate(
      """
      \(Self.readsAtEachVoter)
      resolution: auto
      resources: {cpu_per_operation: 500us}
      workload: [{from: 3s, mix: ycsb-b, rate: 9000/s, value: 1KiB, keys: {count: 2000}}]
      """)
    for site in ["us-east-1", "us-west-2", "eu-central-1"] {
      #expect(timelyShare(of: run, at: site, reads: true) > 0.85 * 1_550 / 2_850)
    }
  }

  private static let threeVoters = """
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
    slo: {read: 1s, write: 1s}
    """

  @Test(arguments: 1...3) func goodputAfterAnElectionIsThatOfTheSameLeaderFromTheStart(seed: Int) throws {
    let spec = """
      \(Self.threeVoters)
      duration: 32s
      seed: \(seed)
      resources: {cpu_per_operation: 2ms}
      clients: {read_from: nearest}
      workload: [{mix: ycsb-b, rate: 1570/s, keys: {count: 300, distribution: uniform}}]
      """
    let run = try simulate(spec, ["faults=[{at: 8s, crash: leader, restart_after: 2s}]"])
    let calm = try simulate(spec, ["group.leader=\(try #require(run.elections.last).newSite)"])
    #expect(calm.goodput(from: 20, to: 30) > 1_100)
    #expect(run.goodput(from: 20, to: 30) > 0.9 * calm.goodput(from: 20, to: 30))
  }

  /// The learner's CPU is 97 % busy, so its backlog from the election would last for a minute.
  @Test(arguments: 1...3) func aReplicasQueueDoesNotStayAfterAnElection(seed: Int) throws {
    let run = try simulate(
      """
      duration: 41s
      seed: \(seed)
      group: {voters: {us-east-1: 3}, learners: {eu-central-1: 1}}
      resources: {cpu_per_operation: 5ms}
      clients: {read_from: nearest}
      workload: [{sites: [eu-central-1], mix: ycsb-c, rate: 195/s, keys: {count: 100}}]
      faults: [{at: 10s, crash: leader, restart_after: 2s}]
      """)
    let reads = run.operations(from: 25, to: 40)
    #expect(reads.count { $0.outcome == .ok && $0.latency < .milliseconds(600) } > reads.count * 9 / 10)
  }

  @Test(arguments: 1...2) func aBurstDoesNotLeaveTheDisksBehind(seed: Int) throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 24s
      seed: \(seed)
      resources: {disk_throughput: 8Mbps}
      workload:
        - {mix: ycsb-a, rate: 347/s, value: 4KiB, keys: {count: 500, distribution: uniform}}
        - {from: 5s, rate: 1041/s}
        - {from: 8s, rate: 347/s}
      """)
    #expect(run.goodput(from: 13, to: 23) > 0.9 * 347)
  }

  @Test(arguments: ["resources.cpu_per_operation=1500us", "resources.egress=20Mbps"])
  func sitesShareAnOverloadedLeaderByTheirDemands(bottleneck: String) throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 31s
      workload: [{mix: ycsb-a, rate: {us-east-1: 300/s, us-west-2: 600/s, eu-central-1: 300/s}, value: 4KiB, keys: {count: 100}}]
      """, [bottleneck])
    let shares = Dictionary(grouping: run.operations(from: 15, to: 30), by: \.site).values.map { operations in
      Double(operations.count { $0.outcome == .ok && $0.latency <= .seconds(1) }) / Double(operations.count)
    }
    let (least, most) = (try #require(shares.min()), try #require(shares.max()))
    #expect(most < 0.8 && least > 0.6 * most)
  }

  /// The log and the replies fill 86 % of the link to the old leader's site.
  @Test func aVoterThatReturnsOnANarrowLinkLeavesTheGroupItsGoodput() throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 36s
      links: {bandwidth: 8Mbps}
      workload: [{mix: ycsb-a, rate: 270/s, value: 4KiB, keys: {count: 2000, distribution: uniform}}]
      faults: [{at: 10s, crash: leader, restart_after: 5s}]
      """)
    #expect(run.goodput(from: 21, to: 26) > 0.85 * 270)
    #expect(run.goodput(from: 26, to: 35) > 0.95 * 270)
  }

  /// A second copy, for the secretary's observer or after a change of route, would overload the link permanently.
  @Test func aSiteOnANarrowLinkCatchesUpThroughItsSecretaryAfterAnElection() throws {
    let run = try simulate(
      """
      duration: 56s
      system: geo-raft
      links: {bandwidth: 20Mbps}
      group: {voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}, leader: us-east-1}
      fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
      workload: [{mix: ycsb-a, rate: 720/s, value: 4KiB, keys: {count: 300, distribution: uniform}}]
      faults: [{at: 10s, crash: leader, restart_after: 2s}]
      """)
    #expect(run.goodput(from: 45, to: 55) > 0.85 * 720)
  }

  /// The backlog overflows the links. While TCP recovers, entries and enlistments are late, and nothing may be sent twice for that.
  @Test(arguments: [12, 13, 16]) func aSecretaryKeepsItsSiteWhileTheirLinkRecoversFromLoss(seed: Int) throws {
    let run = try simulate(
      """
      duration: 32s
      seed: \(seed)
      system: geo-raft
      links: {bandwidth: 9.6Mbps}
      group: {voters: {us-east-1: 1, us-west-2: 2, eu-central-1: 2}, leader: us-east-1}
      fleet: {market: on-demand, secretaries: {us-west-2: 1, eu-central-1: 1}, observers: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
      workload: [{mix: ycsb-a, rate: 350/s, value: 4KiB, keys: {count: 300, distribution: uniform}}]
      faults: [{at: 8s, crash: leader, restart_after: 2s}]
      """)
    #expect(run.goodput(from: 20, to: 31) > 0.9 * 350)
  }

  /// Each site reads five times what its link carries.
  @Test func readsThatFallBackDuringAnElectionDoNotCutTheirSiteOffForGood() throws {
    let run = try simulate(
      """
      duration: 46s
      system: geo-raft
      links: {bandwidth: 8Mbps}
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: eu-central-1}
      fleet: {market: on-demand, secretaries: {us-east-1: 1, us-west-2: 1}, observers: {us-east-1: 1, us-west-2: 1}}
      workload: [{sites: [us-east-1, us-west-2], mix: ycsb-b, rate: 2600/s, value: 4KiB, keys: {count: 100}}]
      faults: [{at: 6s, crash: leader, restart_after: 2s}]
      """)
    #expect(run.goodput(from: 40, to: 45) > 0.85 * 2_600)
  }

  @Test func slowStartASlowDiskAndALongerPathAreNoOverload() throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 16s
      workload: [{mix: ycsb-a, rate: 2000/s, value: 4KiB, keys: {count: 20}}]
      faults:
        - {at: 4s, disk: [us-west-2, eu-central-1], problem: slow, slower_by: 150ms, for: 3s}
        - {at: 10s, link: {from: [us-east-1], to: [eu-central-1], delay: 300ms}, for: 3s}
      """)
    #expect(run.operations.allSatisfy { $0.outcome == .ok })
    #expect(run.operations.count { $0.started > $0.intended } < run.operations.count / 100)
  }

  /// The window of appends is full, the disk's batches are large, or messages are lost. No resource is near its limit.
  @Test(arguments: [
    ["group.max_inflight=4"], ["links={ordering: unordered, loss: 1%}"],
    [
      "workload[0].value=16KiB",
      "faults=[{at: 2s, disk: [us-east-1, us-west-2, eu-central-1], problem: slow, slower_by: 100ms}]",
    ],
  ])
  func waitingForTheNextBatchIsNoOverload(settings: [String]) throws {
    let run = try simulate(
      """
      duration: 10s
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      slo: {read: 200ms}
      workload: [{sites: [us-east-1], mix: ycsb-a, rate: 2000/s, value: 128B, keys: {count: 20}}]
      """, settings)
    #expect(run.goodput(from: 5, to: 9) > 0.97 * 2_000)
  }

  /// The other sites' NICs are over 90 % busy then, and the backlog of reads keeps them full until its deadline.
  @Test(arguments: 1...3) func aBacklogDoesNotFailTheOperationsThatFollowASitesCrash(seed: Int) throws {
    let run = try simulate(
      """
      duration: 29s
      seed: \(seed)
      system: geo-raft
      resources: c5.large
      resolution: auto
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      fleet: {instance: c5.large, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}}
      clients: {read_from: nearest, sessions: 262144, queue_limit: 262144}
      workload: [{mix: {read: 99, update: 1}, value: 16KiB, keys: {count: 200}, rate: 21000/s}]
      slo: {read: 300ms, write: 400ms}
      faults: [{at: 4s, crash: us-east-1}]
      """)
    // These reach their deadline before the end of the run sheds them.
    let later = run.operations(from: 15, to: 19)
    #expect(later.count > 1_000)
    #expect(later.allSatisfy { $0.outcome == .ok })
  }

  /// Each redirect and each timeout would send a value again, and the leader's heartbeats share their links.
  @Test(arguments: 1...3) func retriesOfLargeValuesDoNotCauseElections(seed: Int) throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 41s
      seed: \(seed)
      links: {bandwidth: 50Mbps}
      workload: [{mix: ycsb-a, rate: 300/s, value: 256KiB, keys: {count: 20}}]
      faults: [{at: 20s, crash: leader}]
      """)
    #expect(run.elections.count == 2)
    // The link to the other voter carries 23 writes/s, and there are as many reads.
    #expect(run.goodput(from: 30, to: 40) > 30)
  }

  @Test(arguments: ["500ms", "900ms"]) func clientsWithAShortDeadlineFindANewLeader(deadline: String) throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 16s
      clients: {deadline: \(deadline)}
      workload: [{rate: 100/s}]
      faults: [{at: 2s, crash: leader}]
      """)
    #expect(run.operations(from: 10, to: 15).count > 400)
    #expect(run.operations(from: 10, to: 15).allSatisfy { $0.outcome == .ok })
  }

  /// The farthest site needs 160 ms, and more during slow start.
  @Test func aMissedDeadlineDoesNotLockASiteOut() throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 11s
      clients: {deadline: 200ms}
      workload: [{mix: ycsb-a, rate: 3000/s, value: 1KiB}]
      """)
    #expect(run.goodput(from: 6, to: 10) > 0.9 * 3_000)
  }

  /// Slow start leaves a queue that is longer than the deadline, so no reply is in time. The links carry about 350 operations/s.
  @Test(arguments: ["300ms", "500ms"]) func lateRepliesLimitClientsToo(deadline: String) throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 21s
      links: {bandwidth: 8Mbps}
      clients: {deadline: \(deadline)}
      workload: [{mix: ycsb-a, rate: 700/s, value: 4KiB, keys: {count: 500}}]
      """)
    #expect(run.goodput(from: 10, to: 20) > 0.85 * 350)
  }

  @Test func theFixedCostOfATurnIsNoOverload() throws {
    let run = try simulate(
      """
      \(Self.threeVoters)
      duration: 10s
      resources: {cpu_per_turn: 30ms}
      workload: [{rate: 300/s}]
      """, ["slo={read: 400ms, write: 400ms}"])
    #expect(run.operations.count > 2_500 && run.operations.allSatisfy { $0.started == $0.intended })
  }

  @Test func aTightSLOIsMetBeyondCapacity() throws {
    let run = try simulate(
      """
      duration: 8s
      group: {voters: {us-east-1: 3}}
      resources: {egress: 100Mbps}
      slo: {read: 20ms, write: 20ms}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 4000/s, value: 4KiB, keys: {count: 20}}]
      """)
    // An operation takes 4.6 kB of the leader's NIC.
    #expect(
      Double(run.operations(from: 4, to: 7).count { $0.outcome == .ok && $0.latency <= .milliseconds(20) }) / 3 > 0.85
        * 2_700)
  }

  @Test(
    arguments: [
      ("slo={}", [1_000, 100, 100]), ("slo={read: 5s, write: 400ms}", [1_000, 100, 40]),
      ("slo.read=20ms", [1_000, 5, 100]),
      ("slo={read: 80ms, write: 90ms}", [250, 8, 9]), ("clients.deadline=600ms", [600, 60, 60]),
    ] as [(String, [Int64])])
  func theBoundsFollowTheSLOsOrTheDeadline(setting: String, milliseconds: [Int64]) throws {
    let spec = try SpecLoader.parse(
      "{name: bounds, duration: 1s, sites: [us-east-1], group: {voters: {us-east-1: 3}}, workload: [{mix: ycsb-a, rate: 1/s}]}",
      overrides: [setting]
    ).spec
    let bounds = [
      spec.group.maximumQueueing, spec.clients.maximumQueueing?.reads, spec.clients.maximumQueueing?.writes,
    ]
    #expect(bounds == milliseconds.map(TimeSpan.milliseconds))
  }

  @Test func observersSpreadOverTheSecretariesOfTheirSite() throws {
    let run = try simulate(
      """
      duration: 20s
      system: geo-raft
      group: {voters: {us-east-1: 3}}
      fleet: {market: on-demand, secretaries: {eu-central-1: 3}, observers: {eu-central-1: 6}}
      spot: {start_up: 0s}
      costs: none
      workload:
        - {sites: [eu-central-1], mix: ycsb-a, rate: 2/s, value: 4KiB, keys: {count: 10}}
        - {from: 8s, rate: 100/s}
      """)
    let sent = run.traffic.filter { $0.role == .secretary && $0.start.seconds >= 12 }
    let totals = Dictionary(grouping: sent, by: \.node).values.map { $0.reduce(0) { $0 + $1.counters.bytesOut } }
    let (least, most) = (try #require(totals.min()), try #require(totals.max()))
    #expect(totals.count == 3 && Double(least) > 0.9 * Double(most))
  }

  @Test func aReadAtARemoteObserverIsAsFastAsOneAtTheLeader() throws {
    func percentile95(_ routing: String, by role: NodeRole) throws -> Double {
      let reads = try simulate(
        """
        duration: 16s
        system: geo-raft
        group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
        fleet: {market: on-demand, observers: {eu-central-1: 1}}
        spot: {start_up: 0s}
        workload: [{sites: [eu-central-1], mix: ycsb-b, rate: 500/s, keys: {count: 100}}]
        clients: {read_from: \(routing)}
        """
      ).operations(from: 10, to: 15).filter(\.operation.isRead)
      #expect(reads.count > 2_000 && reads.allSatisfy { $0.role == role })
      return reads.map(\.latency.seconds).sorted()[reads.count * 95 / 100]
    }
    #expect(try percentile95("leader", by: .observer) <= 1.05 * percentile95("leader-only", by: .leader))
  }
}

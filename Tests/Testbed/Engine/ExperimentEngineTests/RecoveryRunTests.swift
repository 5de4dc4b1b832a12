import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import RaftWorkload
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// One fault does no lasting harm, at loads that the leader could not carry alone.
@Suite final class RecoveryRunTests {
  private struct Run {
    let outcome: RunOutcome

    func rows<Row: TraceRow>(_: Row.Type) throws -> [Row] {
      try CSVReader<Row>.readAll(path: "\(outcome.directory)/\(Row.schema.file.name)").rows
    }

    func traffic(at second: Double) throws -> [TrafficRow] {
      try rows(TrafficRow.self).filter { $0.start.seconds == second }
    }

    /// In ms; an operation that fails takes for ever.
    func latency(_ percent: Int, of kind: OperationKind = .update, from start: Double) throws -> Double {
      let values = try rows(LatencyRow.self).filter { $0.operation == kind && $0.intended.seconds >= start }
        .map { $0.outcome == .ok ? $0.latency.milliseconds : .infinity }.sorted()
      return values[(values.count * percent - 1) / 100]
    }
  }

  /// Direct copies would need twice the leader's NIC.
  private static let busy = """
    duration: 22s
    sites: [us-east-1, us-west-2, eu-central-1]
    resources: t3.micro
    group: {voters: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}, leader: us-east-1}
    workload: [{sites: [us-east-1], mix: write-only, trace: [[0s, 5/s], [2s, 60/s]], value: 16KiB, keys: {count: 50}}]
    """
  private static let secretaries = "fleet.secretaries={us-east-1: 1, us-west-2: 1, eu-central-1: 1}"
  private static let followers = "group.relay.followers=true"
  /// For faults that must hit a member while it catches up.
  private static let instantRestarts = "resources={preset: t3.micro, load_per_key: 0s, load_per_kib: 0s}"
  /// On a NIC that is over 80 % busy, an election's backlog takes about as long as the default deadline, and newer operations go first.
  private static let patientClients = "clients.deadline=20s"
  private static let small = """
    duration: 25s
    sites: [us-east-1]
    group: {voters: {us-east-1: 3}}
    workload: [{mix: ycsb-a, rate: 100/s}]
    """
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func run(_ text: String, _ overrides: String...) throws -> Run {
    let common = "name: recovery\nsystem: geo-raft\nwarmup: 2s\nspot: {start_up: 0s}\nrecord: {history: false}\n"
    let spec = try SpecLoader.parse(common + text, overrides: overrides).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
    #expect(outcome.report.verdict == .pass && outcome.faults.injected == outcome.faults.due)
    return Run(outcome: outcome)
  }

  @Test(
    arguments: [secretaries, followers],
    ["transfer: us-east-1.1", "crash: leader", "partition: [[eu-central-1], [us-east-1, us-west-2]], for: 3s"])
  func relayingSurvives(relays: String, fault: String) throws {
    let run = try run(Self.busy, relays, "duration=30s", "faults=[{at: 5s, \(fault)}]")
    #expect(try run.latency(100, from: 0).isFinite && run.latency(98, from: 15) < 400)
    let last = try run.traffic(at: 28)
    #expect(last.allSatisfy { $0.behind ?? 0 < 30 } && last.count { $0.relay != nil } >= 10)
    #expect(run.outcome.remarks == [])
  }

  /// An election leaves each site with 300,000 reads. A replica that had no room for them would spend its CPU on rejections.
  @Test(arguments: [2, 3])
  func aLargeBacklogOfReadsDrains(seed: Int) throws {
    let run = try run(
      """
      duration: 25s
      resolution: auto
      sites: [us-east-1, us-west-2, eu-central-1]
      resources: c5.large
      group: {voters: {us-east-1: 3, us-west-2: 1, eu-central-1: 1}, leader: us-east-1, max_inflight: 4096}
      clients: {read_from: nearest, sessions: 2097152, queue_limit: 2097152}
      workload: [{rate: 540000/s, mix: {read: 99, update: 1}, value: 100B, keys: {count: 2000}}]
      faults: [{at: 12s, crash: leader}]
      """, "seed=\(seed)")
    #expect(try run.latency(99, of: .read, from: 22) < 300)
  }

  /// Three copies take 85 % of the leader's NIC, so a fourth would never gain on the log.
  @Test(arguments: [secretaries, followers], ["", ", {at: 12s, crash: leader}"])
  func aMemberCatchesUpWithoutACopyFromTheLeader(relays: String, crash: String) throws {
    let run = try run(
      Self.busy, relays, "group.voters={us-east-1: 3, us-west-2: 3, eu-central-1: 3}", "duration=60s",
      "workload[0].trace=[[0s, 5/s], [1s, 40/s], [2s, 80/s], [3s, 130/s]]", "workload[0].keys.count=1000",
      "faults=[{at: 5s, crash: eu-central-1.2, restart_after: 5s}\(crash)]", Self.patientClients)
    #expect(try run.traffic(at: 58).allSatisfy { $0.behind ?? 0 < 30 })
    #expect(try run.latency(100, from: 0).isFinite)
  }

  /// The one member that stays up has the capacity for eight copies of the log, and twelve others need more than one each.
  @Test(arguments: ["", "{at: 9.4s, crash: leader}, ", "{at: 9.4s, pause: eu-central-1.3, for: 3s}, "])
  func mostOfASiteCatchesUpFromOneMember(fault: String) throws {
    let crashes = (1...12).map { "{at: 5s, crash: eu-central-1.\($0), restart_after: 4s}" }.joined(separator: ", ")
    let run = try run(
      Self.busy, Self.followers, "group.voters={us-east-1: 3}", "group.learners={eu-central-1: 13}", "duration=30s",
      "workload[0].keys.count=1000", "faults=[\(fault)\(crashes)]", Self.instantRestarts)
    #expect(try run.traffic(at: 28).allSatisfy { $0.behind ?? 0 < 30 })
    #expect(try run.latency(100, from: 0).isFinite)
  }

  /// Each member that lags rejects a new leader's entries, which says nothing about the one that is silent.
  @Test(arguments: [1, 2]) func aSilentMemberGetsNoCopyWithEveryRejection(seed: Int) throws {
    let crashes = (1...23).map { "{at: 12s, crash: eu-central-1.\($0), restart_after: \(10_000 + 100 * $0)ms}" }
    let faults = crashes + ["{at: 25s, crash: leader}", "{at: 24s, pause: eu-central-1.6, for: 20s}"]
    let run = try run(
      """
      duration: 44s
      sites: [us-east-1, us-west-2, eu-central-1]
      resources: t3.micro
      links: {jitter: {model: normal, deviation: 2ms}}
      group: {voters: {us-east-1: 3, us-west-2: 3, eu-central-1: 2}, learners: {eu-central-1: 22}, leader: us-east-1}
      workload: [{mix: {update: 1}, rate: 120/s, value: 8KiB, keys: {count: 5000}}]
      """, Self.followers, Self.instantRestarts, "seed=\(seed)", "faults=[\(faults.joined(separator: ", "))]")
    #expect(try run.traffic(at: 42).count { $0.behind ?? 0 >= 60 } == 1)
  }

  /// Three copies take 80 % of the leader's NIC. With these seeds, the next leader is at another site than the secretary.
  @Test(arguments: [1, 3]) func aMemberThatLagsAtAnElectionDoesNotHoldBackItsSite(seed: Int) throws {
    let run = try run(
      """
      duration: 50s
      seed: \(seed)
      sites: [us-east-1, us-west-2, eu-central-1]
      resources: {preset: m5.large, egress: 33Mbps}
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1}
      fleet: {secretaries: {us-west-2: 1}, market: on-demand}
      workload: [{mix: write-only, rate: 245/s, value: 4KiB, keys: {count: 10000}}]
      faults: [{at: 3s, crash: us-west-2.1, restart_after: 20s}, {at: 25s, crash: leader, restart_after: 3s}]
      """, Self.patientClients)
    #expect(try run.traffic(at: 48).allSatisfy { $0.behind ?? 0 < 100 })
    #expect(try run.latency(100, from: 0).isFinite)
  }

  @Test func aQueueOnALossyLinkIsNotTheFaultOfASecretary() throws {
    let run = try run(
      Self.busy, Self.secretaries, "duration=60s", "links.loss=0.1%", "workload[0].trace=[[0s, 30/s]]")
    #expect(
      try run.rows(TrafficRow.self).count { $0.start.seconds > 5 && $0.role == .follower && $0.relay == nil } == 0)
  }

  @Test func followersThatLoseTheirSecretaryCatchUpAtTheSpareRate() throws {
    // Each time it resumes, it delivers stale copies whose acks would pass for those of a very short path.
    let run = try run(
      Self.busy, Self.secretaries, "group.voters={us-east-1: 4, us-west-2: 4, eu-central-1: 3}", "duration=15s",
      "faults=[{from: 5s, every: 1s, pause: secretary@eu-central-1, for: 700ms}]")
    #expect(try run.traffic(at: 13).allSatisfy { $0.behind ?? 0 < 30 })
  }

  @Test func theBacklogOfANewLeaderMovesNoRelay() throws {
    let run = try run(Self.busy, Self.followers, "duration=16s", "faults=[{at: 5s, crash: leader}]")
    let rows = try run.rows(TrafficRow.self).filter { $0.start.seconds >= 7 && $0.relay != nil }
    #expect(Set(rows.map(\.relay)).count == 3)
  }

  @Test func aStalledLeaderCostsNoMoreThanACrashedOne() throws {
    let run = try run(Self.small, "duration=12s", "faults=[{at: 5s, disk: leader, problem: stall}]")
    #expect(try run.latency(100, from: 0) < 3_200 && run.rows(ElectionRow.self).count == 2)
  }

  @Test func anObserverWithoutReadIndexesLeavesAStalledSource() throws {
    let run = try run(
      """
      duration: 16s
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 2, us-west-2: 1}, leader: us-east-1}
      fleet: {observers: {us-west-2: 1}}
      workload: [{sites: [us-east-1], mix: write-only, rate: 200/s}]
      faults: [{at: 4s, disk: us-west-2.0, problem: stall}]
      """)
    let (earlier, later) = try (run.traffic(at: 13), run.traffic(at: 14))
    #expect(try #require(later.first { $0.role == .observer }).log.applied >= earlier[0].log.commit)
  }

  @Test func aSlowDiskCausesNoCopies() throws {
    let runs = try ["", "{at: 5s, disk: relay@us-west-2, problem: slow, slower_by: 600ms}"].map {
      try run(Self.busy, Self.followers, "faults=[\($0)]")
    }
    let bytes = try runs.map { try $0.rows(TrafficRow.self).reduce(0) { $0 + $1.counters.wanBytesOut } }
    #expect(try bytes[1] < bytes[0] * 11 / 10 && runs[1].latency(99, from: 5) < 1.2 * runs[0].latency(99, from: 5))
  }

  @Test(arguments: [
    "at: 5s, disk: leader, problem: slow, slower_by: 500ms", "every: 1s, from: 5s, pause: us-east-1.0, for: 400ms",
  ])
  func aSlowLeaderIsReplaced(fault: String) throws {
    let run = try run(Self.small, "group.leader=us-east-1", "faults=[{\(fault)}]")
    #expect(try run.latency(99, from: 12) < 20 && run.rows(ElectionRow.self).count == 2)
  }

  @Test func aStutteringHolderLosesItsLease() throws {
    let run = try run(
      Self.small, "fleet.observers={us-east-1: 1}", "group.read_leases={drift: 200ppm}",
      "faults=[{every: 1s, from: 5s, pause: observer, for: 400ms}]")
    let (before, after) = try (run.traffic(at: 3).last, run.traffic(at: 20).last)
    #expect(
      before?.leaseGrantor != nil && before?.feedSource != nil && after?.role == .observer && after?.leaseGrantor == nil
    )
    #expect(try run.latency(99, from: 15) < 20)
  }

  @Test func aBusyLeaderKeepsItsLease() throws {
    let run = try run(
      """
      duration: 8s
      sites: [a, b]
      costs: none
      links: {matrix: {a: {a: 0.3ms, b: 400ms}, b: {b: 0.3ms}}}
      group: {voters: {a: 1, b: 2}, leader: a, read_confirmation: {lease: 200ppm}, election_timeout: [3s, 4s]}
      workload: [{sites: [a], mix: ycsb-a, rate: 6000/s}]
      """)
    #expect(try run.latency(50, of: .read, from: 6) < 10)
  }

  @Test func aHealthyMajorityDoesNotWaitForAStalledDelegate() throws {
    let run = try run(
      """
      duration: 24s
      sites: [us-east-1, us-east-2, us-west-2]
      group: {voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}, leader: us-east-1}
      workload: [{sites: [us-east-1], mix: write-only, rate: 1000/s, value: 1KiB, keys: {count: 2000}}]
      faults: [{at: 3s, crash: us-west-2.0, restart_after: 13s}, {at: 15s, disk: us-east-2.0, problem: stall}]
      """)
    #expect(run.outcome.summary.unavailable < .seconds(5))
  }

  @Test func newReplicasDoNotWaitForAStalledSource() throws {
    let run = try run(
      """
      duration: 33s
      sites: [us-east-1, eu-central-1]
      group: {voters: {us-east-1: 2, eu-central-1: 1}, leader: us-east-1}
      fleet: {observers: {eu-central-1: 1}}
      policy: {name: static, epoch: 1s}
      workload: [{sites: [us-east-1], mix: write-only, rate: 200/s, value: 4KiB, keys: {count: 400}}]
      faults: [{at: 10s, disk: eu-central-1.0, problem: stall}, {at: 12s, revoke: observer}, {at: 13s, add: eu-central-1}]
      """)
    #expect(try run.rows(InstanceRow.self).count { $0.requested.seconds >= 10 && $0.ready != nil } == 2)
  }

  @Test func theLeaderTakesOverATransferThatCommitsWaitFor() throws {
    let run = try run(
      """
      duration: 32s
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 3, us-west-2: 2}, leader: us-east-1, snapshot_every: 20, keep_entries: 5, max_retained: 64KiB}
      resources: {preset: m5.large, egress: 40Mbps}
      clients: {read_from: nearest}
      workload: [{sites: [us-west-2], mix: {read: 99, update: 1}, rate: 1120/s, value: 4KiB, keys: {count: 5000}}]
      faults: [{at: 3s, crash: us-west-2.1, restart_after: 12s}, {at: 13s, crash: us-east-1.1}, {at: 17s, crash: us-east-1.2}]
      """)
    #expect(run.outcome.summary.unavailable < .seconds(11))
  }

  @Test func theReadsOfAFleetDoNotStarveWritesAfterAnElection() throws {
    let run = try run(
      Self.small, "resources=t3.micro", "fleet={instance: t3.micro, observers: {us-east-1: 40}}", "duration=16s",
      "workload=[{mix: {read: 499, update: 1}, trace: [[0s, 0/s], [4s, 2400/s]], value: 64KiB, keys: {count: 5}}]",
      "faults=[{at: 6s, crash: leader}]")
    #expect(try run.outcome.summary.unavailable < .seconds(5) && run.latency(100, from: 0).isFinite)
  }

  @Test func theReadsOfAFewObserversPerSiteDoNotFallBackToANewLeader() throws {
    let run = try run(
      """
      seed: 165
      duration: 17s
      sites: [us-east-1, ap-northeast-1, us-east-2]
      resources: t3.micro
      group: {leader: us-east-1, voters: {us-east-1: 3, ap-northeast-1: 2, us-east-2: 2}, relay: {followers: true}}
      fleet: {instance: t3.micro, observers: {us-east-1: 3, ap-northeast-1: 3, us-east-2: 3}}
      workload: [{mix: {read: 2049, update: 76}, trace: [[0s, 0/s], [4s, 2125/s]], value: 16KiB, keys: {distribution: uniform, count: 50}}]
      faults: [{at: 9s, crash: leader}]
      """)
    // Writes that wait behind the replies to those reads take over 6 s.
    #expect(try run.latency(99, from: 9) < 4_000)
    // The far site gets the new leader's entries 2 s late, and its observers wait for them there.
    for second in 9...15 {
      #expect(
        try run.traffic(at: Double(second)).allSatisfy { $0.feedSource?.hasPrefix($0.site) ?? true }, "\(second) s")
    }
  }

  @Test func aSiteThatLosesItsOnlyVoterFetchesOneCopy() throws {
    let run = try run(
      """
      seed: 225
      duration: 17s
      sites: [ap-northeast-1, us-east-1, eu-central-1]
      resources: t3.micro
      group: {leader: ap-northeast-1, voters: {ap-northeast-1: 1, us-east-1: 1, eu-central-1: 1}, relay: {followers: true}}
      fleet: {instance: t3.micro, observers: {ap-northeast-1: 4, us-east-1: 4, eu-central-1: 4}}
      workload: [{mix: {read: 1655, update: 17}, trace: [[0s, 0/s], [4s, 1672/s]], value: 16KiB, keys: {distribution: uniform, count: 50}}]
      faults: [{at: 9s, crash: leader}]
      """)
    for second in 12...16 {
      let remote = try run.traffic(at: Double(second)).count { $0.feedSource?.hasPrefix($0.site) == false }
      #expect(remote == 1, "\(second) s")
    }
  }

  @Test func aSecretaryTakesOverOnlyTheFollowersThatItCanAfford() throws {
    let run = try run(
      Self.busy, "sites=[us-east-1, us-west-2]", "group.voters={us-east-1: 2, us-west-2: 5}",
      "fleet={instance: t3.micro, secretaries: {us-west-2: 2}}", "workload[0].trace=[[0s, 5/s], [2s, 105/s]]",
      "faults=[{at: 5s, revoke: secretary}]")
    #expect(try run.latency(100, from: 0).isFinite && run.latency(95, from: 15) < 250)
    #expect(try (3...4).contains(run.traffic(at: 20).count { $0.relay != nil }))
  }

  @Test(arguments: [30, 500]) func goodputThatStaysLowIsNoRecovery(sloMilliseconds: Int) throws {
    let run = try run(
      Self.small, "slo.write=\(sloMilliseconds)ms",
      "faults=[{at: 8s, disk: us-east-1, problem: slow, slower_by: 50ms}]")
    #expect(run.outcome.remarks.contains { $0.is(.notRecovered) } == (sloMilliseconds == 30))
  }

  @Test func aPermanentFaultIsNoExcuseForNotRecovering() throws {
    let run = try run(Self.small, "faults=[{at: 6s, disk: us-east-1, problem: stall}]")
    #expect(run.outcome.remarks.contains { $0.is(.notRecovered) && $0["after_s"] == .number(19) })
  }

  @Test(arguments: [
    "disk: us-east-1.0, problem: stall", "disk: us-east-1.0, problem: slow, slower_by: 400ms",
    "partition: [[us-east-1], [us-west-2, us-west-1]]",
  ])
  func leadershipDoesNotReturnToAHomeThatCannotLead(fault: String) throws {
    let run = try run(
      """
      duration: 30s
      sites: [us-east-1, us-west-2, us-west-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, us-west-1: 1}, count: 1}
      workload: [{mix: ycsb-a, rate: 100/s, sites: [us-west-2]}]
      """, "system=multi-raft", "faults=[{at: 6s, \(fault)}]")
    #expect(try run.latency(100, from: 14) < 250)
  }

  @Test func aVoterThatIsCutOffLagsAlthoughItCampaigns() throws {
    let run = try run(Self.small, "faults=[{at: 6s, partition: [[us-east-1.0, us-east-1.2], [us-east-1.1]]}]")
    #expect(run.outcome.remarks.contains { $0.text.hasSuffix("the lag of us-east-1.1 exceeds 5 s") })
  }

  @Test func aRunSaysThatItHasNotRecoveredOrHasLostItsData() throws {
    let (crashed, revoked) = try (
      run(Self.small, "faults=[{at: 6s, crash: us-east-1}]"), run(Self.small, "faults=[{at: 6s, revoke: us-east-1}]")
    )
    #expect(
      crashed.outcome.remarks.contains {
        $0.text.hasPrefix("not recovered 19 s after the last fault: 100 % of the read")
      })
    for (run, isLost) in [(crashed, false), (revoked, true)] {
      #expect(run.outcome.remarks.contains { $0.is(.dataLost) } == isLost)
      #expect(run.outcome.report.items.contains { $0.check == .durability } != isLost)
    }
  }
}

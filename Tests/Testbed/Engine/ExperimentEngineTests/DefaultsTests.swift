import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

@Suite("Specs with few keys")
struct DefaultsTests {
  private static let threeRegions = """
    name: few
    duration: 20s
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
    workload: [{mix: ycsb-b, rate: 100/s, keys: {count: 100}}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func unchecked(_ text: String, _ overrides: [String]) throws -> RunOutcome {
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    return try ExperimentRun(spec, directory: "\(run.scratch.path)/\(UUID().uuidString)").run()
  }

  private func observations(of outcome: RunOutcome) throws -> [[String: Any]] {
    try String(contentsOfFile: "\(outcome.directory)/observations.jsonl", encoding: .utf8).split(separator: "\n").map {
      try #require(try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
    }
  }

  // MARK: Outages

  /// The other sites write once in two seconds, so the site that is cut off waits through many of their pauses.
  @Test(arguments: 1...3)
  func aSiteThatIsCutOffIsNoOutageOfTheGroup(seed: Int) throws {
    let outcome = try run(
      Self.threeRegions, "seed=\(seed)", "duration=60s", "group.leader=us-east-1",
      "workload=[{mix: ycsb-b, rate: 5/s}]",
      "faults=[{at: 10s, partition: eu-central-1, for: 40s}]")
    #expect(outcome.summary.unavailable == .zero)
    #expect(outcome.summary.sites[2].alone > .seconds(35))
  }

  /// Each site with clients is out for much longer than the group, which has no quorum from 15 s to 30 s.
  @Test(arguments: 1...3)
  func staggeredPartitionsAreAnOutageWhileTheyOverlap(seed: Int) throws {
    let outcome = try run(
      Self.threeRegions, "seed=\(seed)", "duration=45s", "group.leader=us-east-1",
      "workload=[{rate: 100/s, sites: [us-east-1, eu-central-1]}]",
      "faults=[{at: 5s, partition: eu-central-1, for: 25s}, {at: 15s, partition: us-east-1}]")
    #expect((TimeSpan.seconds(15) ... .seconds(20)).contains(outcome.summary.unavailable))
  }

  // MARK: The start

  @Test(
    arguments: [
      "seed=1", "seed=2", "group.leader=eu-central-1", "group.read_leases={drift: 200ppm}", "links.bandwidth=10Mbps",
      "group.witnesses={us-east-1: 2}", "resources=ideal", "links.routes=cloud", "links.ordering=unordered",
    ])
  func aRunWithoutFaultsHasNoElectionAndNoOutage(setting: String) throws {
    let outcome = try run(Self.threeRegions, setting)
    #expect(outcome.summary.elections == 0)
    #expect(try outcome.read(ElectionRow.self).map(\.won) == [.zero])
    #expect(try outcome.read(OutageRow.self).isEmpty)
    // Not even the first operations are redirected.
    #expect(try outcome.read(LatencyRow.self).allSatisfy { $0.attempts == 1 && $0.outcome == .ok })
  }

  @Test func aFaultAtTimeZeroLowersTheToleranceAtOnce() throws {
    let outcome = try run(Self.threeRegions, "faults=[{at: 0s, crash: leader}]")
    let lowered = try #require(try outcome.read(ToleranceRow.self).first { $0.tolerance == 0 })
    #expect(lowered.at == .zero)
  }

  @Test func theSpecsLeaderLeadsFromTimeZeroDespiteLeases() throws {
    for seed in 1...5 {
      let outcome = try run(
        Self.threeRegions, "seed=\(seed)", "group.leader=us-west-2", "group.read_leases={drift: 200ppm}")
      #expect(try outcome.read(ElectionRow.self).map(\.newLeader) == ["us-west-2.0"])
    }
  }

  @Test func everyGroupOfMultiRaftIsLedFromTimeZero() throws {
    let elections = try run(Self.threeRegions, "system=multi-raft", "group.count=3").read(ElectionRow.self)
    #expect(elections.map(\.won) == [.zero, .zero, .zero])
    #expect(Set(elections.map(\.newSite)).count == 3)
  }

  @Test func aColdStartIsMeasuredOnRequest() throws {
    let outcome = try run(Self.threeRegions, "start=cold")
    #expect(outcome.summary.elections == 1)
    #expect(try outcome.read(OutageRow.self).contains { $0.cause == "initial election" })
  }

  @Test func theInitialFleetServesFromTimeZeroWhateverTheState() throws {
    let outcome = try run(
      Self.threeRegions, "system=geo-raft", "fleet={observers: {eu-central-1: 3}, secretaries: {us-west-2: 1}}",
      "group.leader=us-east-1",
      "workload=[{sites: eu-central-1, mix: ycsb-c, rate: 100/s, read: local, value: 4KiB, keys: {count: 250000}}]")
    #expect(try outcome.read(InstanceRow.self).map(\.ready) == [.zero, .zero, .zero, .zero])
    #expect(try outcome.read(LatencyRow.self).allSatisfy { $0.latency < .milliseconds(5) })
    #expect(outcome.totals.newNodes.isEmpty)
    #expect(outcome.remarks == [])
  }

  /// An idle group does the same in every window, so the first one must have nothing of the lead-in.
  @Test func nothingBeforeTimeZeroIsCounted() throws {
    let outcome = try run(Self.threeRegions, "workload=[{rate: 0/s}, {from: 19s, rate: 9/s}]", "record.windows=3s")
    let bytes = try outcome.read(TrafficRow.self).filter { $0.role == .leader }.map(\.counters.bytesOut)
    #expect(abs(bytes[0] - bytes[1]) <= bytes[1] / 10)
  }

  @Test func aPolicySeesTheFirstEpochLikeTheNext() throws {
    let outcome = try run(
      Self.threeRegions, "policy={name: static, epoch: 5s, record: true}", "workload[0].arrival=constant",
      "workload[0].mix=ycsb-c")
    let busy = try observations(of: outcome).filter { $0["trigger"] as? String == "epoch" }.map { seen in
      try #require((seen["nodes"] as? [[String: Any]])?.compactMap { $0["cpu_busy_ratio"] as? Double }.max())
    }
    #expect(abs(busy[0] / busy[1] - 1) < 0.1)
  }

  // MARK: The bill

  @Test func machinesWithPricesAreBilled() throws {
    #expect(try run(Self.threeRegions).read(CostRow.self).count { $0.kind == .instance } == 3)
    #expect(try run(Self.threeRegions, "costs=none").read(CostRow.self).isEmpty)
    #expect(try run(Self.threeRegions, "resources=ideal").read(CostRow.self).isEmpty)
  }

  private static let costlyTraffic = [
    "duration=10min", "system=geo-raft", "fleet={observers: {us-east-1: 4}, market: on-demand}", "policy.epoch=1min",
    "workload=[{mix: ycsb-a, rate: 30/s, value: 64KiB, keys: {count: 20}}]", "record={history: false, latency: none}",
  ]

  @Test func aBudgetCoversTheWholeBill() throws {
    let free = try unchecked(Self.threeRegions, Self.costlyTraffic).read(CostRow.self)
    let total = free.reduce(0) { $0 + $1.cost }
    let instances = free.filter { $0.kind == .instance }.reduce(0) { $0 + $1.cost }
    let budget = total - 20_000_000
    try #require(instances < budget)
    let capped = try unchecked(Self.threeRegions, Self.costlyTraffic + ["budget.total=\(Money(nanoUSD: budget))"])
    #expect(capped.totals.cost <= budget)
    #expect(capped.remarks.contains { $0.is(.budgetDismissals) })
    #expect(!capped.remarks.contains { $0.is(.budgetExceeded) })
  }

  @Test(arguments: ["budget.total=0.06", "budget.per_epoch=0.006"]) func aBudgetThatTrafficBreaksIsReported(
    budget: String
  ) throws {
    #expect(try unchecked(Self.threeRegions, Self.costlyTraffic + [budget]).remarks.contains { $0.is(.budgetExceeded) })
  }

  // MARK: Runs that could not have happened

  @Test func aPolicyThatDiesFailsItsRun() throws {
    let policy = "policy={name: external, epoch: 3s, command: [sh, -c, 'read x; echo []; read x; exit 1']}"
    let outcome = try unchecked(Self.threeRegions, [policy])
    #expect(outcome.isComplete)
    #expect(try Manifest(directory: outcome.directory).verdict == "fail")
    #expect(outcome.report.items.filter { $0.verdict == .fail }.map(\.check) == [.setUp])
  }

  @Test func aStateThatOutgrowsItsMachineFailsTheRun() throws {
    let settings = [
      "instance_types=[{name: tiny, on_demand: 1, memory: 1MiB}]", "resources=tiny",
      "workload=[{mix: {insert: 1}, clients: 2, value: 16KiB, keys: {count: 1}}]",
    ]
    let outcome = try unchecked(Self.threeRegions, settings)
    #expect(outcome.verdict == .fail)
    #expect(outcome.remarks.contains { $0.is(.stateExceedsMemory) })
    #expect(try unchecked(Self.threeRegions, settings + ["instance_types[0].memory=1GiB"]).verdict == .pass)
  }

  @Test(arguments: ["target-tracking, params: {minimum: 1}", "spot-hedge, params: {minimum: 1}"])
  func noPolicyPutsTheStateOnATypeThatIsTooSmall(policy: String) throws {
    let outcome = try unchecked(
      Self.threeRegions,
      [
        "system=geo-raft", "resources=r5.large", "fleet.instance=r5.large",
        "spot={start_up: 1s, pools: [{instance: t3.micro}]}",
        "workload=[{rate: 5/s, keys: {count: 64000}, value: 64KiB}]",
        "policy={epoch: 5s, record: true, name: \(policy)}",
      ])
    let observers = try outcome.read(CostRow.self).filter { $0.role == .observer }
    #expect(Set(observers.map(\.detail)) == ["r5.large"])
    let offers = try #require(try observations(of: outcome)[0]["offers"] as? [[String: Any]])
    let small = try #require(offers.first { $0["instance"] as? String == "t3.micro" })
    #expect(small["memory_bytes"] as? Int == 1 << 30)
    #expect(small["holds_state"] as? Bool == false)
  }

  // MARK: Words

  @Test(arguments: [
    ("stop: all, for: 3s", ElectionTrigger.stop), ("crash: all, restart_after: 3s", .crash),
    ("revoke: leader", .revocation),
    ("revoke: leader, for: 5s", .revocation),
  ])
  func anElectionNamesWhatEndedTheLeader(fault: String, trigger: ElectionTrigger) throws {
    let outcome = try run(Self.threeRegions, "faults=[{at: 5s, \(fault)}]")
    #expect(try outcome.read(ElectionRow.self).last?.trigger == trigger)
  }

  @Test func aNewWitnessIsAWitnessInEveryFile() throws {
    let outcome = try run(
      Self.threeRegions, "group={voters: {us-east-1: 1, us-west-2: 1}, witnesses: {eu-central-1: 1}}",
      "spot.start_up=1s",
      "faults=[{at: 5s, replace: eu-central-1.0}, {at: 15s, revoke: eu-central-1}]")
    #expect(try outcome.read(InstanceRow.self).map(\.role) == [.witness])
    #expect(try outcome.read(RevocationRow.self).map(\.role) == [.witness])
  }

  @Test func aRevokedWitnessCanBeTheCauseOfAnOutage() throws {
    let outcome = try run(
      Self.threeRegions,
      "group={voters: {us-east-1: 1, us-west-2: 1}, witnesses: {eu-central-1: 1}, leader: us-east-1}",
      "faults=[{at: 2s, crash: us-west-2.0}, {at: 10s, revoke: eu-central-1, notice: 0s}]")
    let causes = try outcome.read(OutageRow.self).map(\.cause)
    #expect(!causes.isEmpty && causes.allSatisfy { $0.contains("revoke eu-central-1.0") })
  }

  @Test func lastContactCountsFromTheLastReply() throws {
    let outcome = try run(
      Self.threeRegions, "group.election_timeout=[3s, 6s]", "faults=[{at: 10s, crash: follower}]",
      "policy={name: external, epoch: 1s, command: [sh, -c, 'while read x; do echo []; done']}")
    for seen in try observations(of: outcome) {
      let nodes = try #require(seen["nodes"] as? [[String: Any]])
      let silences = nodes.compactMap { ($0["last_contact_seconds"] as? NSNumber)?.doubleValue }.sorted()
      let expected = max(0, try #require(seen["at_seconds"] as? NSNumber).doubleValue - 10)
      #expect(silences.prefix(2) == [0, 0])
      #expect(abs(silences[2] - expected) < 0.3)
    }
  }

  // MARK: Intervals

  @Test func anIntervalKeepsTheMachinesOfItsNodes() throws {
    let whole = try SpecLoader.parse(
      Self.threeRegions,
      overrides: [
        "duration=3min", "system=geo-raft", "spot={start_up: 1s, pools: [{instance: r5.large}]}",
        "group.overrides=[{nodes: us-west-2.0, instance: r5.large}, {nodes: eu-central-1.0, priority: 0}]",
        "fleet={observers: {us-east-1: 2}, overrides: [{nodes: us-east-1.o1, instance: r5.large, market: on-demand}]}",
        "faults=[{at: 10s, add: us-west-2, as: learner, market: spot}]",
      ]
    ).spec
    let part = try RunExcerpt.spec(
      of: .seconds(120)..<TimeSpan.seconds(130), in: whole, scratch: "\(run.scratch.path)/past")
    func describe(_ placement: Placement) -> String { "\(placement.instance) \(placement.market.rawValue)" }
    #expect(
      part.nodes.map { describe($0.placement) } == [
        "m5.large on-demand", "r5.large on-demand", "m5.large on-demand", "m5.large spot",
      ])
    #expect(part.nodes.map(\.overrides.effectivePriority) == [1, 1, 0, 1])
    #expect(part.initialFleet.map { describe($0.placement) } == ["c5.large spot", "r5.large on-demand"])
  }
}

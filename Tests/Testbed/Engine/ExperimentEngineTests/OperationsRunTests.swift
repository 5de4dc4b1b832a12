import Foundation
import Raft
import RaftExperiment
import RaftRecomputation
import RaftTraces
import RaftVerification
import RaftWorkload
import TestSupport
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// What operators do to a group, and what a run says of it.
@Suite final class OperationsRunTests {
  private static let regions = """
    name: regions
    duration: 30s
    warmup: 3s
    sites: [us-east-1, us-west-2, eu-central-1]
    group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
    spot: {start_up: 1s}
    workload: [{mix: ycsb-a, rate: 60/s, keys: {count: 100}}]
    """
  private static let zones = """
    name: zones
    duration: 25s
    warmup: 3s
    sites: [us-east-1]
    zones: 3
    group: {voters: {us-east-1: 3}, leader: us-east-1}
    spot: {start_up: 1s}
    costs: {}
    workload: [{mix: ycsb-a, rate: 60/s, keys: {count: 100}}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func tolerance(at second: Double, _ outcome: RunOutcome) throws -> Int? {
    try #require(outcome.read(ToleranceRow.self).last { $0.at.seconds <= second }).tolerance
  }

  /// The zones of the instances that are left at the end, sorted.
  private func finalZones(_ outcome: RunOutcome) throws -> [String] {
    try outcome.read(CostRow.self).filter { $0.kind == .instance && $0.endedBy == "end-of-run" }.compactMap(\.zone)
      .sorted()
  }

  // MARK: Operations

  @Test(arguments: 1...3) func onlyThePowerLossOfTheBundledSpecIsAnOutage(seed: Int) throws {
    let text = try String(contentsOfFile: Checkout.path("experiments/operations.yaml"), encoding: .utf8)
    let outcome = try run(text, "seed=\(seed)")
    #expect(outcome.faults.injected == 6 && outcome.remarks == [])
    let before = try outcome.read(LatencyRow.self).filter { (3..<41).contains($0.intended.seconds) }
    #expect(before.count > 7_000 && before.allSatisfy { $0.outcome == .ok && $0.latency < .milliseconds(300) })
    let outages = try outcome.read(OutageRow.self)
    #expect(outages.count == 2 && outages.allSatisfy { $0.start.seconds > 41.9 && $0.duration > .seconds(3) })
    #expect(try [4, 6, 9, 16, 24, 34, 43, 59].map { try tolerance(at: $0, outcome) } == [1, 0, 1, 0, 1, 1, nil, 1])
  }

  @Test func aStoppedLeaderTransfersLeadership() throws {
    let outcome = try run(Self.regions, "faults=[{at: 10s, stop: leader, for: 10ms}]")
    #expect(try outcome.read(ElectionRow.self).map(\.trigger) == [.initial, .transfer])
    #expect(outcome.summary.sites.allSatisfy { $0.unavailable.any == .zero })
    // It restarts although `for` ended before it had exited.
    #expect(outcome.summary.tolerance?.final == 1)
  }

  /// Followers still name the old leader for a while, and its last replies are in flight.
  @Test(arguments: 1...3) func clientsDoNotReturnToAStoppedLeader(seed: Int) throws {
    let outcome = try run(
      Self.regions, "faults=[{from: 5s, every: 4s, until: 26s, stop: leader, for: 2s}]", "workload[0].rate=300/s",
      "seed=\(seed)")
    #expect(try outcome.read(LatencyRow.self).allSatisfy { $0.intended.seconds < 3 || $0.latency < .seconds(1) })
  }

  @Test func aDrainOutlastsAShortDuration() throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, drain: us-east-1a, for: 100ms}]")
    #expect(try outcome.faults.injected == 1 && !finalZones(outcome).contains("us-east-1a"))
  }

  @Test(arguments: [("[follower, follower]", 0), ("all", nil)] as [(String, Int?)])
  func votersWithFullDisksCannotTakeOver(target: String, expected: Int?) throws {
    #expect(try tolerance(at: 15, run(Self.zones, "faults=[{at: 5s, disk: \(target), problem: full}]")) == expected)
  }

  @Test(arguments: ["crash", "revoke"]) func aDeadVoterIsReplacedInItsZone(fault: String) throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, \(fault): us-east-1.1}, {at: 8s, replace: us-east-1.1}]")
    #expect(try tolerance(at: 7, outcome) == 0 && tolerance(at: 15, outcome) == 1)
    #expect(try finalZones(outcome) == ["us-east-1a", "us-east-1b", "us-east-1c"])
  }

  @Test(arguments: ["us-east-1.1", "us-east-1.2", "leader", "follower"], 1...2)
  func addingAVoterAndRemovingAnotherKeepsThreeZones(removed: String, seed: Int) throws {
    let faults = "faults=[{at: 5s, add: us-east-1}, {at: 15s, remove: \(removed)}]"
    #expect(try finalZones(run(Self.zones, faults, "seed=\(seed)")) == ["us-east-1a", "us-east-1b", "us-east-1c"])
  }

  @Test func aMemberIsAddedInAZone() throws {
    #expect(try finalZones(run(Self.zones, "faults=[{at: 5s, add: us-east-1c}]")).count { $0 == "us-east-1c" } == 2)
  }

  @Test(arguments: ["{name: none}", "{name: static, epoch: 1s}"]) func aDrainMovesEveryRoleAndKeepsNewNodesOut(
    policy: String
  )
    throws
  {
    let outcome = try run(
      Self.zones, "system=geo-raft", "group.learners={us-east-1: 1}", "policy=\(policy)",
      "fleet={market: on-demand, observers: {us-east-1: 2}, secretaries: {us-east-1: 1}}",
      "faults=[{at: 5s, drain: us-east-1a}, {at: 15s, add: us-east-1}]")
    let zones = try finalZones(outcome)
    #expect(zones.count >= 7 && !zones.contains("us-east-1a"))
    let drain = try #require(outcome.read(FaultRow.self).first)
    #expect(drain.outcome == .injected && drain.detail?.split(separator: " ").count == 5)
    #expect(outcome.summary.total?.ok == outcome.summary.total?.offered && outcome.summary.tolerance?.lowest == 1)
  }

  @Test(arguments: [("", FaultOutcome.failed), (", for: 6s", .injected)])
  func aDrainedZoneReopensAfterItsTime(span: String, expected: FaultOutcome) throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, drain: us-east-1a\(span)}, {at: 15s, add: us-east-1a}]")
    #expect(try outcome.read(FaultRow.self).map(\.outcome) == [.injected, expected])
  }

  @Test func partitioningTheLeaderCutsItOffFromItsOwnSite() throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, partition: leader, for: 12s}]")
    #expect(try outcome.read(FaultRow.self).first?.resolved == "us-east-1.0 | us-east-1")
    #expect(try outcome.read(ElectionRow.self).last?.trigger == .partition)
    #expect(try tolerance(at: 15, outcome) == 0 && tolerance(at: 24, outcome) == 1)
  }

  /// The leader is in zone a. With one slow follower it still has a fast quorum; with a slow path of its own, clients wait too.
  @Test(arguments: [("us-east-1b", 0.0), ("[us-east-1b, us-east-1c]", 100), ("us-east-1a", 200)])
  func aLinkFaultDelaysOnlyTheZonesPaths(zones: String, expected: Double) throws {
    let outcome = try run(
      Self.zones, "faults=[{at: 5s, link: {from: \(zones), both_ways: true, delay: 50ms}, for: 10s}]")
    func median(_ times: Range<Double>) throws -> Double {
      let writes = try outcome.read(LatencyRow.self).filter {
        $0.operation == .update && times.contains($0.intended.seconds)
      }
      return writes.map(\.latency.milliseconds).sorted()[writes.count / 2]
    }
    #expect(try (expected..<expected + 30).contains(median(7..<14)) && median(17..<25) < 10)
  }

  @Test(arguments: 1...6) func aRoleSelectsANodeThatIsUp(seed: Int) throws {
    let faults = "faults=[{at: 5s, crash: follower}, {at: 6s, partition: [[follower], [leader]], for: 4s}]"
    let targets = try run(Self.zones, faults, "seed=\(seed)", "duration=12s").read(FaultRow.self).compactMap(
      \.resolved)
    #expect(targets.count == 2 && !targets[1].contains(targets[0]))
  }

  @Test func theRolesOfAListAreDifferentNodes() throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, pause: [any, any, leader], for: 1s}]")
    #expect(try Set(outcome.read(FaultRow.self).compactMap(\.resolved)).count == 3)
    let both = try run(Self.zones, "faults=[{at: 5s, pause: [follower, follower], for: 1s}]")
    #expect(try both.read(FaultRow.self).compactMap(\.resolved).sorted() == ["us-east-1.1", "us-east-1.2"])
  }

  @Test(arguments: [
    ("drain: us-east-1", "one of the zones"), ("drain: us-east-1d", "one of the zones"),
    ("remove: all", "needs a voter"),
    ("stop: [leader, leader]", "a second time"), ("add: us-east-1d", "us-east-1c"),
    ("link: {from: us-east-1a, bandwidth: 1Mbps}", "share its links"), ("restart: [all, leader]", "has no role"),
  ])
  func anImpossibleOperationIsRejected(fault: String, message: String) {
    let error = #expect(throws: SpecError.self) {
      try SpecLoader.parse(Self.zones, overrides: ["faults=[{at: 5s, \(fault)}]"])
    }
    #expect(error?.problems.contains { $0.description.contains(message) } == true, "\(error?.problems ?? [])")
  }

  // MARK: What a run says

  @Test func aSiteThatIsCutOffHasItsOwnOutage() throws {
    let outcome = try run(Self.regions, "faults=[{at: 5s, partition: eu-central-1, for: 15s}]")
    #expect(outcome.summary.unavailable == .zero)
    #expect(outcome.summary.sites.map { Int($0.unavailable.writes.seconds / 15) } == [0, 0, 1])
    #expect(outcome.remarks.first { $0.is(.siteOutage) }?["site"] == .text("eu-central-1"))
    #expect(try Set(outcome.read(SiteOutageRow.self).map(\.site)) == ["eu-central-1"])
  }

  @Test(arguments: 1...3) func theAftermathOfAnElectionIsNoSiteOutage(seed: Int) throws {
    let outcome = try run(Self.regions, "faults=[{at: 10s, crash: leader, restart_after: 5s}]", "seed=\(seed)")
    #expect(outcome.summary.sites.allSatisfy { $0.unavailable.any > .seconds(1) } && outcome.remarks == [])
  }

  @Test func votersThatStayDeadGetARemark() throws {
    let faults = "faults=[{at: 5s, revoke: us-east-1.3}, {at: 10s, revoke: us-east-1.4}]"
    let outcome = try run(Self.zones, "group.voters={us-east-1: 5}", faults)
    let remark = try #require(outcome.remarks.first { $0.is(.toleranceReduced) })
    #expect(remark["voters"] == .list(["us-east-1.3", "us-east-1.4"]) && remark["duration_s"] == .number(15))
    #expect(outcome.summary.tolerance?.noSpare == .seconds(15) && outcome.summary.tolerance?.noQuorum == .zero)
  }

  @Test func theRemarkNamesEveryVoterBehindItsFigure() throws {
    let faults = "faults=[{at: 5s, revoke: us-east-1.3}, {at: 20s, revoke: us-east-1.4}]"
    let outcome = try run(Self.zones, "group.voters={us-east-1: 5}", faults)
    let remark = try #require(outcome.remarks.first { $0.is(.toleranceReduced) })
    #expect(remark["voters"] == .list(["us-east-1.3", "us-east-1.4"]))
    #expect(remark["duration_s"] == .number(5) && remark["tolerance"] == .number(0))
  }

  @Test func aPolicyIsNotToldToCountOnAStalledVoter() throws {
    let outcome = try run(
      Self.regions, "policy={name: static, epoch: 5s, record: true}",
      "faults=[{at: 6s, disk: eu-central-1.0, problem: stall}, {at: 18s, crash: us-west-2.0}]")
    let observations = try String(contentsOfFile: "\(outcome.directory)/observations.jsonl", encoding: .utf8)
    let told = observations.matches(of: /"failure_tolerance": ?(\d)/).map { Int($0.1) }
    #expect(told.suffix(5) == [1, 0, 0, 0, 0])
    #expect(try tolerance(at: 15, outcome) == 0 && tolerance(at: 19, outcome) == nil)
    #expect(outcome.remarks.contains { $0.is(.quorumLost) })
  }

  @Test(arguments: ["problem: stall", "problem: slow, slower_by: 10s"])
  func aBadDiskCountsWhileNothingIsWritten(problem: String) throws {
    let outcome = try run(
      Self.zones, "workload[0].mix=read-only", "faults=[{at: 5s, disk: us-east-1.2, \(problem), for: 10s}]")
    #expect(try [4, 10, 20].map { try tolerance(at: $0, outcome) } == [1, 0, 1])
  }

  @Test(arguments: [
    ("crash: [follower, follower]", 22.0), ("partition: [[us-east-1.0], [us-east-1.1], [us-east-1.2]]", 15),
  ])
  func aRunThatEndsWithoutAQuorumSaysSo(fault: String, start: Double) throws {
    let outcome = try run(Self.zones, "faults=[{at: \(start)s, \(fault)}]")
    let figures = try #require(outcome.summary.tolerance)
    #expect(figures.endsWithoutQuorum && abs(figures.noQuorum.seconds - (25 - start)) < 1.5)
    #expect(outcome.remarks.contains { $0.is(.quorumLost) } && !outcome.remarks.contains { $0.is(.toleranceReduced) })
  }

  @Test(arguments: [("[follower, follower, follower]", 1), ("[leader, us-east-1.0]", 0), ("[us-east-1, follower]", 1)])
  func anItemOfAListThatFindsNoNodeIsSkipped(list: String, misses: Int) throws {
    let outcome = try run(Self.zones, "faults=[{at: 5s, pause: \(list), for: 1s}]", "duration=12s")
    #expect(try outcome.read(FaultRow.self).count { $0.outcome == .skipped } == misses)
    #expect(outcome.faults.injected == 1 - misses && outcome.remarks.count { $0.is(.faultMissed) } == misses)
  }

  @Test(arguments: [("from: [us-east-1, us-west-2a]", false), ("from: [us-east-1, us-west-2a], to: us-east-1", true)])
  func aZoneInALinkFaultLeavesTheMeaningOfSites(links: String, slowsTheSite: Bool) throws {
    let outcome = try run(
      Self.zones, "sites=[us-east-1, us-west-2]", "faults=[{at: 0s, link: {\(links), delay: 100ms}}]",
      "workload[0].rate={us-east-1: 60/s}", "duration=10s")
    let median = try #require(outcome.summary.total?.latencies).p50
    #expect((median > .milliseconds(100)) == slowsTheSite)
  }

  @Test func aPhaseWithARateOfZeroStartsNothing() throws {
    let outcome = try run(Self.zones, "workload=[{rate: 50/s}, {from: 10s, rate: 0/s}, {from: 20s, rate: 50/s}]")
    let starts = try outcome.read(LatencyRow.self).map(\.intended.seconds)
    #expect(!starts.contains { (10..<20).contains($0) } && starts.count { $0 >= 20 } > 200)
    #expect(outcome.summary.unavailable == .zero && outcome.summary.tolerance?.lowest == 1)
  }

  @Test func spotVotersAreBilledIfTheyHavePrices() throws {
    let text = Self.regions.replacing("leader: us-east-1", with: "market: spot")
    #expect(try run(text).totals.cost > 0 && run(text, "costs=none").totals.cost == 0)
    let unpriced = try SpecLoader.parse(text, overrides: ["resources=ideal"])
    #expect(unpriced.spec.costs == nil && unpriced.warnings.contains { $0.key == "costs" })
  }

  /// Observers that are a third busy can serve the backlog of an election long before its deadline.
  @Test(arguments: TestEffort.choose(short: [3], full: [1, 2, 3, 5])) func readsOutlastAnElection(seed: Int) throws {
    let outcome = try run(
      """
      name: backlog
      duration: 26s
      record: {history: false}
      system: geo-raft
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 2, us-west-2: 2, eu-central-1: 1}, leader: us-east-1, election_timeout: [3s, 4s]}
      resources: t3.micro
      fleet: {instance: t3.micro, observers: {us-east-1: 5, us-west-2: 5, eu-central-1: 5}}
      spot: {start_up: 0s}
      workload: [{mix: {update: 22, read: 1000}, value: 32KiB, keys: {count: 20}, trace: [[0s, 5/s], [5s, 1022/s]]}]
      faults: [{at: 10s, crash: leader}]
      """, "seed=\(seed)")
    #expect(outcome.summary.unavailable > .seconds(3) && outcome.summary.total?.failed == 0)
  }

  /// Each of 20 observers gets a bundle only every two seconds.
  @Test func weightsKeepTheBytesOfALargeFleet() throws {
    func bytes(_ resolution: String) throws -> Double {
      let spec = try SpecLoader.parse(
        Self.regions,
        overrides: [
          "duration=20s", "resolution=\(resolution)", "system=geo-raft", "fleet={observers: {us-west-2: 20}}",
          "workload=[{mix: {read: 99, update: 1}, rate: {us-west-2: 1000/s}, keys: {count: 100}}]",
          "record={latency: none, history: false}", "start=cold", "spot={start_up: 0s}",
        ]
      ).spec
      let outcome = try ExperimentRun(spec, directory: "\(run.scratch.path)/\(resolution)").run()
      let rows = try outcome.read(TrafficRow.self).filter { $0.start.seconds >= 10 }
      return Double(rows.reduce(0) { $0 + $1.counters.wanBytesOut })
    }
    #expect(try abs(bytes("15ms") / bytes("none") - 1) < 0.1)
  }
}

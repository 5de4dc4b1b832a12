import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Members with their own machine, market and priority.
@Suite final class MemberOverrideTests {
  private static let text = """
    name: members
    duration: 90s
    warmup: 3s
    sites: [us-west-2, us-east-1, us-east-2]
    group:
      voters: {us-west-2: 1, us-east-1: 1, us-east-2: 1}
      overrides:
        - {nodes: us-west-2, instance: t3.micro, market: spot, priority: 0}
        - {nodes: us-east-1.0, priority: 2}
    spot: {start_up: 2s}
    workload: [{sites: [us-east-1], mix: ycsb-a, rate: 40/s, keys: {count: 100}}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func instances(_ outcome: RunOutcome, at site: String) throws -> [String] {
    try outcome.read(CostRow.self).filter { $0.kind == .instance && $0.site == site }.map {
      "\($0.detail) \($0.market ?? "")"
    }
  }

  private func leaders(_ outcome: RunOutcome) throws -> [String] { try outcome.read(ElectionRow.self).map(\.newLeader) }

  @Test(arguments: ["static", "target-tracking"]) func aVoterThatFillsAVacancyGetsItsSitesType(policy: String) throws {
    let outcome = try run(
      Self.text, "system=geo-raft", "policy={name: \(policy), epoch: 10s}",
      "group.overrides=[{nodes: us-east-2, instance: r5.large}]", "faults=[{at: 10s, remove: us-east-2.0}]")
    #expect(try instances(outcome, at: "us-east-2") == ["r5.large on-demand", "r5.large on-demand"])
  }

  @Test func eachMemberHasItsOwnMachineAndBill() throws {
    let outcome = try run(Self.text)
    #expect(try instances(outcome, at: "us-west-2") == ["t3.micro spot"])
    #expect(try instances(outcome, at: "us-east-1") == ["m5.large on-demand"])
    #expect(try leaders(outcome) == ["us-east-1.0"])
  }

  /// With the other follower down, each write needs the tie-breaker's disk, which takes 87 Mbit/s.
  @Test func theMachineLimitsThatMember() throws {
    let load = ["duration=15s", "workload[0]={mix: write-only, clients: 40, value: 256KiB, keys: {count: 10}}"]
    func goodput(_ type: String) throws -> Int {
      let outcome = try run(
        Self.text, load[0], load[1], "group.overrides[0].instance=\(type)", "record.history=false",
        "faults=[{at: 1s, crash: us-east-2.0}]")
      return try #require(outcome.summary.total).good
    }
    let (small, large) = (try goodput("t3.micro"), try goodput("m5.large"))
    #expect(small < 12 * 45 && large > 2 * small)
  }

  @Test(arguments: ["static", "autopilot"], ["", ", notice: 20s"])
  func aSuccessorInheritsEverything(policy: String, notice: String) throws {
    let outcome = try run(
      Self.text, "policy={name: \(policy), epoch: 10s}", "duration=150s",
      "faults=[{at: 10s, revoke: us-west-2.0\(notice)}, {at: 60s, revoke: us-east-1.0\(notice)}]")
    // A voter that cannot wait gets an on-demand instance after a revocation in its pool.
    let successor = policy == "static" ? "t3.micro spot" : "t3.micro on-demand"
    #expect(try instances(outcome, at: "us-west-2") == ["t3.micro spot", successor])
    #expect(try instances(outcome, at: "us-east-1") == ["m5.large on-demand", "m5.large on-demand"])
    #expect(try leaders(outcome).last == "us-east-1.1")
    // With a notice, leadership leaves once and returns once.
    if !notice.isEmpty { #expect(try leaders(outcome).count <= 3 && outcome.summary.unavailable == .zero) }
  }

  @Test(arguments: 1...6) func leadershipReturnsAfterACrash(seed: Int) throws {
    let outcome = try run(Self.text, "seed=\(seed)", "faults=[{at: 10s, crash: leader, restart_after: 20s}]")
    let elections = try outcome.read(ElectionRow.self)
    #expect(elections.last { $0.won.seconds < 16 }?.newLeader == "us-east-2.0")
    let last = try #require(elections.last)
    #expect(last.newLeader == "us-east-1.0" && last.trigger == .transfer && (34..<36).contains(last.won.seconds))
  }

  /// It is up for 15 s at a time, which is less than its second wait.
  @Test func aPreferredLeaderThatFlapsStopsTakingOver() throws {
    let outcome = try run(Self.text, "duration=300s", "faults=[{every: 20s, crash: us-east-1.0, restart_after: 5s}]")
    #expect(try outcome.read(ElectionRow.self).count { $0.trigger == .crash } == 2)
  }

  /// It returns after waits of 4 and 16 s, but its third wait is longer than it stays healthy.
  @Test func soDoesOneWhoseDiskKeepsStalling() throws {
    let outcome = try run(
      Self.text, "duration=400s", "faults=[{every: 60s, disk: us-east-1.0, problem: stall, for: 8s}]")
    #expect(try leaders(outcome).count { $0 == "us-east-1.0" } == 3)
  }

  @Test func aVoterThatIsTooDistantForATransferCausesNoOutage() throws {
    let outcome = try run(
      Self.text, "start=cold", "group.leader=us-east-2", "group.overrides=[{nodes: us-west-2, priority: 2}]",
      "links.overrides=[{from: us-west-2, both_ways: true, delay: 300ms}]")
    #expect(try leaders(outcome) == ["us-east-2.0"] && outcome.summary.unavailable == .zero)
  }

  @Test func aSampledRunWaitsForTheTakeover() throws {
    let faults =
      "faults=[{at: 1min, crash: leader, restart_after: 5min}, {at: 7min, crash: leader, restart_after: 5min}]"
    let returns = try ["none", "auto"].map { sampling in
      try run(Self.text, "duration=20min", "sampling=\(sampling)", "record.history=false", faults).read(
        ElectionRow.self
      )
      .filter { $0.newLeader == "us-east-1.0" }.map(\.won.seconds)
    }
    #expect(
      returns[0].count == 3 && returns[1].count == 3 && zip(returns[0], returns[1]).allSatisfy { abs($0 - $1) < 2 })
  }

  @Test func aFleetStaysOffTheTieBreakersType() throws {
    let outcome = try run(
      Self.text, "system=geo-raft", "policy={name: risk-aware, epoch: 10s}", "clients.read_from=nearest",
      "workload[0]={mix: read-only, rate: 60000/s, value: 4KiB, keys: {count: 100}}", "resolution=auto",
      "record={history: false, latency: none}")
    let fleet = try outcome.read(CostRow.self).filter { $0.kind == .instance && $0.item.contains(".o") }
    #expect(!fleet.isEmpty && fleet.allSatisfy { $0.detail != "t3.micro" })
  }

  /// The logs tie, and the lowest ID is the most distant.
  @Test(arguments: ["remove: leader", "stop: leader", "revoke: leader, notice: 5s"], [1, 3])
  func theSuccessorIsTheNearestVoter(fault: String, votersAtHome: Int) throws {
    let outcome = try run(
      """
      name: successor
      duration: 30s
      sites: [ap-southeast-2, us-west-2, us-east-2, us-east-1]
      group: {voters: {ap-southeast-2: 1, us-west-2: 1, us-east-2: 1, us-east-1: \(votersAtHome)}, leader: us-east-1}
      workload: [{sites: [us-east-1], mix: ycsb-b, rate: 5/s}]
      faults: [{at: 15s, \(fault)}]
      """)
    #expect(
      try outcome.read(ElectionRow.self).map(\.newSite) == ["us-east-1", votersAtHome > 1 ? "us-east-1" : "us-east-2"])
  }

  /// At 9.99 s the silence cannot be known yet, so the first transfer fails.
  @Test(arguments: [
    ("9.8s", "stop: leader"), ("9.8s", "revoke: leader, notice: 8s"), ("9.99s", "revoke: leader, notice: 8s"),
  ])
  func aNearestVoterThatHasJustGoneSilentCostsNoElection(silentFrom: String, fault: String) throws {
    let outcome = try run(
      Self.text, "duration=25s", "group.overrides=[]", "group.leader=us-east-1",
      "group.voters={us-east-1: 1, us-east-2: 1, us-west-2: 3}",
      "faults=[{at: \(silentFrom), pause: us-east-2.0, for: 12s}, {at: 10s, \(fault)}]")
    #expect(try outcome.read(ElectionRow.self).map(\.trigger) == [.initial, .transfer])
  }

  @Test(arguments: [
    ("group.overrides[0].nodes=us-west-2.1", "expected a site or a member"),
    ("group.overrides[0].instance=t3.mikro", "did you mean t3.micro?"),
    ("group.overrides[0].priority=256", "255"), ("group.overrides[0]={nodes: us-west-2}", "found no property"),
    ("system=multi-raft", "expected one group"), ("budget.total=5", "found spot together with a budget"),
  ])
  func mistakesAreNamed(option: String, message: String) {
    let error = #expect(throws: (any Error).self) { try SpecLoader.parse(Self.text, overrides: [option]) }
    #expect(error.map { "\($0)" }?.contains(message) == true)
  }
}

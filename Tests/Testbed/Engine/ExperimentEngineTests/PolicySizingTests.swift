import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces
import Testing

/// Policies' observations and hires, in whole runs.
@Suite struct PolicySizingTests {
  private struct Seen: Decodable {
    struct Node: Decodable {
      var role: String
      var market: String
      var cpuBusyRatio: Double
      var egressBusyRatio: Double
      var capacityUsedRatio: Double
      var readsPerSecond: Double
    }
    struct Event: Decodable { var kind: String }

    var decision: Int
    var trigger: String
    var nodes: [Node]
    var events: [Event]
  }

  /// Three voters, each of which can serve about 30 of the 100 reads per second.
  private func run(_ overrides: [String], in scratch: borrowing Scratch) throws -> (outcome: RunOutcome, seen: [Seen]) {
    let text = """
      name: sizing
      duration: 60s
      system: geo-raft
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      resources: {preset: m5.large, egress: 1Mbps}
      spot: {start_up: 1s, boot: 1s}
      costs: {on_demand: 0.1}
      policy: {name: reactive, epoch: 5s, record: true}
      workload: [{mix: read-only, rate: 100/s, arrival: constant, keys: {count: 2}, value: 4KiB}]
      record: {latency: none, history: false}
      """
    let spec = try SpecLoader.parse(text, overrides: overrides).spec
    let outcome = try ExperimentRun(spec, directory: "\(scratch.path)/\(UUID())").run()
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    let lines = try String(contentsOfFile: outcome.directory + "/observations.jsonl", encoding: .utf8)
    return (outcome, try lines.split(separator: "\n").map { try decoder.decode(Seen.self, from: Data($0.utf8)) })
  }

  @Test(
    "Observers are sized for all reads when voters get none", arguments: ["reactive", "budget", "spot-diversified"])
  func idleVoters(policy: String) throws {
    let scratch = try Scratch()
    let seen = try run(["policy.name=\(policy)", "fleet={observers: {us-east-1: 1}, instance: m5.large}"], in: scratch)
      .seen
    let observers = try #require(seen.last).nodes.filter { $0.role == "observer" }
    #expect(observers.reduce(0) { $0 + $1.readsPerSecond } > 95 && observers.allSatisfy { $0.capacityUsedRatio < 0.9 })
  }

  @Test(
    "With leader-only, observers are hired only for reads that they may serve", arguments: ["linearizable", "local"])
  func leaderOnly(read: String) throws {
    let scratch = try Scratch()
    let seen = try run(["duration=20s", "clients.read_from=leader-only", "workload[0].read=\(read)"], in: scratch).seen
    #expect(seen.flatMap(\.nodes).contains { $0.role == "observer" } == (read == "local"))
  }

  @Test("The capacity in use predicts the saturation throughput", arguments: ["none", "{epoch: 30s, window: 1s}"])
  func capacity(sampling: String) throws {
    let scratch = try Scratch()
    func node(_ load: String, _ more: [String]) throws -> Seen.Node {
      let common = [
        "group.voters={us-east-1: 1}", "policy.name=static",
        "resources={preset: m5.large, cpu_per_turn: 5ms, cpu_per_operation: 200us}",
        "workload=[{mix: read-only, read: local, \(load), keys: {count: 2}, value: 16B}]",
      ]
      return try #require(try run(common + more, in: scratch).seen.last?.nodes.first)
    }
    let saturated = try node("clients: 256", ["duration=7s", "policy.epoch=3s"])
    let light = try node(
      "rate: 300/s, arrival: constant", ["duration=61s", "policy.epoch=30s", "sampling=\(sampling)"])
    #expect(saturated.capacityUsedRatio > 0.95 && light.cpuBusyRatio > 0.9)
    #expect(abs(light.readsPerSecond / light.capacityUsedRatio / saturated.readsPerSecond - 1) < 0.05)
  }

  @Test("A state transfer to another site is not load", arguments: ["target-tracking", "reactive"])
  func transfer(policy: String) throws {
    let scratch = try Scratch()
    let seen = try run(
      [
        "policy.name=\(policy)", "sites=[us-east-1, us-east-2]", "group.voters={us-east-1: 1}",
        "clients.read_from=nearest", "start=cold",
        "workload[0].rate={us-east-1: 10/s}", "workload[0].keys.count=400", "duration=30s",
        "fleet={observers: {us-east-2: 1}, instance: m5.large}",
      ], in: scratch
    ).seen
    let voter = seen.flatMap(\.nodes).filter { $0.role == "voter" }
    #expect(voter.contains { $0.egressBusyRatio > 0.8 } && voter.allSatisfy { $0.capacityUsedRatio < 0.5 })
    #expect(seen.allSatisfy { $0.nodes.count <= 2 })
  }

  private static let learners = ["system=raft", "clients.read_from=nearest", "policy.learners=spot"]

  @Test("Learners are bought on spot next to on-demand voters", arguments: [[], ["budget.total=10"]])
  func spotLearners(budget: [String]) throws {
    let scratch = try Scratch()
    let nodes = try #require(try run(Self.learners + budget, in: scratch).seen.last).nodes
    #expect(Set(nodes.map { "\($0.role) \($0.market)" }) == ["voter on-demand", "learner spot"])
    #expect(nodes.allSatisfy { $0.readsPerSecond > 0 })
  }

  @Test("Spot learners are dismissed when the budget no longer covers them")
  func shedsLearners() throws {
    let scratch = try Scratch()
    // The voters cost 0.01 USD, and a learner 0.006 USD per minute.
    let (outcome, seen) = try run(
      Self.learners + [
        "duration=120s", "spot.price={model: constant, usd_per_hour: 0.36}", "budget.total=0.018",
        "costs.transfer=false", "costs.disk=none",
      ], in: scratch)
    #expect(seen.contains { $0.nodes.count == 4 } && seen.last?.nodes.count == 3)
    #expect(try rows(CostRow.self, outcome).reduce(0) { $0 + $1.cost } <= 18_000_000)
    #expect(outcome.remarks.contains { $0.is(.budgetDismissals) && $0["count"] == .number(1) })
  }

  private func external(_ script: String, _ keys: String, in scratch: borrowing Scratch) throws -> [String] {
    let path = scratch.path + "/policy.sh"
    try script.write(toFile: path, atomically: false, encoding: .utf8)
    return [
      "workload[0].rate=1/s", "policy={name: external, epoch: 20s, timeout: 60s, command: [sh, \(path)], \(keys)}",
    ]
  }

  @Test("Voters are replaced on behalf of an external policy, which is not woken and misses no event")
  func externalVoters() throws {
    let scratch = try Scratch()
    let policy = try external("while read -r line; do echo '[]'; done", "voters: keep", in: scratch)
    let (outcome, seen) = try run(policy + ["faults=[{at: 5s, revoke: follower}]"], in: scratch)
    #expect(try rows(ActionRow.self, outcome).map { "\($0.action ?? "") \($0.outcome)" } == ["replace-voter done"])
    #expect(seen.map(\.trigger) == ["epoch", "epoch"] && seen.map(\.decision) == [0, 1])
    #expect(seen.first?.events.contains { $0.kind == "start" } == true)
    #expect(throws: PolicyStartFailure.self) {
      try run(external("exit 1", "voters: keep, fallback: true", in: scratch), in: scratch)
    }
  }

  @Test(
    "A command's rejected request gets one stand-in until spot capacity returns",
    arguments: [#""hire","role":"observer""#, #""add-learner""#], ["start", "start, rejection"])
  func externalFallback(action: String, wake: String) throws {
    let scratch = try Scratch()
    let script = """
      while read -r line; do case "$line" in
        *'"trigger":"epoch"'*) echo '[]';;
        *) echo '[{"action":\(action),"site":"us-east-1","instance":"c5.large","market":"spot","reason":"r"}]';;
      esac; done
      """
    let drought = "spot.revocation={model: trace, replays: availability, steps: [[0s, 0], [100s, 1]]}"
    let policy = try external(script, "fallback: true, wake: [\(wake)]", in: scratch)
    let (outcome, seen) = try run(policy + [drought, "duration=400s"], in: scratch)
    let bought = try rows(CostRow.self, outcome).filter { $0.role == .observer || $0.role == .learner }
    #expect(bought.compactMap(\.market).sorted() == ["on-demand", "spot"] && seen.last?.nodes.count == 4)
    #expect(bought.first { $0.market == "on-demand" }?.end?.seconds ?? 400 < 350)
  }

  private static let smallFleet = [
    "instance_types=[{name: small, on_demand: 0.01, egress: 300kbps}]", "fleet.instance=small",
  ]

  @Test(arguments: ["reactive", "budget", "target-tracking"])
  func smallObserversAreHiredInNumbersThatCanTakeTheLeadersReads(policy: String) throws {
    let scratch = try Scratch()
    let (outcome, _) = try run(Self.smallFleet + ["policy.name=\(policy)", "workload[0].rate=26/s"], in: scratch)
    let hired = try rows(InstanceRow.self, outcome)
    let first = hired.filter { $0.requested == hired[0].requested }
    #expect(first.count >= 3 && first.allSatisfy { $0.role == .observer })
    // Only the baselines' `fan_out` justifies a secretary without writes.
    #expect(hired.allSatisfy { $0.role == .observer } || hired.count { $0.role == .observer } + 2 >= 8)
    #expect(outcome.summary.total?.ok == outcome.summary.total?.offered)
  }

  @Test func aVoterIsNotMovedToTheFleetsSmallerType() throws {
    let scratch = try Scratch()
    let (outcome, _) = try run(
      Self.smallFleet + ["policy.voters=keep", "workload[0].rate=2/s", "faults=[{at: 12s, revoke: follower}]"],
      in: scratch)
    #expect(
      try rows(CostRow.self, outcome).filter { $0.role == .voter }.map(\.detail) == Array(repeating: "custom", count: 4)
    )
  }

  @Test func aNewGroupGetsItsKeysEvenIfAPartTakesLongerThanTheFirstTimeout() throws {
    let scratch = try Scratch()
    let (outcome, _) = try run(
      [
        "system=multi-raft", "policy.name=multi-raft", "policy.groups=2", "workload[0].rate=26/s",
        "workload[0].keys.count=100",
      ],
      in: scratch)
    #expect(try rows(ActionRow.self, outcome).first?.outcome == .done)
  }

  @Test(
    "No observer is dismissed while reads wait for a quorum", arguments: ["reactive", "risk-aware"],
    ["{at: 10s, pause: leader, for: 9s}", "{at: 10s, pause: follower, for: 9s}"])
  func outage(policy: String, fault: String) throws {
    let scratch = try Scratch()
    let overrides = [
      "duration=19s", "group.voters.us-east-1=2", "fleet.observers.us-east-1=1", "policy.name=\(policy)",
      "policy.epoch=2s", "faults=[\(fault)]",
    ]
    let result = try run(overrides, in: scratch)
    #expect(result.seen.last?.nodes.allSatisfy { $0.readsPerSecond == 0 } == true)
    #expect(try rows(ActionRow.self, result.outcome).allSatisfy { $0.action != "dismiss" })
  }

  @Test(
    "Observers that get no reads cause a warning", arguments: ["leader", "leader-only"], ["linearizable", "local"])
  func unusedObservers(route: String, read: String) throws {
    let text = """
      {name: unused, duration: 10s, system: geo-raft, sites: [us-east-1], group: {voters: {us-east-1: 3}},
       fleet: {observers: {us-east-1: 1}}, clients: {read_from: \(route)}, workload: [{rate: 9/s, read: \(read)}]}
      """
    let warns = try SpecLoader.parse(text).warnings.contains { $0.key == "fleet.observers" }
    #expect(warns == (route == "leader-only" && read == "linearizable"))
  }
}

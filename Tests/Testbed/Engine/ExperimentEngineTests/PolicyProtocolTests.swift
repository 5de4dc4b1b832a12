import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// A test policy that wakes for every event and records its observations. Only the run's thread uses it.
final class RecordingPolicy: MembershipPolicy, @unchecked Sendable {
  private(set) var seen: [Observation] = []
  private let script: (Observation) -> [RaftPolicies.Action]

  init(_ script: @escaping (Observation) -> [RaftPolicies.Action] = { _ in [] }) { self.script = script }

  var wakeUps: Set<PolicyEvent.Kind> { Set(PolicyEvent.Kind.allCases) }

  func react(to observation: Observation) -> [ProposedAction] { decide(observation) }

  func decide(_ observation: Observation) -> [ProposedAction] {
    seen.append(observation)
    return script(observation).map { ProposedAction($0, because: "scripted") }
  }

  func first(_ kind: PolicyEvent.Kind) throws -> Observation { try #require(seen.first { $0.trigger == kind }) }

  /// Runs three voters in three regions, with keys added to the spec and then overridden.
  func run(_ more: String, _ overrides: [String] = [], in scratch: borrowing Scratch) throws -> RunOutcome {
    var registry = PolicyRegistry()
    try registry.register(.init(name: "scripted", summary: "") { self })
    let text = """
      name: protocol
      duration: 600s
      system: geo-raft
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      workload: [{mix: ycsb-b, rate: 5/s, keys: {count: 200}, value: 1KiB}]
      record: {latency: none, history: false}
      policy: {name: scripted, epoch: 300s}
      \(more)
      """
    let spec = try SpecLoader.parse(text, overrides: overrides, policies: registry.addedNames).spec
    let directory = "\(scratch.path)/\(UUID().uuidString)"
    let outcome = try ExperimentRun(spec, directory: directory, policies: registry).run()
    #expect(outcome.report.verdict == .pass)
    return outcome
  }

  static func pool(_ market: Purchase, site: UInt16 = 0) -> Placement {
    Placement(site: SiteID(site), instance: "c5.large", market: market)
  }

  static func hire(_ market: Purchase) -> RaftPolicies.Action { .hire(.observer, group: .first, at: pool(market)) }
}

@Suite struct PolicyProtocolTests {
  private static let worlds = ["sampling=none", "sampling={epoch: 300s, window: 2s}"]
  private static let drought =
    "revocation: {model: trace, replays: availability, steps: [[0s, 1], [200s, 0], [900s, 1]]}"

  @Test("A policy is woken when an event occurs, in full and sampled runs", arguments: worlds)
  func wakeUps(world: String) throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      [.start, .termination].contains(seen.trigger) ? [RecordingPolicy.hire(.spot)] : []
    }
    _ = try policy.run(
      "spot: {start_up: 10s, boot: 20s, notice: 60s, rebalance: 30s, \(Self.drought)}", [world], in: scratch)
    let times: [(PolicyEvent.Kind, Double)] = [
      (.start, 0), (.ready, 30), (.rebalance, 110), (.notice, 140), (.termination, 200), (.rejection, 210),
    ]
    for (kind, seconds) in times {
      #expect((seconds..<seconds + 2).contains(try policy.first(kind).at.seconds), "\(kind)")
    }
    let rejected = try policy.first(.rejection)
    #expect(rejected.outcomes.map(\.refusal) == ["no-capacity"] && rejected.events.first?.role == .observer)
    #expect(rejected.offer(for: RecordingPolicy.pool(.spot))?.rejectedAt?.seconds == 210)
    #expect(try policy.first(.ready).nodes.allSatisfy(\.isServing))
    #expect(policy.seen.map(\.decision) == Array(policy.seen.indices))
    let epoch = try #require(policy.seen.first { $0.trigger == nil })
    #expect((200_000..<260_000).contains(epoch.groups[0].stateBytes) && epoch.groups[0].failureTolerance == 1)
    // Three voters of about 0.11 USD per hour, for five minutes.
    #expect((24_000..<30_000).contains(epoch.spentOnInstances.microUSD) && epoch.spentOnTransfer > .zero)
  }

  @Test("A partitioned voter is reported unhealthy, and replaced in one joint change", arguments: worlds)
  func unhealthyVoter(world: String) throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      guard seen.trigger == .voterUnhealthy, let node = seen.events.last?.node else { return [] }
      return [.replaceVoter(node, at: RecordingPolicy.pool(.onDemand, site: 1))]
    }
    let outcome = try policy.run(
      "faults: [{at: 100s, partition: [[eu-central-1], [us-east-1, us-west-2]]}]", [world], in: scratch)
    let seen = try policy.first(.voterUnhealthy)
    let voter = try #require(seen.node(NodeID(2)))
    #expect((100..<106).contains(seen.at.seconds) && seen.groups[0].failureTolerance == 0)
    #expect(voter.state == .running && voter.health?.isHealthy == false && (voter.health?.lastContact ?? .zero) > .zero)
    let changes = try rows(MembershipRow.self, outcome).filter { $0.change != .initial }
    #expect(changes.map(\.change) == [.addLearner, .addVoter, .remove] && changes.last?.node == "eu-central-1.0")
    #expect(try rows(ActionRow.self, outcome).map(\.outcome) == [.done])
    #expect(policy.seen.last?.groups[0].failureTolerance == 1 && policy.seen.last?.nodes.count == 3)
  }

  @Test("A learner is promoted, and the leader is demoted after a transfer")
  func promoteAndDemote() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      if seen.trigger == .start { return [.addLearner(group: .first, at: RecordingPolicy.pool(.onDemand))] }
      return switch seen.outcomes.last?.proposal.action.kind {
      case .addLearner: [.promote(NodeID(3))]
      case .promote: [.demote(NodeID(0))]
      default: []
      }
    }
    let outcome = try policy.run("", ["duration=120s", "policy.epoch=100s"], in: scratch)
    #expect(try rows(ActionRow.self, outcome).map(\.outcome) == [.done, .done, .done])
    #expect(policy.seen.last?.nodes.map(\.role) == [.learner, .voter, .voter, .voter])
    #expect(policy.seen.count { $0.events.contains { $0.kind == .leaderChange } } == 2)
  }

  @Test("An observer serves during its notice period, unless fleet.drain covers it")
  func drain() throws {
    let scratch = try Scratch()
    for (drain, serves) in [("fleet.market=spot", true), ("fleet.drain=5s", true), ("fleet.drain=120s", false)] {
      let policy = RecordingPolicy()
      _ = try policy.run(
        "fleet: {observers: {us-east-1: 1}}\nspot: {notice: 120s, \(Self.drought)}",
        ["duration=210s", "policy.epoch=90s", drain], in: scratch)
      let observer = try #require(policy.seen.last { $0.trigger == nil }?.nodes.last)
      #expect(observer.role == .observer && (observer.readsPerSecond > 1) == serves)
    }
  }

  @Test(
    "Built-in policies use on-demand instances during a drought, and return to spot",
    arguments: [
      "{name: static, fallback: true}", "{name: budget, reads_per_server: 4/s, target: 0.5}",
      "{name: target-tracking, params: {minimum: 1}}", "{name: spot-hedge, params: {minimum: 1}}",
    ])
  func fallback(policy: String) throws {
    let scratch = try Scratch()
    let outcome = try RecordingPolicy().run(
      "fleet: {observers: {us-east-1: 1}}\nspot: {\(Self.drought)}\nsampling: {epoch: 100s, window: 1s}",
      ["duration=1800s", "workload[0].rate=15/s", "policy=\(policy)"], in: scratch)
    let observers = try rows(CostRow.self, outcome).filter { $0.role == .observer && $0.site == "us-east-1" }
    func markets(at seconds: Int64) -> Set<String?> {
      let time = Instant.zero + .seconds(seconds)
      return Set(observers.filter { ($0.start ?? time) <= time && time < $0.end ?? time }.map(\.market))
    }
    #expect(markets(at: 300) == ["on-demand"] && markets(at: 850) == ["on-demand"] && markets(at: 1_750) == ["spot"])
  }

  @Test("A command is found next to its spec, and its observations, replies and standard error are recorded")
  func recording() throws {
    let scratch = try Scratch()
    try "while read -r line; do echo thinking >&2; echo '[]'; done; echo bye >&2"
      .write(toFile: scratch.path + "/beside.sh", atomically: false, encoding: .utf8)
    let spec = try AccountingTests.elastic("", overrides: ["duration=3s"]).canonicalYAML
    try spec.write(toFile: scratch.path + "/spec.yaml", atomically: false, encoding: .utf8)
    func run(_ policy: String) throws {
      let loaded = try SpecLoader.load(path: scratch.path + "/spec.yaml", overrides: ["policy=\(policy)"])
      _ = try ExperimentRun(loaded.spec, directory: scratch.path + "/run").run()
    }
    func lines(_ file: String) throws -> [Substring] {
      try String(contentsOfFile: "\(scratch.path)/run/\(file)", encoding: .utf8).split(separator: "\n")
    }
    try run("{name: external, epoch: 2s, timeout: 60s, command: [sh, beside.sh], wake: [start], params: {k: [1, a]}}")
    let observations = try lines("observations.jsonl")
    #expect(observations.count == 2 && observations.allSatisfy { $0.contains(#""params":{"k":[1,"a"]}"#) })
    #expect(observations[0].contains(#""trigger":"start""#) && observations[1].contains(#""trigger":"epoch""#))
    #expect(try lines("replies.jsonl") == ["[]", "[]"])
    #expect(try lines("policy.log").filter { !$0.hasPrefix("--- decision") } == ["thinking", "thinking", "bye"])
    for command in ["[sh, missing.sh]", "[./missing]"] {
      #expect(throws: PolicyStartFailure.self) {
        try run("{name: external, epoch: 2s, timeout: 60s, command: \(command)}")
      }
    }
    try run("{name: static, epoch: 2s}")
    #expect(!FileManager.default.fileExists(atPath: scratch.path + "/run/observations.jsonl"))
  }

  @Test("A policy that starts late learns of earlier events, and then wakes", arguments: ["none", "auto"])
  func lateStart(sampling: String) throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { $0.decision == 0 ? [RecordingPolicy.hire(.spot)] : [] }
    let overrides = ["start=cold", "policy.epoch=60s", "policy.from=100s", "sampling=\(sampling)"]
    _ = try policy.run("fleet: {observers: {us-west-2: 1}}", overrides, in: scratch)
    let first = try #require(policy.seen.first)
    #expect(first.at.seconds == 120 && first.trigger == nil)
    #expect(Set(first.events.map(\.kind)).isSuperset(of: [.start, .ready]))
    #expect(try policy.first(.ready).at.seconds < 180)
  }
}

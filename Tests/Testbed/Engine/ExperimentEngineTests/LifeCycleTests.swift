import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Voters and learners come from the markets like all other nodes.
@Suite struct LifeCycleTests {
  private func run(_ more: String, overrides: [String] = [], in scratch: borrowing Scratch) throws -> RunOutcome {
    let spec = try SpecLoader.parse(
      """
      name: life-cycle
      duration: 200s
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}, leader: us-east-1}
      costs: {on_demand: 0.096, transfer: false}
      workload: [{mix: ycsb-a, rate: 5/s, keys: {count: 50}}]
      record: {windows: 10s}
      \(more)
      """, overrides: overrides
    ).spec
    let outcome = try ExperimentRun(spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    return outcome
  }

  @Test("An added voter waits for start-up and boot, and is billed from its launch")
  func startUp() throws {
    let scratch = try Scratch()
    let outcome = try run(
      "spot: {start_up: 60s, boot: 60s}\nfaults: [{at: 10s, add: us-west-2, market: spot}]", in: scratch)
    let voted = try #require(rows(MembershipRow.self, outcome).first { $0.change == .addVoter })
    #expect(voted.node == "us-west-2.1" && (130..<135).contains(voted.at.seconds))
    let line = try #require(rows(CostRow.self, outcome).first { $0.item == voted.node })
    #expect(line.start?.seconds == 70 && line.market == "spot" && line.role == .voter)
    #expect(try rows(FaultRow.self, outcome).map(\.until) == [voted.at])
  }

  @Test("static replaces a voter as soon as it gets a notice, and a leader transfers leadership first")
  func replacement() throws {
    let scratch = try Scratch()
    let outcome = try run(
      "policy: {name: static, epoch: 150s}\nfaults: [{at: 20s, revoke: leader, notice: 120s}]",
      overrides: ["group.market=spot"], in: scratch)
    let actions = try rows(ActionRow.self, outcome)
    #expect(actions.map(\.action) == ["add-voter", "remove-voter"] && actions.allSatisfy { $0.outcome == .done })
    #expect(actions.first?.at.seconds == 20 && actions.first?.target?.hasPrefix("spot m5.large@us-east-1") == true)
    let changes = try rows(MembershipRow.self, outcome).filter { $0.change != .initial }
    #expect(changes.map(\.change) == [.addLearner, .addVoter, .remove] && changes.last?.node == "us-east-1.0")
    #expect(changes.allSatisfy { (50..<55).contains($0.at.seconds) })
    #expect(try rows(ElectionRow.self, outcome).map(\.trigger) == [.initial, .transfer])
    #expect(outcome.summary.unavailable == .zero)
  }

  @Test("Two voters with simultaneous notices are replaced concurrently")
  func twoNotices() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      policy: {name: static, epoch: 150s}
      faults: [{at: 20s, revoke: us-west-2.0, notice: 40s}, {at: 21s, revoke: eu-central-1.0, notice: 40s}]
      """, overrides: ["group.market=spot"], in: scratch)
    let added = try rows(ActionRow.self, outcome).filter { $0.action == "add-voter" }
    #expect(added.map(\.at.seconds) == [20, 21] && outcome.summary.unavailable == .zero)
    let last = try rows(MembershipRow.self, outcome).filter { $0.change == .remove }
    #expect(Set(last.map(\.node)) == ["us-west-2.0", "eu-central-1.0"] && last.last?.counts.voters == 3)
  }

  @Test("A revoked voter loses its disk: it cannot restart, and two such losses end the quorum")
  func diskIsLost() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      faults:
        - {at: 20s, revoke: follower}
        - {at: 30s, revoke: follower}
        - {at: 40s, restart: any}
      """, in: scratch)
    #expect(try rows(RevocationRow.self, outcome).map(\.role) == [.voter, .voter])
    #expect(try rows(FaultRow.self, outcome).last?.outcome == .skipped)
    #expect(outcome.summary.writesUnavailable.seconds > 160)
    #expect(try rows(CostRow.self, outcome).compactMap(\.end).map(\.seconds).sorted() == [20, 30, 200])
  }

  @Test("With plain Raft a sizing policy adds learners under load and removes them afterwards")
  func learners() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
      resources: {preset: m5.large, egress: 2Mbps}
      spot: {start_up: 2s}
      clients: {read_from: nearest}
      policy: {name: reactive, epoch: 10s, patience: 1}
      """,
      overrides: [
        "duration=80s",
        "workload=[{sites: [us-west-2], mix: read-only, read: local, rate: 50/s, value: 4KiB, keys: {count: 5}}, "
          + "{from: 40s, rate: 5/s}]",
      ], in: scratch)
    #expect(try rows(ActionRow.self, outcome).map(\.action) == ["add-learner", "remove-learner"])
    #expect(try rows(LatencyRow.self, outcome).count { $0.server == "us-west-2.1" } > 300)
  }

  @Test("group.leader pins the first leader", arguments: ["us-east-1", "us-west-2", "eu-central-1"])
  func firstLeader(site: String) throws {
    let scratch = try Scratch()
    let outcome = try run("", overrides: ["duration=10s", "group.leader=\(site)"], in: scratch)
    #expect(try rows(ElectionRow.self, outcome).map(\.newSite) == [site])
  }

  @Test("Clients that are still waiting when the load ends do not count as an outage")
  func noOutageAfterTheLoad() throws {
    let scratch = try Scratch()
    let outcome = try run(
      "faults: [{at: 7s, partition: [[eu-central-1], [us-east-1, us-west-2]]}]",
      overrides: ["duration=10s", "workload[0].rate=100/s"], in: scratch)
    #expect(outcome.summary.end.seconds > 15 && outcome.summary.unavailable == .zero)
  }
}

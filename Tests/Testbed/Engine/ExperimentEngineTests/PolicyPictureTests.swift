import Raft
import RaftBase
import RaftExperiment
import RaftPolicies
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// What policies are told of health, failed zones and prices, and what the baselines make of it.
@Suite struct PolicyPictureTests {
  private static let short = ["duration=60s", "policy.epoch=5s", "spot.start_up=1s"]

  private func run(_ policy: String, _ more: String, _ overrides: [String] = [], in scratch: borrowing Scratch) throws
    -> RunOutcome
  {
    try RecordingPolicy().run(more, Self.short + ["policy.name=\(policy)"] + overrides, in: scratch)
  }

  @Test func timeWithoutALeaderIsNobodysSilence() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy()
    let faults = "faults: [{at: 6s, crash: us-east-1.0}, {at: 6s, crash: us-west-2.0, restart_after: 10s}]"
    _ = try policy.run(faults, Self.short, in: scratch)
    let blamed = policy.seen.flatMap(\.nodes).filter { $0.health?.isHealthy == false }
    #expect(Set(blamed.map(\.site)) == [SiteID(0)])
    #expect(try policy.first(.voterUnhealthy).at.seconds > 18)
  }

  @Test func aLeaderWithoutAQuorumBlamesNobody() {
    var health = GroupHealth()
    let nodes = [NodeID(0), NodeID(1), NodeID(2)]
    func blamed(hearing count: Int, at second: Int64) -> [NodeID] {
      let view = GroupView(
        leader: nodes[0], term: Term(1), configuration: Configuration(voters: nodes), lastIndex: .zero,
        members: nodes.map { GroupView.Member(node: $0, match: .zero, isActive: $0.slot < count) })
      return health.update(view, timeout: .seconds(2), at: .zero + .seconds(second))
    }
    let verdicts = [(1, 0), (1, 5), (2, 6), (2, 7), (2, 8), (2, 9)].map { blamed(hearing: $0, at: $1) }
    #expect(verdicts == [[], [], [], [], [nodes[2]], []])
  }

  @Test(arguments: ["us-west-2", "us-west-2a"]) func aFailedPlaceLaunchesNothingUntilItRecovers(place: String) throws {
    let scratch = try Scratch()
    let hire = RaftPolicies.Action.hire(.observer, group: .first, at: RecordingPolicy.pool(.onDemand, site: 1))
    let policy = RecordingPolicy { $0.trigger == nil && [5, 15, 35].contains($0.at.seconds) ? [hire] : [] }
    let outcome = try policy.run(
      "faults: [{at: 8s, crash: \(place), restart_after: 20s}]", Self.short + ["spot.boot=5s"], in: scratch)
    #expect(try rows(InstanceRow.self, outcome).map { $0.ready != nil } == [false, false, true])
    #expect(try rows(ActionRow.self, outcome).map(\.refusal) == [nil, "outage", nil])
    #expect(
      try policy.first(.rejection).offers.allSatisfy { ($0.rejectedAt != nil) == ($0.placement.site == SiteID(1)) })
  }

  @Test func aNodeThatStartsInAPartitionedZoneIsCutOffWithIt() throws {
    let scratch = try Scratch()
    let add = RaftPolicies.Action.addLearner(group: .first, at: RecordingPolicy.pool(.onDemand, site: 1))
    let policy = RecordingPolicy { $0.trigger == nil && $0.at.seconds == 15 ? [add] : [] }
    let outcome = try policy.run(
      "faults: [{at: 8s, partition: [[us-west-2a], [us-east-1, eu-central-1]], for: 22s}]", Self.short, in: scratch)
    #expect(try #require(rows(InstanceRow.self, outcome).last?.ready).seconds > 30)
  }

  @Test func aLearnerThatHasJustBootedCanBeRemoved() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { seen in
      guard seen.trigger == nil else { return [] }
      if seen.at.seconds == 5 { return [.addLearner(group: .first, at: RecordingPolicy.pool(.onDemand, site: 1))] }
      return seen.nodes.filter { $0.role == .learner }.map { .removeLearner($0.id) }
    }
    let outcome = try policy.run("", Self.short + ["spot.start_up=4990ms"], in: scratch)
    #expect(try rows(ActionRow.self, outcome).map(\.outcome) == [.refused, .done])
    #expect(try rows(MembershipRow.self, outcome).last?.change == .remove)
  }

  @Test func aTransferThatTimesOutIsReportedAsRefused() {
    var log = ActionLog()
    let row = ActionRow(
      epoch: 0, at: .zero, policy: "p", action: "transfer-leadership", target: "a", reason: "", outcome: .unknown,
      refusal: nil)
    let proposal = ProposedAction(.transferLeadership(group: .first, to: NodeID(1)), because: "")
    log.add(row, awaiting: .leads(NodeID(1), by: .zero + .seconds(4)), proposal: proposal)
    let told = [4, 5].map { (second: Int64) in
      log.expireTransfers(before: .zero + .seconds(second))
      return log.drainOutcomes().map(\.status)
    }
    #expect(told == [[], [.refused]])
  }

  @Test func aBaselineThatWaitsForAFailedRegionGetsARemark() throws {
    let scratch = try Scratch()
    let outcome = try run("autopilot", "faults: [{at: 8s, crash: us-west-2, restart_after: 40s}]", in: scratch)
    #expect(outcome.remarks.contains { $0 == Remark(.siteAwaited, ["site": "us-west-2"]) })
  }

  @Test func autopilotTriesAnotherZoneAfterARejection() throws {
    let scratch = try Scratch()
    let outcome = try run(
      "autopilot", "zones: 2\nfaults: [{at: 8s, crash: us-west-2a, restart_after: 40s}]", in: scratch)
    let replacements = try rows(ActionRow.self, outcome).filter { $0.action == "replace-voter" }
    #expect(replacements.map(\.outcome) == [.refused, .done])
    #expect(replacements.last?.target?.hasSuffix("us-west-2b") == true)
    #expect(try rows(FaultRow.self, outcome).first?.until?.seconds == 48)
  }

  @Test func aGroupThatLacksAnInstanceIsAbandoned() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy {
      $0.trigger == nil && [10, 30].contains($0.at.seconds) ? [.addGroup("c5.large")] : []
    }
    let outcome = try policy.run(
      "resources: c5.large\nfaults: [{at: 8s, crash: us-west-2, restart_after: 10s}]",
      Self.short + ["system=multi-raft", "group={voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}"], in: scratch)
    #expect(try rows(ActionRow.self, outcome).map(\.outcome) == [.refused, .done])
    #expect(policy.seen.last?.nodes.count == 6)
  }

  @Test func aFaultEndsWithItsNode() throws {
    let scratch = try Scratch()
    let faults =
      "faults: [{at: 5s, disk: us-west-2.0, problem: slow, slower_by: 200ms}, {at: 10s, revoke: us-west-2.0}]"
    #expect(
      try rows(FaultRow.self, run("static", faults, in: scratch)).first { $0.fault == "disk" }?.until?.seconds == 10)
  }

  @Test func leadershipDoesNotReturnToASlowVoter() throws {
    let scratch = try Scratch()
    let outcome = try run(
      "target-tracking", "faults: [{at: 11s, disk: leader, problem: slow, slower_by: 800ms}]",
      ["duration=5min", "workload[0].mix=ycsb-a"], in: scratch)
    #expect(try rows(ElectionRow.self, outcome).count == 2)
  }

  @Test func secretariesStayWhileTheLeaderCouldNotTakeAllTheirCopies() throws {
    let scratch = try Scratch()
    let overrides = [
      "duration=2min", "group.voters={us-east-1: 3, us-west-2: 3, eu-central-1: 3}", "policy.epoch=10s",
      "workload=[{mix: {update: 1}, rate: 25/s, arrival: constant, value: 32KiB, keys: {count: 10}}]",
    ]
    let outcome = try run("target-tracking", "resources: t3.micro", overrides, in: scratch)
    let actions = try rows(ActionRow.self, outcome).compactMap(\.action)
    #expect(actions.contains("hire") && !actions.drop { $0 != "dismiss" }.contains("hire"))
  }

  @Test func transferPricesAreThoseOfTheBill() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy()
    _ = try policy.run("costs: {transfer: true}", Self.short, in: scratch)
    #expect(try policy.first(.start).sites[0].transferPrices[SiteID(2)] == Money(microUSD: 20_000))
  }

  @Test func aKindOfActionThatIsMostlySkippedGetsARemark() throws {
    let scratch = try Scratch()
    let policy = RecordingPolicy { $0.trigger == .start ? [RecordingPolicy.hire(.spot), .removeVoter(NodeID(1))] : [] }
    let remarks = try policy.run("", Self.short, in: scratch).remarks.map(\.text)
    #expect(
      remarks.contains("1 of 1 remove-voter actions were skipped, the first as below-wished-voters; see actions.csv"))
  }
}

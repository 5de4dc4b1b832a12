import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Revoked instances that keep their disks.
@Suite final class StoppedInstanceTests {
  private static let voters = """
    name: stops
    duration: 200s
    warmup: 3s
    sites: [a]
    links: {matrix: {a: {a: 1ms}}}
    group: {voters: {a: 3}, market: spot}
    spot: {on_revocation: stop, start_up: 10s, boot: 5s, price: {model: constant, usd_per_hour: 3.6}}
    costs: {provider: gcp, on_demand: 10}
    workload: [{mix: ycsb-a, rate: 20/s, keys: {count: 100}}]
    faults: [{at: 70s, revoke: a.1}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func stops(_ outcome: RunOutcome) throws -> [[Double?]] {
    try outcome.read(StopRow.self).map { [$0.start.seconds, $0.end.seconds, $0.started?.seconds] }
  }

  private func actions(_ outcome: RunOutcome) throws -> [String] {
    try outcome.read(ActionRow.self).compactMap(\.action)
  }

  @Test func awsStartsAnInstanceAgainAndGoogleDoesNot() throws {
    let aws = try run(Self.voters, "costs.provider=aws")
    #expect(try stops(aws) == [[70, 80, 85]] && aws.summary.tolerance?.final == 1)
    let google = try run(Self.voters)
    #expect(try stops(google) == [[70, 200, nil]] && google.summary.tolerance?.final == 0)
  }

  @Test func aPolicyStartsItAndPaysOnlyForTheDiskMeanwhile() throws {
    let outcome = try run(Self.voters, "policy.name=static")
    #expect(try actions(outcome) == ["start"] && stops(outcome) == [[70, 80, 85]])
    let bill = try outcome.read(CostRow.self).filter { $0.item == "a.1" }
    #expect(bill.filter { $0.kind == .instance }.map(\.cost) == [70_000_000, 120_000_000])
    #expect(bill.filter { $0.kind == .disk }.map(\.billed) == [.seconds(200)])
    #expect(try outcome.read(InstanceRow.self).isEmpty)
  }

  @Test func aRevocationWithASpanReturnsWhateverTheTerms() throws {
    let outcome = try run(Self.voters, "spot.on_revocation=terminate", "faults=[{at: 70s, revoke: leader, for: 40s}]")
    #expect(try stops(outcome) == [[70, 110, 115]] && outcome.summary.tolerance?.final == 1)
  }

  @Test func aStopWithinTheFirstStartUpTimeLastsItsSpan() throws {
    #expect(try stops(run(Self.voters, "faults=[{at: 6s, revoke: a.1, for: 40s}]")) == [[6, 46, 51]])
  }

  @Test func aRevocationDoesNotTakeTheSpanOfAnother() throws {
    let faults = "faults=[{at: 20s, revoke: a.1, for: 40s, notice: 30s}, {at: 30s, revoke: a.1}]"
    #expect(try stops(run(Self.voters, faults, "spot.on_revocation=terminate")).isEmpty)
  }

  @Test func theEndOfTheWaitWakesThePolicy() throws {
    let outcome = try run(
      Self.voters, "policy={name: static, epoch: 3min, wait_for_stopped: 30s}",
      "faults=[{at: 40s, revoke: a.1, for: 150s}]")
    #expect(try outcome.read(ActionRow.self).first { $0.action != nil }?.at.seconds == 70)
  }

  @Test(arguments: ["reflex", "planner"]) func theBundledCommandsWaitLikeOtherBuiltInPolicies(name: String) throws {
    #expect(try SpecLoader.parse(Self.voters, overrides: ["policy.name=\(name)"]).spec.waitForStopped == .seconds(300))
  }

  @Test func aGroupSurvivesTheLossOfAllItsInstancesOnlyIfTheyStop() throws {
    let all = "faults=[{at: 70s, revoke: a}]"
    #expect(try (15..<20).contains(run(Self.voters, all, "policy.name=static").summary.unavailable.seconds))
    let terminated = try run(Self.voters, all, "policy.name=static", "spot.on_revocation=terminate")
    #expect(terminated.summary.unavailable > .seconds(129))
  }

  /// The voter returns before, while and after it is replaced.
  @Test(arguments: [5, 10, 11, 15, 60]) func aReplacedVoterThatReturnsDoesNoHarm(seconds: Int) throws {
    let outcome = try run(
      Self.voters, "policy={name: static, wait_for_stopped: 0s}", "group.leader=a",
      "faults=[{at: 70s, revoke: follower, for: \(seconds)s}]")
    #expect(try actions(outcome).contains("replace-voter"))
    #expect(outcome.summary.unavailable == .zero && outcome.summary.tolerance?.final == 1)
    #expect(try outcome.read(ElectionRow.self).count == 1)
    #expect(try outcome.read(CostRow.self).count { $0.kind == .instance && $0.endedBy == "end-of-run" } == 3)
  }

  @Test func aPolicyThatWatchesHealthWaitsTooWhileTheStateLoads() throws {
    let outcome = try run(
      Self.voters, "policy={name: autopilot, epoch: 5s}", "workload[0].keys.count=250000", "workload[0].value=4KiB",
      "record.history=false")
    #expect(try actions(outcome) == ["start"] && outcome.summary.tolerance?.final == 1)
  }

  @Test func aPolicyReplacesAVoterThatStaysStopped() throws {
    let outcome = try run(
      Self.voters, "policy={name: static, epoch: 10s, wait_for_stopped: 30s}",
      "faults=[{at: 70s, revoke: follower, for: 1h}]")
    let replacement = try #require(outcome.read(ActionRow.self).first { $0.action == "replace-voter" })
    #expect(replacement.at.seconds == 100)
    #expect(try outcome.read(StopRow.self).map(\.outcome) == [.released] && outcome.summary.tolerance?.final == 1)
  }
}

import Raft
import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Runs with witnesses and commit quorums.
@Suite final class UnequalVoterRunTests {
  private static let witness = """
    name: witness
    duration: 40s
    warmup: 3s
    sites: [us-east-1, us-east-2, us-west-2]
    group: {voters: {us-east-1: 1, us-east-2: 1}, witnesses: {us-west-2: 1}, leader: us-east-1, snapshot_every: 100, keep_entries: 10}
    spot: {start_up: 1s}
    costs: {}
    workload: [{mix: ycsb-a, rate: 150/s, keys: {count: 100}}]
    """
  private static let five = """
    name: five
    duration: 40s
    warmup: 3s
    sites: [us-east-1, us-east-2, us-west-2, eu-west-1, eu-central-1]
    group:
      voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1, eu-west-1: 1, eu-central-1: 1}
      commit_quorum: 2
      leader: us-east-1
    spot: {start_up: 1s}
    workload: [{sites: [us-east-1], mix: write-only, rate: 50/s, keys: {count: 100}}]
    """

  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  /// The runs' own checks show that no acknowledged write is lost.
  @Test(arguments: 1...5) func aWitnessCarriesTheWritesOfALostLeader(seed: Int) throws {
    let outcome = try run(
      Self.witness, "faults=[{at: 5s, partition: us-east-2.0, for: 15s}, {at: 18s, revoke: us-east-1.0}]",
      "seed=\(seed)")
    #expect(try outcome.read(ElectionRow.self).map(\.newLeader).suffix(2) == ["us-west-2.0", "us-east-2.0"])
    #expect(
      try outcome.read(OutageRow.self).allSatisfy {
        $0.start.seconds > 17 && $0.start.seconds + $0.duration.seconds < 30
      })
  }

  @Test func itJoinsWithoutTheStateAndHasASmallDisk() throws {
    let outcome = try run(
      Self.witness, "workload[0].keys.count=10000000", "workload[0].value=1KiB", "resources=r5.large",
      "faults=[{at: 10s, replace: us-west-2.0}]")
    let joined = try #require(outcome.read(MembershipRow.self).last { $0.change == .addVoter })
    #expect(joined.role == .witness && joined.at.seconds < 14)
    let disks = try outcome.read(CostRow.self).filter { $0.kind == .disk }
    #expect(
      Set(disks.filter { $0.site == "us-west-2" }.map(\.detail)).isDisjoint(
        with: disks.filter { $0.site != "us-west-2" }.map(\.detail)))
  }

  @Test(arguments: ["static", "autopilot"], ["0s", "10s"])
  func itsSuccessorIsAWitness(policy: String, notice: String) throws {
    let outcome = try run(
      Self.witness, "policy.name=\(policy)", "faults=[{at: 10s, revoke: us-west-2.0, notice: \(notice)}]")
    #expect(try outcome.read(MembershipRow.self).filter { $0.change == .addVoter }.map(\.role) == [.witness])
    #expect(outcome.summary.tolerance?.final == 1)
  }

  /// The voter is away for longer than the witness's log lasts, and the leader is lost before it returns.
  @Test(arguments: ["none", "auto"]) func aFullWitnessLogEndsTheGroup(sampling: String) throws {
    let outcome = try run(
      Self.witness, "duration=10min", "sampling=\(sampling)", "resolution=none", "group.witness_log=1MiB",
      "record.history=false",
      "workload=[{mix: write-only, rate: 5/s, value: 1KiB, keys: {count: 100}}]",
      "faults=[{at: 60s, crash: us-east-2.0, restart_after: 421s}, {at: 480s, revoke: us-east-1.0}]")
    #expect(outcome.summary.unavailable > .seconds(110))
  }

  @Test func twoOfFiveWaitForTheNearestVoterAndSurviveOneFailure() throws {
    let (small, majority) = (try run(Self.five), try run(Self.five, "group.commit_quorum=majority"))
    let medians = [small, majority].compactMap { $0.summary.total?.latencies?.p50.milliseconds }
    #expect(medians[0] < 20 && medians[1] > 60)
    #expect(small.summary.tolerance?.final == 1 && majority.summary.tolerance?.final == 2)
  }

  @Test func aLeaderThatCanOnlyCommitReplacesItsLostVoters() throws {
    let outcome = try run(Self.five, "policy.name=static", "faults=[{at: 10s, revoke: [eu-west-1.0, eu-central-1.0]}]")
    #expect(outcome.summary.unavailable == .zero && outcome.summary.tolerance?.final == 1)
    #expect(outcome.summary.tolerance?.noQuorum == .zero)
  }

  @Test func aStalledLeaderThatCannotBeReplacedIsNoQuorum() throws {
    let outcome = try run(Self.five, "faults=[{at: 10s, revoke: eu-west-1.0}, {at: 12s, disk: leader, problem: stall}]")
    #expect(try #require(outcome.summary.tolerance).noQuorum > .seconds(25))
  }

  @Test(arguments: [
    ("group.commit_quorum=1", "a single lost disk"), ("group.commit_quorum=4", "at most the 3 voters"),
    ("group.witnesses.us-west-2=3", "no voter with a state machine"), ("system=multi-raft", "expected one group"),
  ])
  func anUnsafeCombinationIsRejectedWithItsReason(setting: String, reason: String) {
    let error = #expect(throws: SpecError.self) { try SpecLoader.parse(Self.witness, overrides: [setting]) }
    #expect(error?.problems.contains { $0.description.contains(reason) } == true, "\(error?.problems ?? [])")
  }
}

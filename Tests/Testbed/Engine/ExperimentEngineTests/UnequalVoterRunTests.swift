import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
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

  @Test func aWitnessWithANoticeKeepsTheOnlySecondCopyUntilItsEnd() throws {
    let outcome = try run(
      Self.witness, "duration=100s", "policy.name=static",
      "faults=[{at: 5s, crash: us-east-2.0, restart_after: 65s}, {at: 20s, revoke: us-west-2.0, notice: 70s}, "
        + "{at: 65s, revoke: us-east-1.0}]")
    #expect(try outcome.read(OutageRow.self).allSatisfy { $0.start.seconds + $0.duration.seconds < 85 })
  }

  @Test func aWitnessWithANoticeIsStillReplacedInTime() throws {
    let outcome = try run(
      Self.witness, "duration=80s", "policy.name=static",
      "faults=[{at: 5s, crash: us-east-2.0}, {at: 20s, revoke: us-west-2.0, notice: 50s}]")
    #expect(try outcome.read(OutageRow.self).isEmpty)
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
  @Test(arguments: ["none", "auto"], ["reject-writes", "drop-entries"])
  func aFullWitnessLogCostsWritesOrData(sampling: String, overflow: String) throws {
    let outcome = try run(
      Self.witness, "duration=10min", "sampling=\(sampling)", "resolution=none", "group.witness_log=1MiB",
      "record.history=false", "group.witness_overflow=\(overflow)",
      "workload=[{mix: write-only, rate: 5/s, value: 1KiB, keys: {count: 100}}]",
      "faults=[{at: 60s, crash: us-east-2.0, restart_after: 421s}, {at: 480s, revoke: us-east-1.0}]")
    let isDropped = overflow == "drop-entries"
    #expect(outcome.remarks.contains { $0.is(.dataLost) } == isDropped)
    #expect(outcome.remarks.contains { $0.is(.witnessLogFull) } != isDropped)
    // The log is full about 200 s after the crash, and from then on there is never a second full voter.
    let expected = isDropped ? TimeSpan.seconds(110)...(.seconds(125)) : .seconds(320)...(.seconds(350))
    #expect(expected.contains(outcome.summary.unavailable))
  }

  @Test func aFullWitnessLogDoesNotPreventItsCure() throws {
    let outcome = try run(
      Self.witness, "group.witness_log=64KiB", "faults=[{at: 5s, crash: us-east-2.0}, {at: 25s, replace: us-east-2.0}]")
    #expect(outcome.remarks.contains { $0.is(.witnessLogFull) } && outcome.summary.tolerance?.final == 1)
    #expect(try outcome.read(OutageRow.self).allSatisfy { $0.end.seconds < 30 })
  }

  @Test func aWitnessIsNotReplacedWhileItHasTheOnlyOtherCopy() throws {
    let outcome = try run(
      Self.witness,
      "faults=[{at: 5s, crash: us-east-2.0, restart_after: 21s}, {at: 12s, replace: us-west-2.0}, {at: 25s, revoke: us-east-1.0}]"
    )
    #expect(outcome.summary.unavailable < .seconds(10) && !outcome.remarks.contains { $0.is(.dataLost) })
  }

  @Test(arguments: [
    "[{at: 30s, revoke: [us-east-1.0, us-east-2.0]}]",
    "[{at: 5s, disk: us-east-2.0, problem: read-error}, {at: 10s, crash: us-east-2.0, restart_after: 2s}, "
      + "{at: 30s, revoke: us-east-1.0}]",
    "[{at: 20s, crash: us-east-2.0}, {at: 30s, revoke: [us-east-1.0, us-west-2.0]}]",
  ])
  func durabilityDoesNotPassWithOnlyAWitnessOrAStaleVoter(faults: String) throws {
    let outcome = try run(Self.witness, "faults=\(faults)")
    #expect(outcome.remarks.contains { $0.is(.dataLost) } && !outcome.report.items.contains { $0.check == .durability })
  }

  @Test func aSlowWitnessHandsOverAlthoughItsVoteIsNeeded() throws {
    let outcome = try run(
      Self.witness, "duration=60s", "links.overrides=[{from: us-west-2, to: us-east-2, bandwidth: 3Mbps}]",
      "workload=[{sites: [us-east-2], mix: write-only, rate: 30/s, value: 2KiB, keys: {count: 100}}]",
      "faults=[{at: 5s, crash: us-east-2.0, restart_after: 26s}, {at: 30s, crash: us-east-1.0}, "
        + "{every: 1s, from: 30s, pause: us-west-2.0, for: 300ms}]")
    #expect(try outcome.read(ElectionRow.self).last?.newLeader == "us-east-2.0")
  }

  @Test func aRestartedWitnessCountsWhileTwoFullVotersKeepUp() throws {
    let outcome = try run(
      Self.witness, "group.voters={us-east-1: 2, us-east-2: 2}",
      "faults=[{at: 10s, crash: us-east-1.0}, {at: 20s, stop: us-west-2.0, for: 1s}]")
    #expect(try outcome.read(ToleranceRow.self).last?.ineffective == "us-east-1.0")
  }

  @Test func aDrainKeepsTheCopiesOfTheStateApart() throws {
    let outcome = try run(
      Self.witness, "zones=3", "group.voters={us-east-1: 2}", "group.witnesses={us-east-1: 1}",
      "faults=[{at: 10s, drain: us-east-1a}]")
    let zones = try outcome.read(CostRow.self).filter { $0.kind == .instance }.map(\.zone)
    #expect(zones.last == "us-east-1c")
  }

  @Test(arguments: ["autopilot", "on-demand"]) func aSuccessorDoesNotGetTheFleetsCheaperType(policy: String) throws {
    let outcome = try run(
      Self.five, "system=geo-raft", "resources=r5.large", "policy.name=\(policy)",
      "faults=[{at: 5s, revoke: eu-west-1.0}]")
    let types = try outcome.read(CostRow.self).filter { $0.kind == .instance }.map(\.detail)
    #expect(types == Array(repeating: "r5.large", count: 6))
  }

  @Test func aReplacedLeadersSuccessorLeads() throws {
    let outcome = try run(Self.five, "faults=[{at: 10s, replace: leader}]")
    #expect(try outcome.read(ElectionRow.self).last?.newLeader == "us-east-1.1")
  }

  @Test func aTransferToAVoterWithASlowDiskIsRefused() throws {
    let outcome = try run(
      Self.five,
      "faults=[{at: 5s, disk: us-east-2.0, problem: slow, slower_by: 300ms}, {at: 10s, transfer: us-east-2.0}]")
    #expect(try outcome.read(ElectionRow.self).allSatisfy { $0.newLeader == "us-east-1.0" })
  }

  @Test func aNoticeDoesNotDeposeALeaderThatCannotBeReplaced() throws {
    let outcome = try run(
      Self.five, "policy.name=static",
      "faults=[{at: 10s, revoke: [eu-west-1.0, eu-central-1.0]}, {at: 10.1s, revoke: us-east-1.0, notice: 20s}]")
    #expect(outcome.summary.unavailable < .seconds(2))
  }

  @Test func aLeaderWithANoticeTriesAnotherVoterIfTheNearestReachesNoQuorum() throws {
    let outcome = try run(
      Self.five, "group.commit_quorum=majority",
      "faults=[{at: 5s, partition: [[us-east-2], [us-west-2, eu-west-1, eu-central-1]]}, "
        + "{at: 10s, revoke: us-east-1.0, notice: 20s}]")
    let election = try #require(outcome.read(ElectionRow.self).last)
    #expect(election.trigger == .transfer && election.newLeader != "us-east-2.0")
  }

  @Test(arguments: ["slow, slower_by: 400ms", "full"])
  func aNoticeSendsLeadershipToNoVoterThatWouldHandItBack(problem: String) throws {
    let outcome = try run(
      Self.witness,
      "faults=[{at: 5s, disk: us-east-2.0, problem: \(problem)}, {at: 10s, revoke: us-east-1.0, notice: 120s}]")
    #expect(try outcome.read(ElectionRow.self).count == 1 && outcome.summary.unavailable == .zero)
  }

  @Test func votersThatAreStillCutOffDoNotCountAfterAnElection() throws {
    let outcome = try run(
      Self.five, "group.commit_quorum=majority",
      "faults=[{at: 5s, partition: eu-west-1, for: 20s}, {at: 10s, partition: us-east-1}, {at: 10s, partition: us-east-2}]"
    )
    #expect(try outcome.read(ToleranceRow.self).allSatisfy { $0.at.seconds < 20 || $0.tolerance ?? 0 == 0 })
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

import Foundation
import Raft
import RaftExperiment
import RaftRecomputation
import RaftSimulation
import RaftTraces
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Every interruption is recorded once, and none shrinks the group.
@Suite struct RevocationRecordTests {
  private static let slowBoot = ["fleet.observers={us-east-1: 3}", "spot.boot=20s", "spot.notice=none"]

  private func run(_ overrides: [String], in scratch: borrowing Scratch) throws -> RunOutcome {
    let spec = try SpecLoader.parse(
      """
      name: revocations
      duration: 4min
      system: geo-raft
      sites: [us-east-1, eu-west-1]
      group: {voters: {us-east-1: 2, eu-west-1: 1}, leader: us-east-1}
      spot: {start_up: 1s, revocation: {model: exponential, mean: 1min}}
      policy: {name: static, epoch: 5s}
      workload: [{rate: 2/s, keys: {count: 20}}]
      """, overrides: overrides
    ).spec
    return try ExperimentRun(spec, directory: scratch.path + "/run").run()
  }

  private func rejectedFiles(_ outcome: RunOutcome) throws -> [String] {
    let check = DerivedFilesCheck(directory: outcome.directory, manifest: try Manifest(directory: outcome.directory))
    return check.run().items.filter { $0.finding != .follows }.map(\.file)
  }

  @Test func anInstanceThatIsRevokedWhileItBootsHasARow() throws {
    let scratch = try Scratch()
    let outcome = try run(Self.slowBoot, in: scratch)
    let revocations = try rows(RevocationRow.self, outcome)
    #expect(revocations.contains { $0.activity == "booting" })
    #expect(try rows(CostRow.self, outcome).count { $0.endedBy == "provider" } == revocations.count)
    #expect(try rows(EpochRow.self, outcome).reduce(0) { $0 + $1.revocations } == revocations.count)
    #expect(try rejectedFiles(outcome) == [])
  }

  @Test(arguments: ["none", "20s"])
  func aVoterThatIsReplacedInTimeHasARow(rebalance: String) throws {
    let scratch = try Scratch()
    let outcome = try run(
      ["group.market=spot", "spot.notice=20s", "spot.rebalance=\(rebalance)", "spot.revocation.mean=3min"], in: scratch)
    let removed = try rows(MembershipRow.self, outcome).filter { $0.change == .remove && $0.role != .learner }
    let revocations = try rows(RevocationRow.self, outcome)
    #expect(revocations.contains { $0.endedBy == .user && $0.activity == "removed" && $0.cause == "lifetime" })
    #expect(Set(removed.map(\.node)).isSubset(of: revocations.map(\.node)))
    #expect(Set(removed.map(\.decidedBy)) == ["static"])
    #expect(try rejectedFiles(outcome) == [])
  }

  @Test(arguments: [
    ("revocations.csv", "node", nil), ("revocations.csv", "ended_by", "user"), ("revocations.csv", "instance", "0"),
    ("revocations.csv", "age_s", "0.000000"), ("revocations.csv", "site", "eu-west-1"),
    ("instances.csv", "bytes_to_ready", "999999999"),
  ])
  func theCheckFindsAMissingRowOrAWrongCell(file: String, column: String, value: String?) throws {
    let scratch = try Scratch()
    let outcome = try run(Self.slowBoot, in: scratch)
    let path = "\(outcome.directory)/\(file)"
    var table = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").map {
      $0.components(separatedBy: ",")
    }
    let index = try #require(table[0].firstIndex(of: column))
    let row = try #require(table.indices.last { !table[$0][index].isEmpty })
    if let value { table[row][index] = value } else { table.remove(at: row) }
    try table.map { $0.joined(separator: ",") + "\n" }.joined().write(toFile: path, atomically: false, encoding: .utf8)
    #expect(try rejectedFiles(outcome).contains(file))
  }

  @Test func aSuccessorThatIsRevokedDuringItsPromotionIsReplaced() throws {
    var promotedAfterRevocation = 0
    for milliseconds in stride(from: 6_000, to: 7_500, by: 40) {
      let scratch = try Scratch()
      let outcome = try run(
        [
          "duration=20s", "spot.revocation={model: none}",
          "faults=[{at: 5s, revoke: us-east-1.1}, {at: \(milliseconds)ms, revoke: learner}]",
        ], in: scratch)
      let membership = try rows(MembershipRow.self, outcome)
      let revoked = try rows(RevocationRow.self, outcome).map(\.node)
      promotedAfterRevocation += membership.count { $0.change == .addVoter && revoked.contains($0.node) }
      #expect(membership.allSatisfy { $0.counts.voters >= 3 }, "\(milliseconds) ms")
      #expect(membership.last?.counts == .init(voters: 3), "\(milliseconds) ms")
    }
    #expect(promotedAfterRevocation > 0)
  }

  @Test(arguments: ["static", "target-tracking"])
  func aLostVoterIsReplacedInAPoolThatHeldTheQuorumAndUnderANewName(policy: String) throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "duration=30s", "system=raft", "policy.name=\(policy)",
        "faults=[{at: 7s, revoke: us-east-1.1}, {at: 20s, add: us-east-1}]",
      ], in: scratch)
    let voters = try rows(MembershipRow.self, outcome).filter { $0.change == .addVoter }
    #expect(voters.map(\.node) == ["us-east-1.3", "us-east-1.2"])
  }

  @Test func anOutageNamesTheRevocationsAndTheRequestThatFailed() throws {
    let scratch = try Scratch()
    let outcome = try run(
      [
        "duration=30s", "policy.name=none", "group.market=spot", "faults=[{at: 10s, remove: eu-west-1.0}]",
        "spot.revocation={model: trace, replays: availability, steps: [[0s, 1], [10s, 0]]}", "workload[0].rate=50/s",
      ], in: scratch)
    let cause = try #require(rows(OutageRow.self, outcome).last { $0.start.seconds > 9 }).cause
    #expect(cause.contains("revoke us-east-1.0") && cause.contains("remove eu-west-1.0"))
    #expect(try rejectedFiles(outcome) == [])
  }

  @Test("Epochs agree with latency.csv about operations that end within a microsecond of an epoch boundary")
  func epochBorders() throws {
    let scratch = try Scratch()
    let outcome = try run(["duration=5s", "policy={epoch: 1ms}", "workload[0].rate=5000/s"], in: scratch)
    #expect(try rejectedFiles(outcome) == [])
  }

  @Test func aWorldThatCannotStartANodeEndsTheRun() throws {
    let scratch = try Scratch()
    let text =
      "{name: a, system: geo-raft, sites: [us-east-1], group: {voters: {us-east-1: 1}}, workload: [{rate: 1/s}]}"
    let spec = try SpecLoader.parse(text, overrides: ["sites=[us-east-1, eu-west-1]", "fleet.observers.eu-west-1=1"])
      .spec
    // The simulation lacks the observer's site.
    let run = try ExperimentRun(spec, directory: scratch.path + "/run") {
      let world = try SimulatedWorld($0, openRecording: $1)
      world.simulation = try Simulation.make(RunPlan(SpecLoader.parse(text).spec).setup)
      return world
    }
    #expect(throws: RunError.self) { try run.run() }
  }
}

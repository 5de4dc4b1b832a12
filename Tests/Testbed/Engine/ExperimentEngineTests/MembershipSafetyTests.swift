import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// A spec's membership changes must not cost a group its quorum, or be recorded before the group can rely on them.
@Suite struct MembershipSafetyTests {
  private struct Result {
    var changes: [MembershipRow]
    var faults: [FaultRow]
    var elections: [ElectionRow]
    var operations: [LatencyRow]

    func succeeds(from start: Double) -> Bool {
      let later = operations.filter { $0.intended.seconds >= start }
      return !later.isEmpty && later.allSatisfy { $0.outcome == .ok }
    }
  }

  /// Three sites, 100 ms apart.
  private func run(_ group: String, for seconds: Int = 25, _ faults: String...) throws -> Result {
    let scratch = try Scratch()
    let text = """
      name: safety
      duration: \(seconds)s
      sites: [a, b, c]
      links: {matrix: {a: {b: 100ms, c: 100ms}, b: {c: 100ms}}}
      group: {\(group), leader: a}
      spot: {start_up: 0s, boot: 0s}
      workload: [{rate: 10/s, sites: [a]}]
      faults: [\(faults.map { "{\($0)}" }.joined(separator: ", "))]
      """
    let outcome = try ExperimentRun(try SpecLoader.parse(text).spec, directory: scratch.path + "/run").run()
    #expect(outcome.report.verdict == .pass)
    return Result(
      changes: try rows(MembershipRow.self, outcome).filter { $0.change != .initial },
      faults: try rows(FaultRow.self, outcome), elections: try rows(ElectionRow.self, outcome),
      operations: try rows(LatencyRow.self, outcome))
  }

  @Test("A learner that is cut off is not promoted, and is removed after the timeout")
  func unheardLearner() throws {
    let result = try run("voters: {a: 1}", for: 40, "at: 4s, partition: [[a, c], [b]]", "at: 5s, add: b")
    #expect(result.changes.map(\.change) == [.addLearner, .remove] && result.succeeds(from: 3))
    let add = try #require(result.faults.first { $0.fault == "add" })
    #expect(add.outcome == .failed && add.detail?.hasPrefix("b.0 does not respond") == true)
  }

  @Test(
    "A live voter is not removed while another is down or has a stalled disk",
    arguments: ["at: 12s, crash: c.0", "at: 11s, disk: c.0, problem: stall"])
  func liveVoter(fault: String) throws {
    let result = try run("voters: {a: 1, b: 1, c: 1}", fault, "at: 12s, remove: b.0")
    #expect(result.changes.isEmpty && result.succeeds(from: 3))
    let removal = try #require(result.faults.first { $0.fault == "remove" })
    #expect(removal.detail?.contains("first restart, replace or remove c.0") == true)
  }

  @Test("The group survives a removed leader that is temporarily unreachable", arguments: [75, 375, 475])
  func unheardLeader(milliseconds: Int) throws {
    let result = try run(
      "voters: {a: 1, b: 1}", "at: 10s, remove: a.0",
      "at: \(10_000 + milliseconds)ms, partition: {from: [a.0], to: [b.0]}, for: 600ms")
    #expect(result.changes.map(\.node) == ["a.0"] && result.changes.first?.role == .follower)
    #expect(result.succeeds(from: 20))
  }

  @Test("A promotion is recorded only if the group survives its leader's crash", arguments: [75, 275])
  func promotionThenCrash(milliseconds: Int) throws {
    let result = try run(
      "voters: {a: 1, b: 1}, learners: {c: 1}", "at: 10s, promote: c.0",
      "at: \(10_000 + milliseconds)ms, partition: {from: [a.0], to: [b.0, c.0]}", "at: 10500ms, crash: a.0")
    // The entry takes 50 ms to the followers, their acks 50 ms, and the commit index another 50 ms.
    let isKnown = milliseconds > 150
    #expect(result.changes.map(\.change) == (isKnown ? [.addVoter] : []))
    #expect(result.succeeds(from: 20) == isKnown)
  }

  @Test("A leader whose writes take 3 s transfers leadership")
  func slowDisk() throws {
    let result = try run("voters: {a: 1, b: 1, c: 1}", "at: 5s, disk: a.0, problem: slow, slower_by: 3s")
    #expect(result.elections.last?.trigger == .transfer && result.elections.last?.newLeader != "a.0")
    #expect(result.succeeds(from: 15))
  }

  @Test("A snapshot at a later index does not prevent a configuration from being confirmed")
  func overtakingSnapshot() {
    let nodes = [0, 1, 2].map { NodeID($0) }
    var confirmations = ConfigurationConfirmations(Configuration(voters: [nodes[0], nodes[1]]))
    let new = Configuration(voters: nodes)
    #expect(confirmations.record(new, at: LogIndex(20), appliedBy: nodes[2]).isEmpty)
    #expect(confirmations.record(new, at: LogIndex(9), appliedBy: nodes[0]).map(\.index) == [LogIndex(9)])
    #expect(confirmations.record(new, at: LogIndex(30), appliedBy: nodes[1]).isEmpty && !confirmations.hasPending)
  }
}

import Foundation
import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// The contents of `faults.csv`, and the effects of faults on other traces.
@Suite struct FaultRecordTests {
  private func run(_ faults: String, _ scratch: borrowing Scratch, _ overrides: [String] = []) throws -> RunOutcome {
    let outcome = try ExperimentRun(
      try SpecLoader.parse(
        """
        name: record
        duration: 60s
        sites: [us-east-1, us-west-2]
        group: {voters: {us-east-1: 3}, learners: {us-west-2: 1}}
        workload: [{mix: ycsb-a, rate: 50/s}]
        faults:
        \(faults)
        """, overrides: overrides
      ).spec, directory: scratch.path + "/run"
    ).run()
    #expect(outcome.report.verdict == .pass)
    return outcome
  }

  @Test("A change of the group is recorded with the time it took effect, or why it did not")
  func changes() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
        - {at: 5s, promote: us-west-2.0}
        - {at: 10s, remove: leader}
        - {at: 15s, remove: leader}
        - {at: 20s, remove: leader}
        - {at: 25s, remove: leader}
        - {at: 40s, add: us-east-1, as: voter}
        - {at: 50s, transfer: follower}
      """, scratch, ["spot.start_up=0s"])
    let faults = try rows(FaultRow.self, outcome)
    #expect(faults.map(\.outcome) == [.injected, .injected, .injected, .injected, .failed, .injected, .injected])
    #expect(faults.map(\.at.seconds) == [5, 10, 15, 20, 25, 40, 50])
    // The last voter stays, even if another one is added later.
    #expect(faults[4].detail == "it would leave no voter" && faults[4].until == faults[4].at)
    #expect(outcome.faults == (due: 7, injected: 6))
    let changes = try rows(MembershipRow.self, outcome)
    for fault in faults where fault.fault == "remove" && fault.outcome == .injected {
      let change = try #require(changes.first { $0.change == .remove && $0.node == fault.resolved })
      #expect(change.at == fault.until && change.role == .follower, "it transferred leadership first")
      #expect(change.at - fault.at < .seconds(1))
    }
    #expect(changes.last?.counts.voters == 2)
    let election = try #require(try rows(ElectionRow.self, outcome).last)
    #expect(faults[6].until == election.won && faults[6].resolved == election.newLeader)
  }

  @Test(arguments: [("us-east-1.0", "it already leads"), ("us-west-2.0", "no voter to hand over to")])
  func aSkippedTransferSaysWhy(target: String, reason: String) throws {
    let scratch = try Scratch()
    let faults = "  - {at: 5s, transfer: us-east-1.0}\n  - {at: 10s, transfer: \(target)}"
    let last = try #require(try rows(FaultRow.self, try run(faults, scratch, ["duration=12s"])).last)
    #expect(last.outcome == .skipped && last.detail == reason)
  }

  @Test("Partitions and link changes are recorded with their resolved targets, not the spec's selectors")
  func names() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
        - {at: 10s, partition: [[leader], [us-west-2]], for: 1s}
        - {at: 20s, partition: {from: [leader], to: [learner]}, for: 1s}
        - {at: 30s, link: {delay_factor: 2}, for: 1s}
        - {at: 35s, link: {from: us-east-1, to: us-west-2, delay_factor: 2}, for: 1s}
      """, scratch)
    let leader = try #require(try rows(ElectionRow.self, outcome).first).newLeader
    let faults = try rows(FaultRow.self, outcome)
    #expect(faults.map(\.target) == ["leader | us-west-2", "leader > learner", "all > all", "us-east-1 > us-west-2"])
    #expect(
      faults.map(\.resolved) == [
        "\(leader) | us-west-2", "\(leader) > us-west-2.0", "us-east-1 us-west-2 > us-east-1 us-west-2",
        "us-east-1 > us-west-2",
      ])
  }

  @Test("Billing of an instance that a fault terminates ends when the fault is injected")
  func bills() throws {
    let scratch = try Scratch()
    let outcome = try run(
      """
        - {at: 20s, revoke: observer, notice: 0s}
        - {at: 30s, revoke: observer, notice: 3s}
      """, scratch, ["system=geo-raft", "fleet.observers={us-west-2: 2}", "spot={start_up: 1s, notice: 5s}"])
    let lost = try rows(RevocationRow.self, outcome)
    #expect(lost.map(\.at.seconds) == [20, 33])
    let bill = try rows(CostRow.self, outcome).filter { $0.role == .observer }
    #expect(bill.compactMap(\.end?.seconds).sorted() == [20, 33])
  }
}

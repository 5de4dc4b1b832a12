import Raft
import RaftTraces
import Testing

@testable import RaftExperimentEngine

/// Keeping to a budget costs the group no voter, and does not raise the bill.
@Suite final class BudgetRunTests {
  private let run: CheckedRuns

  init() throws { run = try CheckedRuns() }

  private func dollars(_ outcome: RunOutcome) throws -> Double {
    Double(try outcome.read(CostRow.self).reduce(0) { $0 + $1.cost }) / 1e9
  }

  @Test func aCrashedVoterIsReplacedIfTheBudgetCoversTheBill() throws {
    let text = """
      name: replacement
      duration: 20min
      sites: [us-east-1, us-east-2, us-west-2]
      group: {voters: {us-east-1: 1, us-east-2: 1, us-west-2: 1}}
      workload: [{rate: 1/s}]
      policy: {name: autopilot}
      faults: [{at: 1min, crash: leader}]
      """
    let free = try run(text)
    let capped = try run(text, "budget.total=\(try dollars(free) * 1.1)")
    #expect(try capped.read(MembershipRow.self).map(\.at) == free.read(MembershipRow.self).map(\.at))
    #expect(try capped.read(MembershipRow.self).contains { $0.change == .addVoter && $0.at.seconds > 60 })
  }

  @Test(arguments: [("1KiB", true), ("64KiB", false)])
  func theLastObserverOfASiteIsDismissedOnlyIfThatSavesMoney(value: String, isDismissed: Bool) throws {
    let text = """
      name: observer
      duration: 5min
      system: geo-raft
      sites: [us-east-1, us-west-2]
      group: {voters: {us-east-1: 3}}
      fleet: {observers: {us-west-2: 1}}
      workload: [{mix: ycsb-c, sites: [us-west-2], rate: 50/s, value: \(value), keys: {count: 10}}]
      record: {history: false, latency: none}
      """
    let free = try dollars(run(text))
    let capped = try run(text, "budget.total=\(free * 0.97)")
    #expect(try dollars(capped) <= free)
    #expect(try capped.read(MembershipRow.self).contains { $0.decidedBy == "budget" } == isDismissed)
  }
}

import Raft
import Testing

@testable import RaftFuzzing
@testable import RaftSimulation

@Suite("Groups that are managed through the membership procedure")
struct ManagedMembershipTests {
  /// Three voters, of which n2 is lost permanently just before the operator asks to remove n1.
  @Test("The liveness property fails if the procedure skips its quorum check", arguments: [false, true])
  func liveness(isForced: Bool) throws {
    let plans = try (1...50 as ClosedRange<UInt64>).map { try FuzzPlan.draw(seed: $0, profile: .managed) }
    var plan = try #require(
      plans.first { $0.setup.configuration.members.count == 3 && $0.setup.configuration.learners.isEmpty })
    // The pause keeps the run from being vacuous. The request never comes due, and only makes the run a managed one.
    let timeout = plan.setup.raft.electionTimeout.upperBound
    plan.faults = [
      PlannedFault(number: 0, at: .zero + timeout, span: .milliseconds(1), kind: .pause),
      PlannedFault(number: 1, at: plan.calm + timeout, span: timeout, kind: .manage),
    ]
    var run = try FuzzRun.make(plan)
    run.managed.isForced = isForced
    run.advance(to: .zero + timeout * 5)
    run.simulation.terminate(NodeID(2))
    run.isDoomed[2] = true
    run.request(.remove(NodeID(1)))
    let failure = run.execute().failure
    #expect(failure?.property == (isForced ? FuzzFailure.Check.managedLiveness : nil))
  }

  @Test("An interrupted procedure takes no step during its pause, and then reaches its goal")
  func interruption() throws {
    let plans = try (1...50 as ClosedRange<UInt64>).map { try FuzzPlan.draw(seed: $0, profile: .managed) }
    var plan = try #require(
      plans.first { $0.setup.configuration.members.count == 3 && $0.setup.configuration.learners.isEmpty })
    plan.faults = []
    let timeout = plan.setup.raft.electionTimeout.upperBound
    var run = try FuzzRun.make(plan)
    run.advance(to: .zero + timeout * 5)
    run.request(.demote(NodeID(1)))
    run.managed.interrupt(until: .zero + timeout * 10)
    run.advance(to: .zero + timeout * 9)
    #expect(run.simulation.configuration(of: NodeID(0)).voters.count == 3)
    run.advance(to: .zero + timeout * 18)
    #expect(run.simulation.configuration(of: NodeID(0)).voters.count == 2)
  }

  @Test("The profile changes the membership and replaces voters")
  func coverage() {
    let report = FuzzCampaign(seeds: 1...16, profile: .managed, jobs: 2).run()
    #expect(report.failures.isEmpty)
    for item in [.plainConfigurationsApplied, .jointConfigurationsApplied, .membersReplaced] as [Coverage.Item] {
      #expect(report.coverage.runs(reaching: item) > 0, "\(item)")
    }
  }
}

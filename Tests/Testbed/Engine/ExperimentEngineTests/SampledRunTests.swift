import Foundation
import Raft
import RaftExperiment
import RaftSimulation
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Durations in the spec are measured on the run's clock, even where steady states are skipped.
@Suite struct SampledRunTests {
  /// Ten hours, with steady windows of five seconds.
  private func sampled(_ more: String, overrides: [String] = []) throws -> ExperimentSpec {
    try SpecLoader.parse(
      """
      name: sampled
      duration: 10h
      sites: [us-east-1]
      group: {voters: {us-east-1: 3}}
      sampling: {epoch: 1h, window: 5s}
      workload: [{mix: ycsb-a, rate: 50/s}]
      record: {windows: 2s}
      \(more)
      """, overrides: overrides
    ).spec
  }

  private func hours(_ count: Double) -> Instant { .zero + TimeSpan(seconds: count * 3_600) }

  @Test("A pause, a crash and a partition of 30 min each last 30 min, and all files use the same clock")
  func faults() throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      sampled(
        """
        faults:
          - {at: 2h, pause: us-east-1.0, for: 30min}
          - {at: 4h, crash: us-east-1.1, restart_after: 30min}
          - {at: 6h, partition: [[us-east-1.2], [us-east-1.1, us-east-1.0]], for: 30min}
          - {at: 8h, pause: us-east-1.0, for: 90min}
        """), directory: scratch.path + "/run"
    ).run()
    #expect(outcome.report.verdict == .pass)
    let faults = try rows(FaultRow.self, outcome)
    #expect(faults.map(\.at) == [hours(2), hours(4), hours(6), hours(8)])
    #expect(faults.map(\.until) == [hours(2.5), hours(4.5), hours(6.5), hours(9.5)])
    // A node that is down has no traffic, and all other time is accounted for by weights.
    let traffic = try rows(TrafficRow.self, outcome)
    let up = traffic.filter { $0.node == "us-east-1.1" && $0.end <= hours(10) }
    #expect(abs(up.reduce(0) { $0 + ($1.end - $1.start).seconds * Double($1.weight) } - 9.5 * 3_600) < 2)
    let segments = try rows(SegmentRow.self, outcome)
    for event in faults.flatMap({ [$0.at, $0.until!] }) + (1...10).map({ hours(Double($0)) }) {
      #expect(!segments.contains { $0.start <= event && event <= $0.resume }, "no cut at \(event)")
    }
    let operations = try rows(LatencyRow.self, outcome)
    #expect(operations.reduce(0) { $0 + $1.weight } == outcome.summary.total?.offered)
    let error = try #require(outcome.summary.sampling?.standardError(of: .operations))
    #expect(abs(Double(outcome.summary.total?.offered ?? 0) - 50 * 36_000) < 4 * error && error < 0.03 * 50 * 36_000)
    #expect(try Manifest(directory: outcome.directory).duration >= .seconds(36_000))
  }

  @Test("A notice period is measured on the run's clock, and the bill ends with the instance")
  func notices() throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      sampled(
        """
        fleet: {observers: {us-east-1: 2}}
        policy: {epoch: 1h}
        faults:
          - {at: 2h, revoke: observer, notice: 0s}
          - {at: 5h, revoke: observer, notice: 20min}
        """, overrides: ["system=geo-raft"]), directory: scratch.path + "/run"
    ).run()
    #expect(outcome.report.verdict == .pass)
    let lost = try rows(RevocationRow.self, outcome)
    #expect(lost.map(\.at) == [hours(2), hours(5) + .seconds(1_200)])
    #expect(lost.map(\.noticed) == [nil, hours(5)])
    let bill = try rows(CostRow.self, outcome).filter { $0.role == .observer }
    #expect(Set(bill.compactMap(\.end)) == Set(lost.map(\.at)) && bill.allSatisfy { $0.endedBy == "provider" })
    let epochs = try rows(EpochRow.self, outcome)
    #expect(epochs.map(\.counts.observers) == [2, 1, 1, 1, 1, 0, 0, 0, 0, 0])
    #expect(epochs.map(\.sampledStart) == epochs.map(\.start))
    #expect(epochs.allSatisfy { $0.sampledEnd == $0.end })
    let changes = try rows(MembershipRow.self, outcome).filter { $0.change == .revoke }
    #expect(changes.map(\.at) == lost.map(\.at))
  }

  @Test("policy.epoch is honoured")
  func policyEpoch() throws {
    let scratch = try Scratch()
    let spec = try sampled("policy: {name: static, epoch: 20min}", overrides: ["duration=2h"])
    let epochs = try rows(EpochRow.self, ExperimentRun(spec, directory: scratch.path + "/run").run())
    #expect(epochs.map(\.end.seconds) == [1_200, 2_400, 3_600, 4_800, 6_000, 7_200])
    #expect(epochs.allSatisfy { abs(Double($0.operations.offered) / 60_000 - 1) < 0.25 })
  }

  @Test("A load trace cuts the run where it moves by more than sampling.load_change")
  func loadTrace() throws {
    let trace = "workload=[{trace: [[0s, 100/s], [10min, 101/s], [20min, 103/s], [40min, 200/s]]}]"
    let spec = try sampled("", overrides: ["duration=1h", trace])
    #expect(LoadChanges(spec, try #require(spec.sampling)).times.map(\.seconds) == [0, 1_200, 2_400])
    let scratch = try Scratch()
    let summary = try ExperimentRun(spec, directory: scratch.path + "/run").run().summary
    let expected = 600.0 * 201 + 1_200 * 303
    #expect(abs(Double(summary.total?.offered ?? 0) / expected - 1) < 0.08)
  }

  @Test("An interrupted run stops at a cut, so that its weights add up to its length", arguments: [150, 200, 260])
  func interrupted(after polls: Int) throws {
    let scratch = try Scratch()
    var count = 0
    let outcome = try ExperimentRun(sampled(""), directory: scratch.path + "/run").run(isInterrupted: {
      count += 1
      return count > polls
    })
    let windows = try rows(AvailabilityRow.self, outcome).filter { $0.site == "all" && $0.operation == "all" }
    let length = windows.reduce(0) { $0 + ($1.end - $1.start).seconds * Double($1.weight) }
    #expect(!outcome.isComplete && length > 3_000 && abs(length - outcome.summary.end.seconds) < 1e-3)
  }
}

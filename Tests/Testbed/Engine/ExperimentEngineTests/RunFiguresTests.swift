import Raft
import RaftExperiment
import RaftTraces
import RaftVerification
import Testing

@testable import RaftExperimentEngine
@testable import RaftSimulatedWorld

/// Compares a run's reported metrics with its raw rows.
@Suite struct RunFiguresTests {
  private func spec(_ more: String, duration: String = "10s", seed: UInt64 = 1) throws -> ExperimentSpec {
    try SpecLoader.parse(
      """
      name: figures
      duration: \(duration)
      sites: [us-east-1, us-west-2, eu-central-1]
      group: {voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}}
      \(more)
      """, seed: seed
    ).spec
  }

  /// The outages of one kind, derived by definition from the latency rows alone.
  private func outages(_ rows: [LatencyRow], _ kind: OutageKind, until end: Instant) -> [Range<Instant>] {
    let threshold = TimeSpan.seconds(1)
    let waits = rows.filter { OutageKind($0.operation) == kind }
      .map { (from: $0.intended, to: $0.intended + $0.latency, isOK: $0.outcome == .ok) }
    let successes = [.zero] + waits.filter(\.isOK).map(\.to).sorted() + [end]
    var found: [Range<Instant>] = []
    for (success, next) in zip(successes, successes.dropFirst()) where next - success > threshold {
      let inside = waits.map { max($0.from, success)..<max($0.from, success, min($0.to, next)) }
        .filter { !$0.isEmpty && $0.upperBound <= next }.sorted { $0.lowerBound < $1.lowerBound }
      var spells: [Range<Instant>] = []
      for wait in inside {
        if let last = spells.last, wait.lowerBound <= last.upperBound + threshold {
          spells[spells.count - 1] = last.lowerBound..<max(last.upperBound, wait.upperBound)
        } else {
          spells.append(wait)
        }
      }
      found += spells.filter { $0.upperBound - $0.lowerBound > threshold }
    }
    return found
  }

  @Test(arguments: [UInt64(1), 2, 3, 4]) func everyOutageHasARowOfEqualLength(seed: UInt64) throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      spec(
        """
        workload: [{mix: ycsb-a, rate: 100/s}]
        faults: [{at: 5s, crash: leader, restart_after: 2s}]
        """, seed: seed), directory: scratch.path + "/run"
    ).run()
    let operations = try rows(LatencyRow.self, outcome)
    let recorded = try rows(OutageRow.self, outcome)
    for kind in OutageKind.allCases {
      let expected = outages(operations, kind, until: outcome.summary.end)
      let found = recorded.filter { $0.kind == kind }
      #expect(found.count == expected.count && !expected.isEmpty)
      // Rows have whole microseconds, and an operation's end is the sum of two columns.
      for (row, outage) in zip(found, expected) {
        #expect(abs((row.start - outage.lowerBound).nanoseconds) <= 2_000)
        #expect(abs((row.end - outage.upperBound).nanoseconds) <= 2_000)
      }
    }
    #expect(outcome.summary.unavailable > .seconds(1))
  }

  @Test func timeAfterTheLoadDoesNotLowerGoodput() throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      spec(
        """
        warmup: 4s
        workload: [{mix: ycsb-a, rate: 200/s, arrival: constant}]
        faults: [{at: 9s, crash: us-east-1.0}, {at: 9s, crash: us-west-2.0}, {at: 9s, crash: eu-central-1.0}]
        """), directory: scratch.path + "/run"
    ).run()
    let summary = outcome.summary
    #expect(summary.measured == .seconds(6) && summary.end > summary.loadEnd + .seconds(5))
    let total = try #require(summary.total)
    #expect(summary.goodput(of: total) == Rate(Int64(total.good), in: .seconds(6)))
    #expect(total.good > 850)
    let manifest = try Manifest(directory: outcome.directory)
    #expect(manifest.summary == summary && manifest.loadEnd == .seconds(10))
  }

  @Test func remarksAreStoredInTheManifest() throws {
    let scratch = try Scratch()
    let outcome = try ExperimentRun(
      spec(
        """
        workload: [{mix: ycsb-a, rate: 50/s, sites: [us-east-1]}]
        faults: [{at: 0s, partition: [[eu-central-1], [us-east-1, us-west-2]]}]
        """), directory: scratch.path + "/run"
    ).run()
    #expect(outcome.report.verdict == .pass)
    #expect(
      outcome.remarks.contains { $0.is(.voterBehind) && $0["node"] == .text("eu-central-1.0") }, "\(outcome.remarks)")
    #expect(try Manifest(directory: outcome.directory).remarks == outcome.remarks)
    let good = try ExperimentRun(
      spec("workload: [{mix: ycsb-a, rate: 100/s, keys: {count: 10}}]"), directory: scratch.path + "/good"
    ).run()
    #expect(good.remarks == [])
  }
}

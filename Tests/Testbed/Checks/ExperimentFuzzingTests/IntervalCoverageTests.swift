import RaftTraces
import Testing

@testable import RaftExperimentFuzzing

@Suite struct IntervalCoverageTests {
  /// Whether coverage holds if, of 100 pairs, the first `missed` miss their interval and the first `remarked` have a
  /// remark.
  private func holds(missed: Int, remarked: Int) -> Bool {
    var coverage = IntervalCoverage()
    coverage.pairs = (0..<100).map {
      SampledPair(
        seed: UInt64($0), comparisons: [.p99: .init(full: $0 < missed ? 3 : 1, interval: 0...2)],
        hasRemark: $0 < remarked)
    }
    return coverage.holds
  }

  @Test func ninetyMustBeCoveredOrHaveARemark() {
    #expect(holds(missed: 10, remarked: 0) && !holds(missed: 11, remarked: 0))
    #expect(holds(missed: 30, remarked: 20) && !holds(missed: 30, remarked: 19))
  }

  @Test func coverageFailsIfMostRunsHaveRemarks() { #expect(!holds(missed: 0, remarked: 51)) }

  @Test func drawnSpecsSkipMostOfTheirTime() {
    let coverage = IntervalCoverage.measure(seeds: 1...3, jobs: 1)
    #expect(coverage.errors.isEmpty && coverage.count(.goodput).pairs == 3)
    #expect(coverage.pairs.contains { $0.simulatedShare < 0.25 })
  }
}

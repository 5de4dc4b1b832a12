import RaftTraces
import Testing

@testable import RaftExperimentFuzzing

@Suite struct IntervalCoverageTests {
  /// Whether coverage holds if, of 100 pairs, `missed` miss their interval and `distant` others do not agree.
  private func holds(missed: Int = 0, distant: Int = 0) -> Bool {
    var coverage = IntervalCoverage()
    coverage.pairs = (0..<100).map {
      let p99 = SampledPair.Comparison(
        full: $0 < missed ? 3 : 1, estimate: 1, interval: 0...2, agrees: $0 < 100 - distant)
      return SampledPair(seed: UInt64($0), comparisons: [.p99: p99])
    }
    return coverage.holds
  }

  @Test func ninetyMustBeCovered() { #expect(holds(missed: 10) && !holds(missed: 11)) }

  @Test func aWideIntervalIsNoAgreement() { #expect(holds(distant: 10) && !holds(distant: 11)) }

  @Test func busySpecsHaveLargeFleetsQuietSitesLeasesAndFailovers() throws {
    let specs = (1...33).map { SampledSpec.draft(seed: 3 * $0).yaml }
    for feature in ["observers", " 5/s", "read_leases", "crash: leader", "jitter", "loss"] {
      #expect(specs.count { $0.contains(feature) } >= 3, "\(feature)")
    }
  }

  @Test func drawnSpecsAreSampled() {
    let coverage = IntervalCoverage.measure(seeds: 4...5, jobs: 1)
    #expect(coverage.errors.isEmpty && coverage.count(.goodput).pairs == 2)
    #expect(coverage.pairs.allSatisfy { $0.simulatedShare < 0.75 }, "half of the steady time, and the transients")
  }
}

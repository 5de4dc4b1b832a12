import RaftExperiment
import RaftTraces
import Testing

@testable import RaftExperimentFuzzing

@Suite struct IntervalCoverageTests {
  /// Whether coverage holds if, of 100 pairs, `missed` miss their interval, and the last one estimates this cost for one of 1.
  private func holds(missed: Int = 0, cost: Double = 1) -> Bool {
    var coverage = IntervalCoverage()
    coverage.pairs = (0..<100).map {
      let p99 = SampledPair.Comparison(plain: $0 < missed ? 3 : 1, estimate: 1, interval: 0...2)
      let bill = SampledPair.Comparison(plain: 1, estimate: $0 == 99 ? cost : 1, interval: 0...2)
      return SampledPair(seed: UInt64($0), comparisons: [.p99: p99, .cost: bill])
    }
    return coverage.holds
  }

  @Test func ninetyMustBeCovered() { #expect(holds(missed: 10) && !holds(missed: 11)) }

  @Test func aWideIntervalExcusesNoCost() { #expect(holds(cost: 1.09) && !holds(cost: 1.11) && !holds(cost: 0.89)) }

  @Test func aThirdOfTheSpecsHaveAPolicy() throws {
    for seed in UInt64(1)...60 {
      let spec = try SpecLoader.parse(SampledSpec.draft(seed: seed).yaml).spec
      #expect((spec.policy.choice != .none) == (seed % 3 == 1), "seed \(seed)")
    }
  }

  @Test func busySpecsHaveLargeFleetsQuietSitesLeasesAndFailovers() throws {
    let specs = (1...200).map { SampledSpec.draft(seed: $0).yaml }.filter { $0.contains("count: 5000") }
    for feature in ["observers", " 5/s", "read_leases", "crash: leader", "jitter", "loss"] {
      #expect(specs.count { $0.contains(feature) } >= 3, "\(feature)")
    }
  }

  /// A message is about to leave a NIC at time zero in the first spec. In the second, a fault hires an observer as an epoch ends.
  @Test(
    arguments: [
      (
        49,
        [
          "duration": "3s", "warmup": "0s", "faults": "[]", "sampling": "none", "resolution": "auto",
          "record.windows": "1s",
        ]
      ),
      (38, ["duration": "1min", "faults": "[{at: 30s, drain: us-east-2a}]"]),
    ] as [(UInt64, SpecDraft)])
  func tracesAgreeAtTheEdges(seed: UInt64, changes: SpecDraft) throws {
    let trial = Trial(SampledSpec.draft(seed: seed).applying(changes), mutant: nil)
    _ = try ExperimentProperty.conservation.result(of: trial).get()
  }

  @Test func drawnSpecsAreSampled() {
    let coverage = IntervalCoverage.measure(seeds: 4...5, jobs: 1)
    #expect(coverage.errors.isEmpty && coverage.count(.goodput).pairs == 2)
    #expect(coverage.pairs.allSatisfy { $0.simulatedShare < 0.75 }, "half of the steady time, and the transients")
  }
}

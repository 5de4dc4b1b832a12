import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite struct BundleArrivalTests {
  /// The reads and writes in each of 2,000 phases of one second.
  private func counts(rate: Double, _ weights: OperationWeights) -> [(reads: Double, writes: Double)] {
    let phase = LoadPhase(
      start: .zero, mix: OperationMix(name: "mix", weights: [(.read, 9), (.update, 1)]), arrival: .poisson(rate: rate),
      keys: .uniform, keyCount: 1, value: .constant(1), consistency: .linearizable)
    var random = RandomSource(seed: 1)
    return (0..<2_000).map { _ in
      var bundles = BundleArrivals(
        phase, weights: weights, phaseStart: .zero, resumed: nil, place: SitePlace(index: 0, of: 1))
      var (time, reads, writes) = (bundles.next(after: .zero, &random), 0, 0)
      while time < .zero + .seconds(1) {
        if bundles.isRead { reads += weights.read } else { writes += weights.write }
        time = bundles.next(after: time, &random)
      }
      return (Double(reads), Double(writes))
    }
  }

  @Test func countsHaveTheMeanAndVarianceOfAPoissonProcess() {
    let counts = counts(rate: 2_000, OperationWeights(read: 30, write: 8, resolution: .milliseconds(1)))
    for (values, expected, weight) in [(counts.map(\.reads), 1_800.0, 30.0), (counts.map(\.writes), 200, 8)] {
      let mean = values.reduce(0, +) / Double(values.count)
      let variance = values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(values.count)
      // Four standard errors. Rounding to bundles at both ends adds a sixth of the weight squared to the variance.
      #expect(abs(mean - expected) < 4 * (expected / Double(values.count)).squareRoot())
      #expect(abs(variance / (expected + weight * weight / 6) - 1) < 4 * (2 / Double(values.count)).squareRoot())
    }
  }
}

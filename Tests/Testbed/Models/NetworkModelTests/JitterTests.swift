import Raft
import Testing

@testable import RaftNetworkModel

struct JitterTests {
  static let models: [Jitter] = [
    .normal(deviation: .milliseconds(2)),
    .lognormal(median: .milliseconds(1), sigma: 0.5),
    .lognormal(median: .microseconds(300), sigma: 1.2),
    .gamma(shape: 0.4, scale: .milliseconds(3)),
    .gamma(shape: 1, scale: .milliseconds(1)),
    .gamma(shape: 7.5, scale: .microseconds(200)),
    .pareto(shape: 1.5, scale: .milliseconds(5)),
    .pareto(shape: 6, scale: .milliseconds(5)),
  ]

  private func draws(_ jitter: Jitter, _ count: Int, seed: UInt64) -> [Double] {
    var random = RandomSource(seed: seed)
    return (0..<count).map { _ in Double(jitter.sample(&random).nanoseconds) }
  }

  /// At 1.95 / sqrt(n), a correct sampler fails for one seed in a thousand. The seed is fixed.
  @Test(arguments: models)
  func drawsFollowTheirDistribution(jitter: Jitter) {
    let draws = draws(jitter, 4_000, seed: 11)
    let distance = kolmogorovDistance(draws, jitter.cdf)
    #expect(distance < 1.95 / 4_000.0.squareRoot(), "\(jitter): distance \(distance)")
    #expect(draws.allSatisfy { $0 >= 0 })
  }

  /// Checks the power of the test above: it rejects each model's draws when the scale is 15 % off.
  @Test(arguments: models.filter { if case .gamma(let shape, _) = $0 { shape >= 1 } else { true } })
  func theDistanceTestDistinguishesSimilarModels(jitter: Jitter) {
    let distance = kolmogorovDistance(draws(jitter, 12_000, seed: 11)) { jitter.cdf($0 * 1.15) }
    #expect(distance > 1.95 / 12_000.0.squareRoot())
  }

  @Test(arguments: models.filter { if case .pareto(let shape, _) = $0 { shape > 2 } else { true } })
  func drawsHaveTheStatedMean(jitter: Jitter) throws {
    let draws = draws(jitter, 10_000, seed: 5)
    let mean = draws.reduce(0, +) / Double(draws.count)
    let variance = draws.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(draws.count)
    let stated = Double(try #require(jitter.mean).nanoseconds)
    #expect(abs(mean - stated) < 4 * (variance / Double(draws.count)).squareRoot(), "\(jitter): \(mean), not \(stated)")
  }

  @Test func extremesAreCappedAndZeroScalesGiveZero() {
    var random = RandomSource(seed: 3)
    for _ in 0..<2_000 {
      let span = Jitter.pareto(shape: 0.05, scale: .seconds(1)).sample(&random)
      if span < .zero || span > Jitter.longest { Issue.record("out of range: \(span)") }
    }
    let idle: [Jitter] = [
      .none, .normal(deviation: .zero), .lognormal(median: .zero, sigma: 10), .gamma(shape: 3, scale: .zero),
      .pareto(shape: 1, scale: .zero),
    ]
    for jitter in idle { #expect(jitter.sample(&random) == .zero) }
    #expect(Jitter.pareto(shape: 1, scale: .seconds(1)).mean == nil)
  }

  @Test(arguments: [
    Jitter.normal(deviation: .seconds(-1)), .lognormal(median: .seconds(61), sigma: 1),
    .lognormal(median: .zero, sigma: .nan), .gamma(shape: 0, scale: .zero), .gamma(shape: .infinity, scale: .zero),
    .pareto(shape: .nan, scale: .zero), .pareto(shape: 2, scale: .seconds(-1)),
  ])
  func impossibleParametersAreRefused(jitter: Jitter) {
    #expect(throws: NetworkError.self) { try Network.triangle { $0.jitter = jitter } }
  }
}

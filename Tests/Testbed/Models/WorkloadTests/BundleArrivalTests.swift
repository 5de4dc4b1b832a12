import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite struct BundleArrivalTests {
  private let second = Instant.zero + .seconds(1)

  /// The bundles of one second, which become fine at some time.
  private func bundles(
    _ arrival: Arrival, _ weights: OperationWeights, fineFrom: Instant = .distantFuture, _ random: inout RandomSource
  ) -> [(at: Instant, isRead: Bool, weight: Int)] {
    let phase = LoadPhase(
      start: .zero, mix: OperationMix(name: "mix", weights: [(.read, 9), (.update, 1)]), arrival: arrival,
      keys: .uniform, keyCount: 1, value: .constant(1), consistency: .linearizable)
    var arrivals = BundleArrivals(phase, phaseStart: .zero, resumed: nil, place: SitePlace(index: 0, of: 1))
    var (sizing, time, drawn) = (BundleSizing(weights), Instant.zero, [(Instant, Bool, Int)]())
    while true {
      time = arrivals.next(after: time, sizing, &random)
      if time >= fineFrom, sizing.refine(for: .seconds(100), at: fineFrom) {
        arrivals.restart(at: fineFrom)
        time = arrivals.next(after: fineFrom, sizing, &random)
      }
      guard time < second else { return drawn }
      drawn.append((time, arrivals.isRead, arrivals.weight))
    }
  }

  /// The reads and writes in each of 2,000 phases of one second.
  private func counts(rate: Double, _ weights: OperationWeights) -> [(reads: Double, writes: Double)] {
    var random = RandomSource(seed: 1)
    return (0..<2_000).map { _ in
      let drawn = bundles(.poisson(rate: rate), weights, &random)
      let reads = drawn.filter(\.isRead).reduce(0) { $0 + $1.weight }
      return (Double(reads), Double(drawn.reduce(-reads) { $0 + $1.weight }))
    }
  }

  @Test func weightsFollowTheRateAndKeepTheCount() {
    let rates = [(0, 5.0), (200, 10_000), (400, 1_000), (600, 10_000)]
    let trace = Arrival.trace(points: rates.map { RatePoint(time: .milliseconds(Int64($0.0)), rate: $0.1) })
    let weights = OperationWeights(read: 300, write: 1, resolution: .milliseconds(8))
    var random = RandomSource(seed: 1)
    let runs = (0..<1_000).map { _ in
      bundles(trace, weights, fineFrom: .zero + .milliseconds(800), &random).filter(\.isRead)
    }
    let byPiece = Dictionary(grouping: runs.joined()) { Int($0.at.seconds * 5) }.mapValues { $0.map(\.weight) }
    // A gap of 100 ms, the largest weight, and at last a gap of 1 ms.
    for (piece, weight) in [1, 300, 90, 300, 9].enumerated() {
      #expect(byPiece[piece]!.allSatisfy { abs($0 - weight) <= weight / 9 })
    }
    let mean = Double(runs.joined().reduce(0) { $0 + $1.weight }) / Double(runs.count)
    #expect(abs(mean / (0.9 * 0.2 * 31_005) - 1) < 0.005)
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

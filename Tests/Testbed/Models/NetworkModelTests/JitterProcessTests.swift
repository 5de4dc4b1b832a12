import Raft
import Testing

@testable import RaftNetworkModel

struct JitterProcessTests {
  private static let pareto = Jitter.pareto(shape: 2, scale: .milliseconds(3))

  @Test(arguments: JitterTests.models)
  func levelsFollowTheDistribution(jitter: Jitter) {
    var process = JitterProcess(jitter, hold: .milliseconds(10), seed: 5)
    let levels = (0..<4_000).map { Double(process.value(at: .milliseconds(10 * $0)).nanoseconds) }
    #expect(kolmogorovDistance(levels, jitter.cdf) < 1.95 / 4_000.0.squareRoot())
  }

  @Test func theValueDependsOnlyOnSeedAndTime() {
    var often = JitterProcess(Self.pareto, hold: .milliseconds(50), seed: 9)
    var (rarely, other) = (often, JitterProcess(Self.pareto, hold: .milliseconds(50), seed: 10))
    let all = (0..<1_000).map { often.value(at: .milliseconds($0 - 100)) }
    for index in [990, 3, 500, 120] {
      let (same, different) = (
        rarely.value(at: .milliseconds(Int64(index) - 100)), other.value(at: .milliseconds(Int64(index) - 100))
      )
      #expect(same == all[index] && different != all[index])
    }
    #expect((20...21).contains(Set(all).count))
  }

  /// With a draw for each message, an ordered link delays a message by the maximum of many draws.
  @Test func onlyDrawsForEachMessageGrowWithTheRate() throws {
    func meanJitter(every gap: TimeSpan, hold: TimeSpan?) throws -> Double {
      let network = try Network.triangle {
        ($0.jitter, $0.jitterHold) = (.lognormal(median: .milliseconds(2), sigma: 0.5), hold)
      }
      let times = (0..<TimeSpan.seconds(300).nanoseconds / gap.nanoseconds).map { Instant.zero + gap * $0 }
      let delays: [Double] = times.map { ((network.arrival(0, 1, at: $0) ?? $0) - $0).milliseconds }
      return delays.reduce(0, +) / Double(delays.count) - 20
    }
    let stated = 2.266
    for gap in [TimeSpan.milliseconds(50), .microseconds(500)] {
      #expect(abs(try meanJitter(every: gap, hold: nil) / stated - 1) < 0.05)
    }
    #expect(try meanJitter(every: .microseconds(500), hold: .zero) > 1.2 * stated)
  }

  @Test(arguments: [("us-east-1", "us-west-2", 3.337, 2.394), ("us-east-1", "eu-central-1", 0.079, 0.084)])
  func measuredJitterKeepsTheMeanAndHasThePairsDeviation(one: String, other: String, excess: Double, deviation: Double)
  {
    let jitter = MeasuredJitter.between(one, and: other, in: LatencyTable.aws2020.name)
    #expect(jitter == MeasuredJitter.between(other, and: one, in: LatencyTable.aws2020.name))
    var random = RandomSource(seed: 1)
    func oneWay() -> Double { (jitter.sample(&random) - jitter.offset).milliseconds }
    let trips: [Double] = (0..<100_000).map { _ in oneWay() + oneWay() }
    let mean: Double = trips.reduce(0, +) / 100_000
    let variance: Double = trips.map { $0 * $0 }.reduce(0, +) / 100_000
    #expect(abs(mean) < 0.02 * deviation)
    #expect(abs(variance.squareRoot() / deviation - 1) < 0.03)
    #expect(trips.allSatisfy { $0 > -1.001 * excess })
  }
}

import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

@Suite struct RiskTests {
  private static func rate(
    _ model: RevocationModel, at hours: Double = 0, spot: PriceSeries = .constant(.microUSD(30_000)), running: Int = 0
  ) throws -> Double {
    var markets = try SpotMarkets([.plain(0, "c5.large", model, spot: spot)], random: RandomSource(seed: 1))
    try markets.fill(running)
    _ = markets.advance(to: .zero)
    return markets.interruptionsPerHour(inMarket: 0, at: .zero + .hours(hours))
  }

  private static func isNear(_ found: Double, _ expected: Double) -> Bool { abs(found - expected) < 1e-6 }

  @Test("The risk of a memoryless lifetime is its own rate, however short the mean", arguments: [0.01, 0.5, 1, 100])
  func memoryless(mean: Double) throws {
    let rate = try Self.rate(RevocationModel(.rule(ExponentialLifetime(mean: .hours(mean)))))
    // Summing over whole seconds has a relative error of (1 s / mean)² / 12.
    #expect(abs(rate * mean - 1) < 1e-3)
  }

  @Test("With a decreasing hazard, young instances are revoked more often than the mean implies")
  func falling() throws {
    let weibull = WeibullLifetime(shape: 0.6, scale: .hours(2))
    let rate = try Self.rate(RevocationModel(.rule(weibull)))
    // From sampled lifetimes: how many end in their first hour, divided by the time lived in that hour.
    var random = RandomSource(seed: 5)
    let lives = (0..<200_000).map { _ in 2 * pow(random.nextExponential(), 1 / 0.6) }
    let drawn = Double(lives.count { $0 <= 1 }) / lives.reduce(0) { $0 + min($1, 1) }
    #expect(abs(rate / drawn - 1) < 0.02)
    #expect(rate > 1 / 3.0)
  }

  @Test("Shocks add to the rate by their mean severity, for the running instances plus one")
  func shocks() throws {
    let shocks = CorrelatedShocks(
      region: Shock(interval: .hours(10), severity: .share(0.5)),
      pool: Shock(interval: .hours(100), severity: .mixture(all: 0.4, one: 0.4)), instance: .hours(20))
    let base = Revocation.rule(ExponentialLifetime(mean: .hours(4)))
    let lonely = try Self.rate(RevocationModel(base, shocks: shocks))
    #expect(Self.isNear(lonely, 0.36))
    // Of four instances: all with probability 0.4, one with 0.4, and 2.5 on average with 0.2.
    let crowded = try Self.rate(RevocationModel(base, shocks: shocks), running: 3)
    let expected: Double = 0.25 + 0.05 + 0.625 / 100 + 0.05
    #expect(Self.isNear(crowded, expected))
  }

  @Test("Risk from prices and traces is estimated from the past week, without looking ahead")
  func past() throws {
    // Above the bid in every fourth hour.
    let prices: PriceSeries = steps([(0, .microUSD(10)), (3 * 3_600, .microUSD(50))], period: 4 * 3_600)
    let crossing = RevocationModel(.rule(PriceCrossing(bid: .microUSD(20))))
    #expect(try Self.rate(crossing, at: 2.5, spot: prices) == 0)
    #expect(try Self.isNear(Self.rate(crossing, at: 40, spot: prices), 1 / 3.0))
    let once: PriceSeries = steps([(0, .microUSD(10)), (3_600, .microUSD(50)), (7_200, .microUSD(10))])
    #expect(try Self.rate(crossing, at: 300, spot: once) == 0, "longer ago than a week")
    let available = RevocationModel(.trace(.availability(steps([(0, true), (7_200, false)]))))
    #expect(try Self.isNear(Self.rate(available, at: 5), 0.5))
    let counts = RevocationModel(.trace(.counts(steps([(0, 8), (7_200, 6), (14_400, 9)]), .share)))
    #expect(try Self.isNear(Self.rate(counts, at: 5), 0.25 / 5))
  }
}

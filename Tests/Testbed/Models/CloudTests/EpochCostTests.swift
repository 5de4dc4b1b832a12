import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

/// What instances cost in each epoch.
@Suite struct EpochCostTests {
  private static func charge(
    _ life: InstanceLife, _ prices: PriceSeries = .constant(.microUSD(3_600_000)), _ rule: BillingRule = .gcp
  ) -> InstanceCharge { InstanceCharge(life, prices: prices, rule: rule) }

  @Test("A second is billed to the epoch in which it starts, and seconds past the last epoch to the last one")
  func minimum() {
    // 0.001 USD per second: one second in the first epoch, ten in the second, and 49 more for the minimum charge.
    var costs = EpochCosts(length: .seconds(10), count: 2)
    costs.add(Self.charge(BillingTests.life(from: 9, to: 20, .onDemand)).time)
    #expect(costs.costs == [Money(nanoUSD: 1_000_000), Money(nanoUSD: 59_000_000)])
    // Launched mid-second, so the first two billed seconds start before the epoch ends.
    var shifted = EpochCosts(length: .seconds(10), count: 3)
    shifted.add(Self.charge(BillingTests.life(from: 8.5, to: 100, .onDemand)).time)
    #expect(shifted.costs.map(\.nanoUSD) == [2_000_000, 10_000_000, 80_000_000])
  }

  @Test("An instance that AWS revokes in its first hour costs nothing in any epoch; Google bills it")
  func refund() {
    var costs = EpochCosts(length: .seconds(600), count: 4)
    let life = BillingTests.life(from: 100, to: 2_000, by: .provider)
    costs.add(Self.charge(life, .constant(.microUSD(3_600_000)), .aws).time)
    #expect(costs.costs.allSatisfy { $0 == .zero })
    costs.add(Self.charge(life).time)
    #expect(costs.costs.map(\.nanoUSD) == [500_000_000, 600_000_000, 600_000_000, 200_000_000])
  }

  @Test("Epoch costs sum to the instance's cost, and each matches a second-by-second calculation")
  func secondBySecond() throws {
    var random = RandomSource(seed: 7)
    for _ in 0..<300 {
      let steps = (0..<6).map { place in
        PriceSeries.Step(
          at: .milliseconds(Int64(place) * 1_700_000 + Int64(random.next(below: 1_000_000))),
          value: HourlyRate(nanoUSDPerHour: Int64(random.next(below: 90_000_000))))
      }
      let prices = try #require(PriceSeries(steps))
      let launched = Double(random.next(below: 5_000_000)) / 1_000
      let life = BillingTests.life(
        from: launched, to: launched + Double(random.next(below: 9_000_000)) / 1_000,
        by: random.nextBool(probability: 0.3) ? .provider : .user)
      let rule: BillingRule =
        random.nextBool(probability: 0.5) ? [.aws, .gcp][Int(random.next(below: 2))] : .awsBefore2017
      let charge = Self.charge(life, prices, rule)
      let length = Int64(random.next(below: 5_000)) + 1
      var costs = EpochCosts(length: .seconds(length), count: 5)
      costs.add(charge.time)
      #expect(costs.costs.reduce(.zero, +) == charge.cost)
      // An independent calculation, second by second, in units of 1/3600 nano-USD.
      var expected = [Int64](repeating: 0, count: 5)
      let unit: Int64 = rule == .gcp ? 1 : 3_600
      for second in 0..<(charge.billed.nanoseconds / 1_000_000_000) {
        let price = prices.value(at: life.launched + .seconds(second / unit * unit)).nanoUSDPerHour
        let start = life.launched + .seconds(second)
        expected[min(4, Int(start.nanoseconds / 1_000_000_000 / length))] += price
      }
      for (cost, exact) in zip(costs.costs, expected) {
        #expect((cost.nanoUSD * 3_600 - exact).magnitude <= 3_600, "\(cost) for \(exact) / 3600")
      }
      let middle = Instant.zero + .seconds(length)
      let parts = charge.time.cost(from: .zero, to: middle) + charge.time.cost(from: middle, to: .distantFuture)
      #expect((0...2).contains(parts.nanoUSD - charge.cost.nanoUSD), "both parts are rounded up")
    }
  }

  @Test("Prices that are not known yet are assumed to stay constant")
  func unknownPrices() throws {
    let prices = try #require(
      PriceSeries([
        .init(at: .zero, value: .microUSD(3_600_000)), .init(at: .seconds(100), value: .microUSD(7_200_000)),
      ]))
    var time = Self.charge(BillingTests.life(to: 200, .onDemand), prices).time
    #expect(time.cost(from: .zero, to: .distantFuture) == Money(nanoUSD: 300_000_000))
    time.known = .at(99)
    #expect(time.cost(from: .zero, to: .distantFuture) == Money(nanoUSD: 200_000_000))
    time.known = .at(100)
    #expect(time.cost(from: .zero, to: .distantFuture) == Money(nanoUSD: 300_000_000))
  }

  @Test("A shifted series continues like the original, even when it is periodic")
  func shifted() throws {
    let steps: [StepSeries<Int>.Step] = [
      .init(at: .zero, value: 3), .init(at: .seconds(10), value: 5), .init(at: .seconds(30), value: 1),
    ]
    for period in [nil, TimeSpan.seconds(40)] {
      let series = try #require(StepSeries(steps, period: period))
      for offset in [0, 5, 10, 29, 30, 39] {
        let later = series.shifted(by: .seconds(Int64(offset)))
        #expect(later.period == period)
        for second in 0..<100 {
          #expect(later.value(at: .at(Double(second))) == series.value(at: .at(Double(second + offset))))
        }
      }
    }
  }
}

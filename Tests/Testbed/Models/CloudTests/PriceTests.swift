import Foundation
import Raft
import RaftBase
import RaftCloud
import Testing

@Suite struct PriceTests {
  @Test("A series holds each value until the next step, and says when it changes")
  func stepSeries() {
    let series: StepSeries<Int> = steps([(10, 1), (20, 1), (30, 2), (30, 3), (40, 4)])
    #expect([0, 10, 29.9, 30, 39, 40, 1e9].map { series.value(at: .at($0)) } == [1, 1, 1, 3, 3, 4, 4])
    #expect(series.change(after: .at(0))?.at == .at(30))
    #expect(series.change(after: .at(30))?.value == 4)
    #expect(series.change(after: .at(40)) == nil)
    #expect(series.first(from: .at(5)) { $0 > 3 } == .at(40))
    #expect(series.first(from: .at(5)) { $0 > 4 } == nil)
    #expect(series.first(from: .at(35)) { $0 == 3 } == .at(35))
  }

  @Test("A repeating series wraps around, also if its first and last values are equal")
  func repeatingSeries() {
    let series: StepSeries<Int> = steps([(0, 1), (10, 2), (20, 1)], period: 30)
    #expect([0, 10, 25, 30, 40, 3_010].map { series.value(at: .at($0)) } == [1, 2, 1, 1, 2, 2])
    #expect(series.change(after: .at(10))?.at == .at(20))
    // The value stays 1 across the wrap-around, so the next change is in the next period.
    #expect(series.change(after: .at(20))?.at == .at(40))
    #expect(series.first(from: .at(21)) { $0 == 2 } == .at(40))
    #expect(series.first(from: .at(0)) { $0 == 3 } == nil)
    #expect(StepSeries<Int>([], period: nil) == nil)
    #expect(StepSeries([.init(at: .seconds(2), value: 1), .init(at: .seconds(1), value: 1)]) == nil)
    #expect(StepSeries([.init(at: .seconds(2), value: 1)], period: .seconds(2)) == nil)
  }

  @Test("Generated prices have the stated median, spread and autocorrelation, within bounds and on ticks")
  func generatedPrices() throws {
    let model = GeneratedPrices(
      median: .microUSD(360_000), deviation: 0.2, reversion: .hours(10), lowest: .microUSD(200_000),
      highest: .microUSD(700_000))
    var random = RandomSource(seed: 1)
    let series = try model.series(until: .hours(20_000), random: &random)
    let prices = (0...20_000).map { series.value(at: .zero + .seconds(3_600 * Int64($0))) }
    #expect(
      prices.allSatisfy { $0 >= .microUSD(200_000) && $0 <= .microUSD(700_000) && $0.nanoUSDPerHour % 100_000 == 0 })
    let logs = prices.map { log($0.usdPerHour / 0.36) }
    let mean = logs.reduce(0, +) / Double(logs.count)
    let variance = logs.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(logs.count)
    let covariance = zip(logs, logs.dropFirst()).reduce(0) { $0 + ($1.0 - mean) * ($1.1 - mean) } / Double(logs.count)
    // Standard errors for a reversion time of 10 h over 20,000 h: 0.006 for the mean, 0.004 for the deviation.
    #expect(abs(mean) < 0.025)
    #expect(abs(variance.squareRoot() - 0.2) < 0.018)
    #expect(abs(covariance / variance - exp(-0.1)) < 0.015)
  }

  @Test("Spikes have the stated frequency and duration")
  func spikes() throws {
    let spikes = GeneratedPrices.Spikes(price: .microUSD(1_750_000), interval: .hours(16), length: .hours(4))
    let model = GeneratedPrices(median: .microUSD(30_000), highest: .microUSD(100_000), spikes: spikes)
    var random = RandomSource(seed: 2)
    let series = try model.series(until: .hours(40_000), random: &random)
    let high = (0..<40_000).map { series.value(at: .zero + .seconds(3_600 * Int64($0))) == spikes.price }
    let starts = zip(high, high.dropFirst()).filter { !$0 && $1 }.count
    let highShare = Double(high.filter(\.self).count) / 40_000
    #expect(abs(highShare - 0.2) < 0.02)
    #expect(abs(Double(starts) - 2_000) < 160)
  }

  @Test("A generated series is the same for the same seed, and invalid parameters are named")
  func generatedAgain() throws {
    let model = GeneratedPrices(median: .microUSD(36_000))
    var (first, second, third) = (RandomSource(seed: 1), RandomSource(seed: 1), RandomSource(seed: 2))
    let series = try model.series(until: .hours(100), random: &first)
    #expect(try series == model.series(until: .hours(100), random: &second))
    #expect(try series != model.series(until: .hours(100), random: &third))
    #expect(series.steps.count > 10)
    var faulty = model
    faulty.step = .zero
    let error = #expect(throws: ModelError.self) { try faulty.series(until: .hours(1), random: &first) }
    #expect(error?.description == "generated prices: the step is 0s; it must be longer than 0s")
  }

  @Test("Money is exact: nine decimals in and out")
  func money() {
    #expect(HourlyRate(usdPerHour: "0.009400") == .microUSD(9_400))
    #expect(HourlyRate(usdPerHour: "1000")?.description == "1000.000000000 USD/h")
    #expect(HourlyRate(usdPerHour: "0.0000000010000") == HourlyRate(nanoUSDPerHour: 1))
    for text in ["", ".", "1.", "-", "+1", "1e2", "0x1", "1 ", "1,5", "99999999999999999999"] {
      #expect(HourlyRate(usdPerHour: text) == nil, "\(text)")
    }
    #expect(Money(nanoUSD: -1_000_000_005).description == "-1.000000005")
    #expect((Money.usd(2) - Money(nanoUSD: 1)).description == "1.999999999")
    #expect(
      TransferRate.microUSD(20_000).price(ofBytes: 1_234_567_890_123_456_789, bytesPerGigabyte: 1_000_000_000).nanoUSD
        == 24_691_357_802_469_136)
  }
}

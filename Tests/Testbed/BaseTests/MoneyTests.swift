import Testing

@testable import RaftBase

struct MoneyTests {
  @Test("Amounts are exact to a billionth, and sums saturate on overflow")
  func money() {
    #expect((Money.usd(2) - Money(nanoUSD: 1)).description == "1.999999999")
    #expect(Money(microUSD: -1_500).description == "-0.001500000" && Money(nanoUSD: 1_999).microUSD == 1)
    #expect(Money(nanoUSD: .max) + Money(nanoUSD: 1) == Money(microUSD: .max))
    #expect(Money(nanoUSD: .min) - Money(nanoUSD: 1) == Money(microUSD: .min))
  }

  @Test("Rates are read as they are written, rounded to nine decimals")
  func rates() {
    #expect(HourlyRate(usdPerHour: "0.0312")?.description == "0.031200000 USD/h")
    #expect(HourlyRate(usdPerHour: "0.0000000010") == HourlyRate(nanoUSDPerHour: 1))
    for (text, nanoUSD) in [
      ("0.036500000000000005", 36_500_000), ("0.06666666666666667", 66_666_667), ("5e-05", 50_000),
    ] {
      #expect(HourlyRate(usdPerHour: text)?.nanoUSDPerHour == Int64(nanoUSD))
    }
    for text in [
      "0.0000000001", "0x1p-3", "nan", "-1", "1000.000000001", "1.", ".5", "", "+1", "1e3", "1.2.3",
      "9999999999999999999",
    ] {
      #expect(HourlyRate(usdPerHour: text) == nil, "\(text)")
    }
    #expect(HourlyRate(nanoUSDPerHour: 1_001).microUSDPerHour == 2 && HourlyRate.microUSD(2).microUSDPerHour == 2)
  }

  @Test("Fixed-point numbers round-trip through text", arguments: [Int64.min + 1, -1, 0, 7, 1_500, .max])
  func fixedPoint(value: Int64) {
    for decimals in [0, 1, 3, 9] {
      let text = FixedDecimals.text(value, decimals: decimals)
      #expect(FixedDecimals.value(text, decimals: decimals) == value)
      #expect(FixedDecimals.value(text + (decimals == 0 ? ".0" : "0"), decimals: decimals) == value)
    }
    #expect(FixedDecimals.text(value, decimals: 0) == "\(value)")
  }
}

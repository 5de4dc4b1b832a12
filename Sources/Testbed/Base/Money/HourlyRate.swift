/// A price per hour, as markets and price lists state it.
package struct HourlyRate: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The highest rate that is accepted: 1,000 USD per hour.
  package static let highest = HourlyRate(nanoUSDPerHour: 1_000_000_000_000)

  /// Billionths of a US dollar per hour.
  package var nanoUSDPerHour: Int64

  /// Creates a rate from billionths of a US dollar per hour.
  package init(nanoUSDPerHour: Int64) { self.nanoUSDPerHour = nanoUSDPerHour }

  /// A rate in millionths of a US dollar per hour.
  package static func microUSD(_ count: Int64) -> HourlyRate {
    HourlyRate(nanoUSDPerHour: Money(microUSD: count).nanoUSD)
  }

  /// Whole millionths of a US dollar per hour, rounded up.
  package var microUSDPerHour: Int64 { nanoUSDPerHour / 1_000 + (nanoUSDPerHour % 1_000 > 0 ? 1 : 0) }

  /// Free of charge.
  package static let free = HourlyRate(nanoUSDPerHour: 0)

  /// The rate written as a decimal number of USD per hour with at most nine decimals, such as `0.0312`; nil when the
  /// text is something else, negative or above ``highest``.
  package init?(usdPerHour text: some StringProtocol) {
    guard let rate = FixedDecimals.value(text, decimals: 9), rate >= 0, rate <= Self.highest.nanoUSDPerHour else {
      return nil
    }
    self.init(nanoUSDPerHour: rate)
  }

  /// The rate in USD per hour, for display and plots.
  package var usdPerHour: Double { Double(nanoUSDPerHour) / 1e9 }

  /// Orders by price.
  package static func < (left: HourlyRate, right: HourlyRate) -> Bool { left.nanoUSDPerHour < right.nanoUSDPerHour }

  /// The rate in USD per hour with nine decimals: exact.
  package var description: String { FixedDecimals.text(nanoUSDPerHour, decimals: 9) + " USD/h" }
}

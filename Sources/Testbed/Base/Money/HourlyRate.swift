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

  /// Parses USD per hour, such as `0.0312` or `5e-05`, rounded to nine decimals. Nil if the text is something else,
  /// negative or above ``highest``, or if rounding would make it free.
  package init?(usdPerHour text: some StringProtocol) {
    guard let rate = FixedDecimals.value(text, decimals: 9) ?? Self.rounded(String(text)),
      (0...Self.highest.nanoUSDPerHour).contains(rate)
    else { return nil }
    self.init(nanoUSDPerHour: rate)
  }

  private static func rounded(_ text: String) -> Int64? {
    // `Double` also parses forms such as `0x1p-3`.
    let parts = text.lowercased().split(separator: "e-").flatMap {
      $0.split(separator: ".", omittingEmptySubsequences: false)
    }
    let isDecimal = parts.allSatisfy { !$0.isEmpty && $0.allSatisfy(\.isNumber) }
    guard isDecimal, let number = Double(text),
      let rate = Int64(exactly: (number * 1e9).rounded()), rate > 0
    else { return nil }
    return rate
  }

  /// The rate in USD per hour, for display and plots.
  package var usdPerHour: Double { Double(nanoUSDPerHour) / 1e9 }

  /// Orders by price.
  package static func < (left: HourlyRate, right: HourlyRate) -> Bool { left.nanoUSDPerHour < right.nanoUSDPerHour }

  /// The rate in USD per hour with nine decimals: exact.
  package var description: String { FixedDecimals.text(nanoUSDPerHour, decimals: 9) + " USD/h" }
}

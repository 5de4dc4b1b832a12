/// An amount of money: an exact count of billionths of a US dollar, so that bills add up.
///
/// The range is ±9.2 billion USD; addition and subtraction saturate.
package struct Money: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Billionths of a US dollar.
  package var nanoUSD: Int64

  /// Creates an amount from billionths of a US dollar.
  package init(nanoUSD: Int64) { self.nanoUSD = nanoUSD }

  /// Creates an amount from millionths of a US dollar, the unit that policies use.
  package init(microUSD: Int64) {
    let (product, overflow) = microUSD.multipliedReportingOverflow(by: 1_000)
    nanoUSD = overflow ? (microUSD > 0 ? .max : .min) : product
  }

  package static let zero = Money(nanoUSD: 0)

  /// Whole US dollars.
  package static func usd(_ dollars: Int64) -> Money { Money(nanoUSD: dollars * 1_000_000_000) }

  /// The amount in US dollars, for display and plots; the sum of such numbers is not exact.
  package var usd: Double { Double(nanoUSD) / 1e9 }

  /// Whole millionths of a US dollar, rounded towards zero.
  package var microUSD: Int64 { nanoUSD / 1_000 }

  /// Orders by amount.
  package static func < (left: Money, right: Money) -> Bool { left.nanoUSD < right.nanoUSD }

  /// The exact sum.
  package static func + (left: Money, right: Money) -> Money {
    let (sum, overflow) = left.nanoUSD.addingReportingOverflow(right.nanoUSD)
    return Money(nanoUSD: overflow ? (right.nanoUSD > 0 ? .max : .min) : sum)
  }

  /// The exact difference.
  package static func - (left: Money, right: Money) -> Money {
    let (rest, overflow) = left.nanoUSD.subtractingReportingOverflow(right.nanoUSD)
    return Money(nanoUSD: overflow ? (right.nanoUSD > 0 ? .min : .max) : rest)
  }

  /// Adds an amount.
  package static func += (left: inout Money, right: Money) { left = left + right }

  /// The amount in US dollars with nine decimals, such as `0.031180000`: exact.
  package var description: String { FixedDecimals.text(nanoUSD, decimals: 9) }
}

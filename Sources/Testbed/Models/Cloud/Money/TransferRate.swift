import RaftBase

/// A price per gigabyte of data sent, as price lists state it. Its tariff defines the gigabyte.
package struct TransferRate: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The highest rate that is accepted: 1,000 USD per gigabyte.
  package static let highest = TransferRate(nanoUSDPerGigabyte: 1_000_000_000_000)

  /// Billionths of a US dollar per gigabyte.
  package var nanoUSDPerGigabyte: Int64

  /// Makes a rate from billionths of a US dollar per gigabyte.
  package init(nanoUSDPerGigabyte: Int64) { self.nanoUSDPerGigabyte = nanoUSDPerGigabyte }

  /// A rate in millionths of a US dollar per gigabyte.
  package static func microUSD(_ count: Int64) -> TransferRate { TransferRate(nanoUSDPerGigabyte: count * 1_000) }

  /// Free of charge.
  package static let free = TransferRate(nanoUSDPerGigabyte: 0)

  /// Orders by price.
  package static func < (left: TransferRate, right: TransferRate) -> Bool {
    left.nanoUSDPerGigabyte < right.nanoUSDPerGigabyte
  }

  /// The price of this many bytes, rounded half up to a billionth of a US dollar.
  package func price(ofBytes bytes: UInt64, bytesPerGigabyte: Int64) -> Money {
    var sum = ProductSum(divisor: bytesPerGigabyte)
    sum.add(nanoUSDPerGigabyte, times: Int64(clamping: bytes))
    return sum.rounded
  }

  /// The rate in USD per gigabyte with nine decimals: exact.
  package var description: String { FixedDecimals.text(nanoUSDPerGigabyte, decimals: 9) + " USD/GB" }
}

import Raft
import RaftBase

// Policies compute in whole millionths of a US dollar, the unit of their JSON observations.

extension Money {
  /// The amount in whole millionths of a US dollar.
  package var wholeMicroUSD: Money { Money(microUSD: microUSD) }

  /// The share `part / whole` of the amount, rounded towards zero; all of it when `whole` is not positive.
  package func share(_ part: Int, of whole: Int) -> Money {
    guard whole > 0, part < whole else { return self }
    let (quotient, remainder) = microUSD.quotientAndRemainder(dividingBy: Int64(whole))
    return Money(microUSD: quotient * Int64(part) + remainder * Int64(part) / Int64(whole))
  }
}

extension HourlyRate {
  /// The rate rounded up to whole millionths of a US dollar per hour.
  package var wholeMicroUSD: HourlyRate { .microUSD(microUSDPerHour) }

  /// The cost of running for `span`, rounded up to a millionth of a US dollar; zero if the span is not positive.
  package func cost(of span: TimeSpan) -> Money {
    guard span > .zero, nanoUSDPerHour > 0 else { return .zero }
    let product = UInt64(nanoUSDPerHour).multipliedFullWidth(by: UInt64(span.nanoseconds))
    // Nanoseconds per hour times nano-USD per micro-USD.
    let unit: UInt64 = 3_600_000_000_000 * 1_000
    guard product.high < unit else { return Money(nanoUSD: .max) }
    let (quotient, remainder) = unit.dividingFullWidth(product)
    return Money(microUSD: Int64(clamping: quotient + (remainder > 0 ? 1 : 0)))
  }
}

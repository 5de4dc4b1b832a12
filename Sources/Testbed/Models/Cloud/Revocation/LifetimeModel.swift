import Raft
import RaftBase

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// A distribution of how long an instance lives, from its launch to the kill, independent of all others.
///
/// Lifetimes use the C library's `exp`, `log`, `pow` and `cos`, whose last bit may differ between machines; they are
/// rounded to the nanosecond before anything depends on them, and capped at ``longest``.
package protocol LifetimeModel: RevocationRule {
  /// The probability of having been revoked by this age: F(age).
  func cumulative(_ age: TimeSpan) -> Double
}

extension LifetimeModel {
  // The pool draws lifetimes, and estimates their rate, from `cumulative`.
  package var cause: RevocationCause { .lifetime }
  package func revocation(startedAt start: Instant, prices: PriceSeries) -> Instant? { nil }
  package func refusal(at now: Instant, prices: PriceSeries) -> RejectionReason? { nil }
  package func pastRate(before end: Instant, prices: PriceSeries) -> Double { 0 }

  /// The longest lifetime: 100 years of 365 days.
  package static var longest: TimeSpan { .seconds(100 * 365 * 86_400) }

  /// Converts hours to a lifetime, rounded and clamped. NaN becomes the shortest lifetime.
  static func lifetime(hours: Double) -> TimeSpan {
    let nanoseconds = hours * 3.6e12
    guard nanoseconds > 1 else { return TimeSpan(nanoseconds: 1) }
    return nanoseconds < Double(longest.nanoseconds) ? TimeSpan(nanoseconds: Int64(nanoseconds.rounded())) : longest
  }

  /// The validation error for a span that must lie in 1 s ... ``longest``, or nil.
  static func fault(of name: String, _ span: TimeSpan) -> String? {
    span >= .seconds(1) && span <= longest ? nil : "the \(name) is \(span); it must lie in 1s ... 100 years"
  }

  /// The validation error for a number that must lie in a range, or nil.
  static func fault(of name: String, _ number: Double, in range: ClosedRange<Double>) -> String? {
    range.contains(number)
      ? nil : "the \(name) is \(number); it must lie in \(range.lowerBound) ... \(range.upperBound)"
  }
}

extension TimeSpan {
  /// A span of fractional hours, rounded to the nearest nanosecond.
  package static func hours(_ count: Double) -> TimeSpan { TimeSpan(seconds: count * 3_600) }

  /// The length in hours.
  package var hours: Double { seconds / 3_600 }
}

func naturalLogarithm(_ number: Double) -> Double { log(number) }

func power(_ base: Double, _ exponent: Double) -> Double { pow(base, exponent) }

/// The standard normal distribution function.
func standardNormal(_ x: Double) -> Double { 0.5 * erfc(-x / 2.0.squareRoot()) }

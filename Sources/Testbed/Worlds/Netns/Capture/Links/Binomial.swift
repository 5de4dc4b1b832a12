#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#endif

/// A binomial test of whether a number of losses can be explained by chance.
enum Binomial {
  /// The significance level of each tail: one in a million, because a run has hundreds of links and must not fail by
  /// chance.
  static let doubt = 1e-6

  /// Whether `count` of `total` is significantly too high or too low for events that each have `probability`.
  static func isDoubtful(_ count: Int, of total: Int, probability: Double) -> Bool {
    guard total > 0 else { return false }
    if probability <= 0 { return count > 0 }
    if probability >= 1 { return count < total }
    let mean = Double(total) * probability
    return Double(count) > mean
      ? tail(from: count, through: total, of: total, probability) < doubt
      : tail(from: 0, through: count, of: total, probability) < doubt
  }

  /// The probability of a number of events in a range that lies on one side of the mean.
  private static func tail(from first: Int, through last: Int, of total: Int, _ probability: Double) -> Double {
    // Terms decrease from the most likely count outwards, so the sum can stop early.
    let isUpper = Double(first) > Double(total) * probability
    var sum = 0.0
    var count = isUpper ? first : last
    while count >= first, count <= last {
      let term = exp(logarithm(of: count, total, probability))
      sum += term
      if term < sum * 1e-12 || sum > doubt { break }
      count += isUpper ? 1 : -1
    }
    return sum
  }

  /// The logarithm of the probability of exactly `count` events.
  private static func logarithm(of count: Int, _ total: Int, _ probability: Double) -> Double {
    let (count, total) = (Double(count), Double(total))
    return lgamma(total + 1) - lgamma(count + 1) - lgamma(total - count + 1) + count * log(probability)
      + (total - count) * log1p(-probability)
  }
}

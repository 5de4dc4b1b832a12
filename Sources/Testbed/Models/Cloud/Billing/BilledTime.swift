import Raft
import RaftBase

/// An instance's billed time: whole seconds from its launch. Each is billed at the price at the start of that second
/// or, if the rule says so, of its instance-hour.
package struct BilledTime: Hashable, Sendable {
  /// When billing started.
  package let launched: Instant
  /// The number of billed seconds.
  package let seconds: Int64
  /// Prices are known up to this instant, and assumed constant after it.
  package var known = Instant.distantFuture

  /// The number of consecutive seconds that are billed at one price.
  private let unit: Int64
  private let prices: PriceSeries

  /// The billed time of an instance's life. The minimum of per-second billing applies unless the life is refunded.
  package init(_ life: InstanceLife, prices: PriceSeries, rule: BillingRule) {
    let hour: Int64 = 3_600
    let length = life.length
    var seconds: Int64
    switch rule.unit {
    case .second(let minimum):
      seconds = max(Self.started(in: length), Self.started(in: minimum))
    case .fullMinute:
      seconds = max(1, length.nanoseconds / TimeSpan.seconds(60).nanoseconds) * 60
    case .startedHour:
      seconds = (Self.started(in: length) + hour - 1) / hour * hour
    }
    if life.purchase == .spot, life.endedBy == .provider {
      switch rule.refund {
      case .none: break
      case .firstMinute: if length < .seconds(60) { seconds = 0 }
      case .firstHour: if length < .seconds(hour) { seconds = 0 }
      case .partialHour: seconds = length.nanoseconds / TimeSpan.seconds(hour).nanoseconds * hour
      }
    }
    unit = rule.secondsPerPrice
    self.seconds = seconds
    self.prices = prices
    launched = life.launched
  }

  /// A duration in seconds, rounded up.
  static func started(in time: TimeSpan) -> Int64 {
    let (count, rest) = max(time.nanoseconds, 0).quotientAndRemainder(dividingBy: 1_000_000_000)
    return count + (rest > 0 ? 1 : 0)
  }

  /// The number of billed seconds that start before an instant.
  func count(before moment: Instant) -> Int64 {
    // The billed time fits in 64 bits of nanoseconds, but the span to `distantFuture` may overflow.
    moment == .distantFuture ? seconds : min(seconds, Self.started(in: moment - launched))
  }

  /// Adds the cost of a range of billed seconds, in billionths of a US dollar times 3,600.
  func add(_ range: Range<Int64>, to sum: inout ProductSum) {
    var done = range.lowerBound
    while done < range.upperBound {
      let start = launched + .seconds(done / unit * unit)
      let price = prices.value(at: min(start, known))
      var end = range.upperBound
      if start < known, let change = prices.change(after: start), change.at <= known {
        // All units that begin before the change cost the same.
        end = min(end, (Self.started(in: change.at - launched) + unit - 1) / unit * unit)
      }
      sum.add(price.nanoUSDPerHour, times: end - done)
      done = end
    }
  }

  /// The cost of the billed seconds that start in `start ..< end`, rounded up to a billionth of a US dollar.
  package func cost(from start: Instant, to end: Instant) -> Money {
    let (first, last) = (count(before: start), count(before: end))
    guard first < last else { return .zero }
    var sum = ProductSum(divisor: 3_600)
    add(first..<last, to: &sum)
    return sum.roundedUp
  }
}

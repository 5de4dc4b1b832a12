import Raft
import RaftBase

/// A line item of a bill: the cost of one instance over its lifetime.
package struct InstanceCharge: Hashable, Sendable {
  package let life: InstanceLife
  /// The billed time and its prices.
  package let time: BilledTime
  package let cost: Money

  /// The billed duration, in whole seconds or whole hours.
  package var billed: TimeSpan { .seconds(time.seconds) }

  /// Computes the charge for an instance's lifetime.
  ///
  /// Each billed second costs the price that ``BillingRule/price(of:launched:at:)`` gives for it. The exact sum is rounded
  /// once, half up, to a billionth of a USD.
  package init(_ life: InstanceLife, prices: PriceSeries, rule: BillingRule) {
    self.life = life
    time = BilledTime(life, prices: prices, rule: rule)
    var sum = ProductSum(divisor: 3_600)
    time.add(0..<time.seconds, to: &sum)
    cost = sum.rounded
  }
}

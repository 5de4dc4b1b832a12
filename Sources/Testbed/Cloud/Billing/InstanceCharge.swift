import Raft
import RaftBase

/// A line of a bill: what the life of one instance costs.
package struct InstanceCharge: Hashable, Sendable {
  /// The life.
  package let life: InstanceLife
  /// The time that is paid for, and at what prices.
  package let time: BilledTime
  /// What it costs.
  package let cost: Money

  /// How long the time is that is paid for: whole seconds or whole hours.
  package var billed: TimeSpan { .seconds(time.seconds) }

  /// Bills a life.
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

import Raft
import RaftBase

/// The billable lifetime of an instance, from launch to termination.
package struct InstanceLife: Hashable, Sendable {
  package let instance: InstanceID
  /// The pool it came from.
  package let market: MarketID
  package let purchase: Purchase
  /// When billing started.
  package let launched: Instant
  /// When billing stopped.
  package let ended: Instant
  /// Who terminated the instance.
  package let endedBy: EndCause

  /// `ended` must not be before `launched`.
  package init(
    instance: InstanceID, market: MarketID, purchase: Purchase, launched: Instant, ended: Instant, endedBy: EndCause
  ) {
    precondition(ended >= launched, "instance \(instance) ended before it was launched")
    self.instance = instance
    self.market = market
    self.purchase = purchase
    self.launched = launched
    self.ended = ended
    self.endedBy = endedBy
  }

  /// Nil if the instance has not terminated, or was never launched.
  package init?(_ instance: Instance) {
    guard case .ended(let launched, let ended, let cause) = instance.phase else { return nil }
    self.init(
      instance: instance.id, market: instance.market, purchase: instance.purchase, launched: launched, ended: ended,
      endedBy: cause)
  }

  /// The time from launch to termination.
  package var length: TimeSpan { ended - launched }
}

import Raft
import RaftBase

/// The life of an instance as its bill sees it: from the launch to the end.
package struct InstanceLife: Hashable, Sendable {
  /// Which instance it was.
  package let instance: InstanceID
  /// The pool it came from.
  package let market: MarketID
  /// How it is paid for.
  package let purchase: Purchase
  /// When its bill began.
  package let launched: Instant
  /// When its bill ended.
  package let ended: Instant
  /// Who ended it.
  package let endedBy: EndCause

  /// Describes a life; `ended` must not be before `launched`.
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

  /// The life of an instance that is over, or nil when it is not, or was never launched.
  package init?(_ instance: Instance) {
    guard case .ended(let launched, let ended, let cause) = instance.phase else { return nil }
    self.init(
      instance: instance.id, market: instance.market, purchase: instance.purchase, launched: launched, ended: ended,
      endedBy: cause)
  }

  /// How long it lived.
  package var length: TimeSpan { ended - launched }
}

import Raft
import RaftBase

/// An instance that was asked for: a dense number in the order of the requests.
package struct InstanceID: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number, which is an index into tables of instances.
  package var rawValue: UInt32
  /// Makes an identity from its number.
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: InstanceID, right: InstanceID) -> Bool { left.rawValue < right.rawValue }
  /// The identity as text, such as `i-3`.
  package var description: String { "i-\(rawValue)" }
}

/// An instance and where in its life it stands.
package struct Instance: Hashable, Sendable {
  /// Who it is.
  package let id: InstanceID
  /// The pool that it comes from.
  package let market: MarketID
  /// How it is paid for.
  package let purchase: Purchase
  /// When it was asked for.
  package let requested: Instant
  /// Where it stands.
  package internal(set) var phase: InstancePhase
}

/// Where an instance stands in its life.
package enum InstancePhase: Hashable, Sendable {
  /// Asked for, and not billed yet. Next: `booting`, `running`, `refused` or `cancelled`.
  case pending
  /// Billed, and not of use yet. Next: `running` or `ended`.
  case booting(launched: Instant)
  /// Billed and of use. Next: `ended`.
  case running(launched: Instant)
  /// The pool had no capacity for it; it was never billed.
  case refused(at: Instant, RejectionReason)
  /// Its user withdrew the request before it was launched; it was never billed.
  case cancelled(at: Instant)
  /// It is gone, and its life is on the bill.
  case ended(launched: Instant, at: Instant, by: EndCause)

  /// Whether it is billed now.
  package var isAlive: Bool {
    switch self {
    case .booting, .running: true
    case .pending, .refused, .cancelled, .ended: false
    }
  }

  /// When its bill began, or nil when it never did.
  package var launched: Instant? {
    switch self {
    case .booting(let launched), .running(let launched), .ended(let launched, _, _): launched
    case .pending, .refused, .cancelled: nil
    }
  }
}

/// Who ended an instance.
package enum EndCause: String, Hashable, Sendable, CaseIterable {
  /// Its user dismissed it.
  case user
  /// Its provider took it back.
  case provider
  /// The run came to its end.
  case endOfRun = "end-of-run"
}

/// Why a pool gave out no instance.
package enum RejectionReason: String, Hashable, Sendable, CaseIterable {
  /// The pool is at its capacity, or the replayed trace says that it has none.
  case noCapacity = "no-capacity"
  /// The market's price is above the bid.
  case priceAboveBid = "price-above-bid"
  /// A shock took this pool's instances a while ago, and it has not recovered.
  case afterShock = "after-shock"
}

import Raft
import RaftBase

/// Identifies a requested instance. IDs are consecutive, in request order.
package struct InstanceID: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number, which is an index into tables of instances.
  package var rawValue: UInt32
  package init(_ rawValue: UInt32) { self.rawValue = rawValue }
  /// The number as an array index.
  package var slot: Int { Int(rawValue) }
  /// Orders by number.
  package static func < (left: InstanceID, right: InstanceID) -> Bool { left.rawValue < right.rawValue }
  /// The ID as text, such as `i-3`.
  package var description: String { "i-\(rawValue)" }
}

/// An instance and its lifecycle state.
package struct Instance: Hashable, Sendable {
  package let id: InstanceID
  /// The pool that it comes from.
  package let market: MarketID
  /// Spot or on demand.
  package let purchase: Purchase
  package let requested: Instant
  package internal(set) var phase: InstancePhase
  /// The times for which it ran before each stop. `phase` describes what came after the last.
  package internal(set) var earlierLives: [InstanceLife] = []

  package var firstLaunch: Instant? { earlierLives.first?.launched ?? phase.launched }
}

/// An instance's lifecycle state.
package enum InstancePhase: Hashable, Sendable {
  /// Requested, and not billed yet. Next: `booting`, `running`, `refused` or `cancelled`.
  case pending
  /// Billed, and not usable yet. Next: `running` or `ended`.
  case booting(launched: Instant)
  /// Billed and usable. Next: `ended`.
  case running(launched: Instant)
  /// The pool had no capacity for it; it was never billed.
  case refused(at: Instant, RejectionReason)
  /// Revoked, with its disk kept. Next: `pending` or `cancelled`.
  case stopped
  /// Its user withdrew the request before the launch, or released it while it was stopped.
  case cancelled(at: Instant)
  /// Terminated, and billed for its life.
  case ended(launched: Instant, at: Instant, by: EndCause)

  /// Whether it is billed now.
  package var isAlive: Bool {
    switch self {
    case .booting, .running: true
    case .pending, .stopped, .refused, .cancelled, .ended: false
    }
  }

  /// When billing started; nil if it was never launched.
  package var launched: Instant? {
    switch self {
    case .booting(let launched), .running(let launched), .ended(let launched, _, _): launched
    case .pending, .stopped, .refused, .cancelled: nil
    }
  }
}

/// Who terminated an instance.
package enum EndCause: String, Hashable, Sendable, CaseIterable {
  /// Its user dismissed it.
  case user
  /// Its provider revoked it.
  case provider
  /// The run ended.
  case endOfRun = "end-of-run"
}

/// Why a pool rejected a request.
package enum RejectionReason: String, Hashable, Sendable, CaseIterable {
  /// The pool is at its capacity, or the replayed trace says that it has none.
  case noCapacity = "no-capacity"
  /// The market's price is above the bid.
  case priceAboveBid = "price-above-bid"
  /// A recent shock revoked this pool's instances, and the pool has not recovered.
  case afterShock = "after-shock"
  /// The zone or region has failed. It is the only reason that also applies on demand.
  case outage
}

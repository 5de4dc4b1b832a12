import Raft

/// What the switch does with a packet that a host sent.
@frozen
package enum ForwardingDecision: Hashable, Sendable {
  /// It is due at the receiver at this time, unless the hosts are cut off from each other by then.
  case due(Instant)
  /// It is due twice, the earlier copy first, each under the same condition.
  case dueTwice(Instant, Instant)
  /// The link lost it at random.
  case lost
  /// The link's queue was full.
  case overflowed
  /// The hosts are cut off from each other.
  case cut
  /// Its source or destination is not a host's address, or forwarding has not started.
  case strange
}

/// A packet that is due.
@frozen
package struct Departure: Hashable, Sendable {
  /// The packet number that was passed to `admit`.
  package var packet: UInt32
  /// The host that it goes to.
  package var host: Int
  /// When it was due.
  package var due: Instant
  /// Whether it is delivered; false if a cut blocks it now.
  package var passes: Bool
  /// Whether no further copy of it is due.
  package var isLast: Bool
}

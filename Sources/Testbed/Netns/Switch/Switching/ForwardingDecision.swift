import Raft

/// What the switch does with a packet that a host sent.
@frozen
package enum ForwardingDecision: Hashable, Sendable {
  /// It is due at the other host then, unless a cut lies between the two at that time.
  case due(Instant)
  /// It is due twice, the earlier copy first, each under the same condition.
  case dueTwice(Instant, Instant)
  /// The link lost it at random.
  case lost
  /// The link's queue was full.
  case overflowed
  /// A cut lies between the two.
  case cut
  /// It comes from or goes to an address that is no host's, or nothing is forwarded yet.
  case strange
}

/// A packet whose time has come.
@frozen
package struct Departure: Hashable, Sendable {
  /// The number that it was given with.
  package var packet: UInt32
  /// The host that it goes to.
  package var host: Int
  /// When it was due.
  package var due: Instant
  /// Whether it passes; false when a cut lies in its way now.
  package var passes: Bool
  /// Whether no further copy of it is due.
  package var isLast: Bool
}

import Raft

/// A keepalive request.
package struct Ping: Hashable, Sendable {
  /// The sender's clock when it sent the ping.
  package var sentAt: Instant

  package init(sentAt: Instant) { self.sentAt = sentAt }
}

/// The reply to a ``Ping``. It gives the round-trip time, and a bound on the offset between the two clocks.
package struct Pong: Hashable, Sendable {
  /// The timestamp from the ping.
  package var pingSentAt: Instant
  /// The responder's clock when it replied.
  package var sentAt: Instant

  package init(pingSentAt: Instant, sentAt: Instant) {
    self.pingSentAt = pingSentAt
    self.sentAt = sentAt
  }
}

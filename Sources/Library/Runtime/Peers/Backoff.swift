import Raft

/// Exponential backoff with jitter for reconnects: the pause doubles after each failure up to a cap, and is drawn from
/// its upper half, so that nodes that disconnected together do not reconnect together.
package struct Backoff {
  /// The first pause.
  package static let shortest = TimeSpan.milliseconds(20)
  /// The longest pause.
  package static let longest = TimeSpan.seconds(1)

  /// The earliest time of the next attempt.
  package private(set) var until = Instant(nanoseconds: .min)
  private var span = Backoff.shortest

  package init() {}

  /// Whether the last attempt failed.
  var hasFailed: Bool { span > Backoff.shortest }

  /// Whether the pause has elapsed.
  package func isOver(at now: Instant) -> Bool { now >= until }

  package mutating func fail(at now: Instant, _ random: inout RandomSource) {
    let half = span / 2
    until = now + half + TimeSpan(nanoseconds: Int64(random.next(below: UInt64(half.nanoseconds + 1))))
    span = min(span + span, Backoff.longest)
  }

  package mutating func succeed() { self = Backoff() }
}

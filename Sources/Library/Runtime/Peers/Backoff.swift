import Raft

/// The pause before a connection is tried again: doubled after each failure up to a cap, and drawn at random from its
/// upper half, so that nodes that lost each other together do not call each other together.
package struct Backoff {
  /// The first pause.
  package static let shortest = TimeSpan.milliseconds(20)
  /// The longest pause.
  package static let longest = TimeSpan.seconds(1)

  /// Nothing is tried before this.
  package private(set) var until = Instant(nanoseconds: .min)
  private var span = Backoff.shortest

  package init() {}

  /// Whether it is time to try.
  package func isOver(at now: Instant) -> Bool { now >= until }

  /// Notes a failure.
  package mutating func fail(at now: Instant, _ random: inout RandomSource) {
    let half = span / 2
    until = now + half + TimeSpan(nanoseconds: Int64(random.next(below: UInt64(half.nanoseconds + 1))))
    span = min(span + span, Backoff.longest)
  }

  /// Notes a success.
  package mutating func succeed() { self = Backoff() }
}

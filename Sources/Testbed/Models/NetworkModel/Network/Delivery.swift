import Raft

/// The outcome of sending a message.
@frozen
package enum Delivery: Hashable, Sendable {
  /// It arrives then, unless ``Network/isBlocked(from:to:)`` holds at that time.
  case deliver(at: Instant)
  /// It arrives twice, the earlier copy first; each under the same condition.
  case twice(Instant, Instant)
  /// It is lost: dropped at random, dropped from a full queue, or abandoned after retransmissions.
  case lost
  /// It is dropped by a partition.
  case blocked
}

/// Cumulative traffic counters for one direction of a link. ``TCPNetwork`` counts runs of segments, including their
/// headers, instead of messages.
package struct LinkCounters: Hashable, Sendable {
  /// Messages that were sent and not blocked.
  package var messages: UInt64 = 0
  package var bytes: UInt64 = 0
  /// Messages lost at random, or abandoned after all retransmissions.
  package var lost: UInt64 = 0
  /// Messages dropped from a full queue (unordered) or held back by one (ordered).
  package var overflowed: UInt64 = 0
  /// Messages that waited for a retransmission and arrived (ordered).
  package var retransmitted: UInt64 = 0
  /// Messages that arrived twice (unordered).
  package var duplicated: UInt64 = 0
  /// Messages dropped by a partition when they were sent.
  package var blocked: UInt64 = 0

  package init() {}

  /// The sum of two sets of counters.
  package static func + (left: LinkCounters, right: LinkCounters) -> LinkCounters {
    var sum = left
    sum.messages += right.messages
    sum.bytes += right.bytes
    sum.lost += right.lost
    sum.overflowed += right.overflowed
    sum.retransmitted += right.retransmitted
    sum.duplicated += right.duplicated
    sum.blocked += right.blocked
    return sum
  }
}

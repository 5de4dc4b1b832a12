import Raft
import RaftNetworkModel

/// A node's network card in a testbed: all that the node sends, to peers and to clients, leaves at the rate of `resources.egress`.
struct EgressLimiter<Payload> {
  private let rate: Bandwidth
  private var queue = TransmitQueue<Payload>()
  /// The bytes of the replies to clients that wait; the host keeps count.
  var replyBytes = 0

  init(rate: Bandwidth) { self.rate = rate }

  /// When to call ``popDeparting(at:)`` next, once it has returned nil.
  var nextDeparture: Instant { queue.nextDeparture }

  /// How long the card takes to transmit this many bytes.
  func time(forBytes bytes: Int) -> TimeSpan { rate.time(forPayload: bytes) }

  /// Accounts for a frame that can leave immediately; false if it has to be queued.
  mutating func bypass(bytes: Int, at now: Instant) -> Bool {
    queue.bypass(taking: rate.time(forPayload: bytes), at: now)
  }

  /// Whether another frame can be queued; otherwise it is dropped.
  var hasCapacity: Bool { queue.waitingBytes < TransmitQueue<Payload>.byteLimit }

  /// Queues a frame.
  mutating func append(_ payload: Payload, bytes: Int, isUrgent: Bool, at now: Instant) {
    queue.append(payload, bytes: bytes, isUrgent: isUrgent, at: now)
  }

  /// Removes the next frame that has left the card, or does within a millisecond.
  mutating func popDeparting(at now: Instant) -> (payload: Payload, departure: Instant)? {
    queue.popDeparting(at: now) { [rate] bytes, start in start + rate.time(forPayload: bytes) }
      .map { ($0.frame.payload, $0.departure) }
  }

  /// Drops the frames of a connection that closed.
  mutating func removeAll(where isObsolete: (Payload) -> Bool) { queue.removeAll(where: isObsolete) }
}

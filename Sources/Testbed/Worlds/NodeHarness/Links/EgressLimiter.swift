import Raft
import RaftNetworkModel

/// A node's NIC in a testbed: all that the node sends, to peers and to clients, leaves at the rate of `resources.egress`,
/// in the order of the simulator's ``RaftNetworkModel/InterfaceQueue``.
///
/// A part starts when the previous one ended, however late the caller polls, so a late timer costs no capacity.
struct EgressLimiter<Payload> {
  private let rate: Bandwidth
  private var queue = InterfaceQueue<Payload>()
  private var transmitting: InterfaceQueue<Payload>.Part?
  /// When the most recently started part finishes transmission.
  private var free = Instant.zero
  private var bytesSent = 0
  /// The bytes of queued client replies, maintained by the host.
  var replyBytes = 0

  init(rate: Bandwidth) { self.rate = rate }

  /// When to call ``popDeparting(at:)`` next, once it has returned nil.
  var nextDeparture: Instant { transmitting == nil ? .distantFuture : free }

  /// Whether another frame can be queued; otherwise it is dropped.
  var hasCapacity: Bool { queue.waitingBytes < TransmitQueue<Payload>.byteLimit }

  func backlog(on connection: Int?) -> TimeSpan { time(forBytes: queue.bytesAhead(on: connection)) }

  func status(at now: Instant) -> EgressStatus {
    EgressStatus(isBusy: free > now || !queue.isEmpty, bytesSent: bytesSent)
  }

  /// How long the NIC takes to transmit this many bytes.
  func time(forBytes bytes: Int) -> TimeSpan { rate.time(forPayload: bytes) }

  /// Accounts for a frame that can leave immediately; false if it has to be queued.
  mutating func bypass(bytes: Int, at now: Instant) -> Bool {
    let end = max(now, free) + time(forBytes: bytes)
    guard transmitting == nil, queue.isEmpty, end <= now + TransmitQueue<Payload>.horizon else { return false }
    free = end
    bytesSent += bytes
    return true
  }

  /// Queues a frame on a connection, unless the queue is full.
  mutating func append(_ payload: Payload, bytes: Int, connection: Int, isUrgent: Bool, at now: Instant) {
    if hasCapacity { queue.append(payload, bytes: bytes, connection: connection, isUrgent: isUrgent, ready: now) }
  }

  /// Removes the next frame that has left the NIC, or will within a millisecond.
  mutating func popDeparting(at now: Instant) -> (payload: Payload, departure: Instant)? {
    while true {
      if transmitting == nil {
        guard let part = queue.popNext(after: free) else { return nil }
        free = max(part.ready, free) + time(forBytes: part.bytes)
        bytesSent += part.bytes
        transmitting = part
      }
      guard free <= now + TransmitQueue<Payload>.horizon else { return nil }
      if let payload = transmitting.take()?.payload { return (payload, free) }
    }
  }

  /// Drops the frames that wait on a connection that closed.
  mutating func removeAll(of connection: Int) { queue.removeAll(of: connection) }
}

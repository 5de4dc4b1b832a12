/// The undelivered messages of one connection: first in the node's send queue, where urgent ones overtake the others,
/// then in the byte stream. The limits are those of a real node's `SendQueue`.
struct MessageStream: ~Copyable {
  /// The unsent bytes that cannot be overtaken: 64 KiB in the channel and 64 KiB in the kernel (`TCP_NOTSENT_LOWAT`).
  static var committedBytes: Int { 128 << 10 }
  /// While this many bytes are queued, further messages of the kind are dropped.
  static var queueLimit: Int { 32 << 20 }
  static var urgentQueueLimit: Int { 1 << 20 }

  private struct Queued: BitwiseCopyable {
    var token: Int
    var bytes: Int
  }

  private struct Written: BitwiseCopyable {
    var token: Int
    var end: Int
  }

  private var urgent = RingBuffer<Queued>()
  private var others = RingBuffer<Queued>()
  private var urgentBytes = 0
  private var otherBytes = 0
  private var written = RingBuffer<Written>()
  /// The bytes that are in the stream and were not sent yet.
  private var unsentBytes = 0

  var hasUnsent: Bool { unsentBytes > 0 }
  var backlog: Int { unsentBytes + otherBytes }

  /// Queues a message, unless the queue is full; `sent` is the stream offset up to which bytes were sent.
  mutating func append(token: Int, bytes: Int, isUrgent: Bool, sent: Int) -> Bool {
    if isUrgent {
      guard urgentBytes < Self.urgentQueueLimit else { return false }
      urgent.append(Queued(token: token, bytes: bytes))
      urgentBytes += bytes
    } else {
      guard otherBytes < Self.queueLimit else { return false }
      others.append(Queued(token: token, bytes: bytes))
      otherBytes += bytes
    }
    write(upTo: Self.committedBytes, sent: sent)
    return true
  }

  /// Removes at most `limit` unsent bytes and returns how many.
  mutating func removeUnsent(limit: Int, sent: Int) -> Int {
    write(upTo: limit + Self.committedBytes, sent: sent)
    let bytes = min(limit, unsentBytes)
    unsentBytes -= bytes
    return bytes
  }

  private mutating func write(upTo limit: Int, sent: Int) {
    while unsentBytes < limit {
      let message: Queued
      if let next = urgent.popFirst() {
        message = next
        urgentBytes -= next.bytes
      } else if let next = others.popFirst() {
        message = next
        otherBytes -= next.bytes
      } else {
        return
      }
      unsentBytes += message.bytes
      written.append(Written(token: message.token, end: sent + unsentBytes))
    }
  }

  /// Removes the oldest message if the receiver has all bytes up to its end.
  mutating func popComplete(received: Int) -> Int? {
    guard let oldest = written.first, oldest.end <= received else { return nil }
    written.removeFirst()
    return oldest.token
  }

  /// Removes any message, for a connection that is closed.
  mutating func popAny() -> Int? {
    if let message = written.popFirst() { return message.token }
    if let message = urgent.popFirst() { return message.token }
    return others.popFirst()?.token
  }
}

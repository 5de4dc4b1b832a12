import DequeModule
import Raft
import RaftNetworkModel

/// Frames that wait for one connection's share of a link.
///
/// One frame is transmitted at a time, urgent ones first. The medium is reserved one quantum of bytes at a time, when its turn comes.
/// So queues that share a medium get equal bytes whatever their frames' sizes, waiting bytes see the bandwidth of that moment, and a
/// sender that dies or stops holds the medium for one quantum at most. A reservation starts when the previous one ended, however late
/// the caller polls: a late timer costs no capacity.
struct TransmitQueue<Payload> {
  /// A frame and its size.
  struct Frame {
    var payload: Payload
    var bytes: Int
    /// When it was queued.
    var ready: Instant
  }

  /// How long before its departure a frame is released, so that an idle medium needs no timer.
  static var horizon: TimeSpan { .milliseconds(1) }
  /// The limit on queued bytes. Beyond it frames are dropped, and Raft and the clients retry.
  static var byteLimit: Int { 256 << 20 }

  private var urgent = Deque<Frame>()
  private var others = Deque<Frame>()
  private var transmitting: Frame?
  /// The bytes of `transmitting` that no reservation covers yet.
  private var uncoveredBytes = 0
  /// The bytes of the last reservation that are left for the next frames.
  private var spareBytes = 0
  /// When the last reservation ends.
  private var departure = Instant.zero
  /// The bytes of the frames whose transmission has not begun.
  private(set) var waitingBytes = 0

  /// Whether no frame waits or is being transmitted.
  var isEmpty: Bool { transmitting == nil && urgent.isEmpty && others.isEmpty }

  /// How long the oldest frame that is not urgent has waited.
  func delay(at now: Instant) -> TimeSpan { others.first.map { now - $0.ready } ?? .zero }

  /// When to call ``popDeparting(at:quantum:reserve:)`` next, once it has returned nil.
  var nextDeparture: Instant { transmitting == nil ? .distantFuture : departure }

  /// Queues a frame, unless the queue is full.
  mutating func append(_ payload: Payload, bytes: Int, isUrgent: Bool, at now: Instant) {
    guard waitingBytes < Self.byteLimit else { return }
    waitingBytes += bytes
    let frame = Frame(payload: payload, bytes: bytes, ready: now)
    if isUrgent { urgent.append(frame) } else { others.append(frame) }
  }

  /// Removes the next frame that departs within the horizon. `reserve` books the medium for a number of bytes from a start time on,
  /// and returns when the last of them has left. Without a `quantum` each frame is one reservation.
  mutating func popDeparting(
    at now: Instant, quantum: Int? = nil, reserve: (_ bytes: Int, _ start: Instant) -> Instant
  ) -> (frame: Frame, departure: Instant)? {
    if transmitting == nil {
      guard let next = urgent.popFirst() ?? others.popFirst() else { return nil }
      waitingBytes -= next.bytes
      uncoveredBytes = max(0, next.bytes - spareBytes)
      spareBytes = max(0, spareBytes - next.bytes)
      transmitting = next
    }
    let ready = transmitting!.ready
    while uncoveredBytes > 0, departure <= now + Self.horizon {
      let bytes = quantum == nil ? uncoveredBytes : min(quantum!, uncoveredBytes + waitingBytes)
      departure = reserve(bytes, max(ready, departure))
      spareBytes = max(0, bytes - uncoveredBytes)
      uncoveredBytes = max(0, uncoveredBytes - bytes)
    }
    guard departure <= now + Self.horizon, let frame = transmitting.take() else { return nil }
    // An urgent frame may use bytes that were reserved before it was queued.
    return (frame, max(ready, departure))
  }

  /// Drops the frames of a connection that closed. Poll afterwards: another frame may be next.
  mutating func removeAll(where isObsolete: (Payload) -> Bool) {
    if let frame = transmitting, isObsolete(frame.payload) { transmitting = nil }
    spareBytes = 0
    urgent.removeAll { isObsolete($0.payload) }
    others.removeAll { isObsolete($0.payload) }
    waitingBytes = urgent.reduce(0) { $0 + $1.bytes } + others.reduce(0) { $0 + $1.bytes }
  }
}

extension Bandwidth {
  /// How long a frame takes with its share of the TCP/IP headers, which count in the other worlds too.
  func time(forPayload bytes: Int) -> TimeSpan { time(forBytes: TCPSegment.wireBytes(inFullSegments: bytes)) }
}

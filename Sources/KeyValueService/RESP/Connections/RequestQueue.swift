import RaftKeyValue

/// A connection's requests that await their replies, in order, in a growable ring buffer.
struct RequestQueue: Sendable {
  /// The state of a request.
  enum State: Sendable {
    /// A read that waits for earlier writes, or a write that waits for earlier reads.
    case waiting(OutgoingRequest.Action)
    /// Submitted to the host.
    case issued
    /// Finished, with this outcome.
    case completed(RequestOutcome)
    /// Handled locally, with this reply.
    case answered([UInt8])
  }

  struct Slot: Sendable {
    var state: State
    var form: ReplyForm
    /// The version of the protocol that the reply is written in.
    var version: RESPVersion
    var isRead: Bool
    /// The bytes that the request counts towards the memory limit.
    var bytes: Int
    /// The first key, whose hash slot a redirect reports; nil if the request has no key.
    var key: Key?
  }

  private var ring: ContiguousArray<Slot> = []
  private var start = 0
  private(set) var count = 0
  /// The ID of the first request.
  private(set) var first = RequestID(0)

  /// The ID of the next request.
  var next: RequestID { RequestID(first.rawValue &+ UInt32(truncatingIfNeeded: count)) }

  /// The position of a request; nil if it is not in the queue.
  func place(of ticket: RequestID) -> Int? {
    let place = Int(ticket.rawValue &- first.rawValue)
    return place < count ? place : nil
  }

  subscript(place: Int) -> Slot {
    _read { yield ring[(start + place) & (ring.count - 1)] }
    _modify { yield &ring[(start + place) & (ring.count - 1)] }
  }

  mutating func append(_ slot: Slot) {
    if count == ring.count { grow() }
    ring[(start + count) & (ring.count - 1)] = slot
    count += 1
  }

  mutating func removeFirst() {
    ring[start].state = .issued
    ring[start].key = nil
    count -= 1
    // A client without pipelining reuses one slot, which may still be in the CPU cache.
    start = count == 0 ? 0 : (start + 1) & (ring.count - 1)
    first = RequestID(first.rawValue &+ 1)
  }

  private mutating func grow() {
    var larger: ContiguousArray<Slot> = []
    let capacity = max(16, ring.count * 2)
    larger.reserveCapacity(capacity)
    for place in 0..<count { larger.append(self[place]) }
    while larger.count < capacity {
      larger.append(Slot(state: .issued, form: .natural, version: .two, isRead: false, bytes: 0, key: nil))
    }
    (ring, start) = (larger, 0)
  }
}

import Raft

/// A FIFO queue of messages, which keeps them in the output arrays of the nodes that sent them.
///
/// A node gets an empty array in exchange for each one that it hands in, so that their memory is reused.
struct MessageQueue: ~Copyable {
  /// A ring buffer. Each array holds its messages in reverse order, because only an array's last element can be removed
  /// without a copy.
  private var arrays: UnsafeMutablePointer<ContiguousArray<Envelope>>
  /// A power of two.
  private var capacity: Int
  private var head = 0
  private var count = 0
  /// The largest empty array, reused for senders of many messages, so that a leader need not grow each array.
  private var largest: ContiguousArray<Envelope> = []

  init(capacity: Int = 16) {
    self.capacity = capacity
    arrays = .allocate(capacity: capacity)
    arrays.initialize(repeating: [], count: capacity)
  }

  deinit {
    arrays.deinitialize(count: capacity)
    arrays.deallocate()
  }

  var isEmpty: Bool { count == 0 }

  /// Moves all messages out of an array into the queue, in order.
  @inline(__always)
  mutating func append(moving messages: inout ContiguousArray<Envelope>) {
    guard !messages.isEmpty else { return }
    let isWave = messages.count > 1
    if isWave { MessageQueue.turnRound(&messages) }
    if count == capacity { grow() }
    swap(&arrays[(head + count) & (capacity - 1)], &messages)
    count += 1
    if isWave { swap(&largest, &messages) }
  }

  /// Reverses the messages with moves; `reverse` would copy them, which causes ARC traffic.
  private static func turnRound(_ messages: inout ContiguousArray<Envelope>) {
    messages.withUnsafeMutableBufferPointer { messages in
      for place in 0..<messages.count / 2 { messages.swapAt(place, messages.count - 1 - place) }
    }
  }

  /// The oldest message; the queue must not be empty.
  @inline(__always)
  mutating func removeFirst() -> Envelope {
    precondition(count > 0, "no message is waiting")
    let envelope = arrays[head].removeLast()
    if arrays[head].isEmpty {
      if arrays[head].capacity > largest.capacity { swap(&arrays[head], &largest) }
      head = (head + 1) & (capacity - 1)
      count -= 1
    }
    return envelope
  }

  private mutating func grow() {
    let larger = UnsafeMutablePointer<ContiguousArray<Envelope>>.allocate(capacity: capacity * 2)
    for offset in 0..<count {
      (larger + offset).moveInitialize(from: arrays + ((head + offset) & (capacity - 1)), count: 1)
    }
    (larger + count).initialize(repeating: [], count: capacity * 2 - count)
    arrays.deallocate()
    arrays = larger
    capacity *= 2
    head = 0
  }
}

import DequeModule
import NIOCore
import Raft
import RaftReplica
import RaftWire

/// What waits for a node's connection: urgent frames go before all others, and each kind keeps its order.
///
/// A connection is handed one portion at a time, so that an urgent frame waits for what the connection and the system hold
/// and for nothing else. A frame is never cut: one that is larger than a portion goes whole.
struct SendQueue {
  /// Frames that are handed over together.
  struct Portion {
    var bytes: ByteBuffer
    var frames = 0

    /// Takes out all frames. Whoever gets the bytes holds them: writing on into the same buffer would copy them. The next
    /// turn is like this one.
    mutating func take(_ allocator: ByteBufferAllocator) -> Portion {
      let taken = self
      self = Portion(bytes: allocator.buffer(capacity: min(taken.bytes.readableBytes, SendQueue.portion)))
      return taken
    }
  }

  /// How many bytes make a portion. The connection and the system hold about as much each before they ask for more.
  static let portion = 64 << 10
  /// How much may wait before frames are lost, and how little must before the next ones are taken: what a follower cannot
  /// take in time is repeated anyway, and memory is bounded. A whole window of the core (`Settings.maximumInflightBytes`)
  /// fits in.
  static let choke = (low: 16 << 20, high: 32 << 20)
  /// How many bytes of urgent frames may wait.
  static let mostUrgent = 1 << 20

  private let allocator: ByteBufferAllocator
  private var urgent: Portion
  /// The portion that is being filled, behind those that are full.
  private var last: Portion
  private var full = Deque<Portion>()
  /// How many bytes wait that are not urgent.
  private(set) var waiting = 0
  private var isChoked = false

  init(allocator: ByteBufferAllocator) {
    self.allocator = allocator
    urgent = Portion(bytes: allocator.buffer(capacity: 0))
    last = Portion(bytes: allocator.buffer(capacity: 0))
  }

  /// Whether nothing waits.
  var isEmpty: Bool { urgent.frames == 0 && waiting == 0 }

  /// Whether there is room for one more frame.
  mutating func hasRoom(isUrgent: Bool) -> Bool {
    if isUrgent { return urgent.bytes.readableBytes < SendQueue.mostUrgent }
    if waiting >= SendQueue.choke.high { isChoked = true }
    if waiting <= SendQueue.choke.low { isChoked = false }
    return !isChoked
  }

  // MARK: Filling

  /// Adds a message, whose size was asked for before.
  @inline(__always)
  mutating func add(_ envelope: Envelope, in group: GroupID = .first, size: Int, by encoder: inout BatchEncoder) {
    if envelope.message.isUrgent {
      urgent.bytes.writeMessage(envelope, in: group, size: size, by: &encoder)
      urgent.frames += 1
    } else {
      last.bytes.writeMessage(envelope, in: group, size: size, by: &encoder)
      countAdded(size)
    }
  }

  /// Adds a frame that was written elsewhere.
  mutating func add(_ frame: consuming ShapedFrame) {
    let size = frame.bytes.readableBytes
    if frame.isUrgent {
      urgent.bytes.writeBuffer(&frame.bytes)
      urgent.frames += 1
    } else {
      last.bytes.writeBuffer(&frame.bytes)
      countAdded(size)
    }
  }

  /// Adds a frame that is no message of the protocol.
  mutating func add(_ write: (inout ByteBuffer) -> Void) {
    let before = last.bytes.readableBytes
    write(&last.bytes)
    countAdded(last.bytes.readableBytes - before)
  }

  @inline(__always)
  private mutating func countAdded(_ size: Int) {
    last.frames += 1
    waiting += size
    if last.bytes.readableBytes >= SendQueue.portion { close() }
  }

  private mutating func close() {
    full.append(last)
    last = Portion(bytes: allocator.buffer(capacity: SendQueue.portion))
  }

  // MARK: Emptying

  /// Takes out all urgent frames; nil when there are none.
  mutating func takeUrgent() -> Portion? {
    urgent.frames > 0 ? urgent.take(allocator) : nil
  }

  /// Takes out the next portion of the others; nil when there are none.
  mutating func takeNext() -> Portion? {
    guard waiting > 0 else { return nil }
    let next = full.isEmpty ? last.take(allocator) : full.removeFirst()
    waiting -= next.bytes.readableBytes
    return next
  }

  /// Forgets everything, as a connection that broke does.
  mutating func removeAll() { self = SendQueue(allocator: allocator) }
}


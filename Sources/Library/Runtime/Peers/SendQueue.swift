import DequeModule
import NIOCore
import Raft
import RaftReplica
import RaftWire

/// A peer's send queue. Urgent frames go before all others, and each class keeps its order.
///
/// The connection gets one portion at a time, so an urgent frame waits only for the channel's and the kernel's buffers.
/// A frame is never split: one that is larger than a portion is sent whole.
struct SendQueue {
  /// Frames that are written to the connection together.
  struct Portion {
    var bytes: ByteBuffer
    var frames = 0

    /// Removes all frames. The caller keeps the bytes, so appending to the same buffer would copy them. The new buffer
    /// is sized for a similar turn.
    mutating func drain(_ allocator: ByteBufferAllocator) -> Portion {
      let taken = self
      self = Portion(bytes: allocator.buffer(capacity: min(taken.bytes.readableBytes, SendQueue.portion)))
      return taken
    }
  }

  /// The size of a portion in bytes. The channel and the kernel each buffer about as much.
  static let portion = 64 << 10
  /// The high watermark at which frames are dropped, and the low one at which they are accepted again. This bounds
  /// memory, and the core retransmits what a follower misses. A full in-flight window (`Settings.maximumInflightBytes`)
  /// fits.
  static let choke = (low: 16 << 20, high: 32 << 20)
  /// The maximum queued bytes of urgent frames.
  static let mostUrgent = 1 << 20

  private let allocator: ByteBufferAllocator
  private var urgent: Portion
  /// The portion that is being filled, behind those that are full.
  private var last: Portion
  private var full = Deque<Portion>()
  /// The queued bytes of non-urgent frames.
  private(set) var waiting = 0
  private var isChoked = false

  init(allocator: ByteBufferAllocator) {
    self.allocator = allocator
    urgent = Portion(bytes: allocator.buffer(capacity: 0))
    last = Portion(bytes: allocator.buffer(capacity: 0))
  }

  var isEmpty: Bool { urgent.frames == 0 && waiting == 0 }

  /// Whether the queue accepts another frame.
  mutating func hasSpareCapacity(isUrgent: Bool) -> Bool {
    if isUrgent { return urgent.bytes.readableBytes < SendQueue.mostUrgent }
    if waiting >= SendQueue.choke.high { isChoked = true }
    if waiting <= SendQueue.choke.low { isChoked = false }
    return !isChoked
  }

  // MARK: Enqueueing

  /// Adds a message whose size was computed before.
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

  /// Adds a frame that is not a Raft message.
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

  // MARK: Dequeueing

  /// Dequeues all urgent frames; nil if there are none.
  mutating func takeUrgent() -> Portion? {
    urgent.frames > 0 ? urgent.drain(allocator) : nil
  }

  /// Dequeues the next portion of non-urgent frames; nil if there are none.
  mutating func takeNext() -> Portion? {
    guard waiting > 0 else { return nil }
    let next = full.isEmpty ? last.drain(allocator) : full.removeFirst()
    waiting -= next.bytes.readableBytes
    return next
  }

  /// Drops all frames, as a broken connection does.
  mutating func removeAll() { self = SendQueue(allocator: allocator) }
}

/// A growable FIFO queue of plain values.
///
/// Used instead of `Deque`, which would cost a uniqueness check for each simulated message.
struct RingBuffer<Element: BitwiseCopyable>: ~Copyable {
  private var storage: UnsafeMutablePointer<Element>?
  /// Zero or a power of two.
  private var capacity = 0
  private var head = 0
  private(set) var count = 0

  deinit { storage?.deallocate() }

  var isEmpty: Bool { count == 0 }

  var first: Element? { count == 0 ? nil : storage.unsafelyUnwrapped[head] }

  @inline(__always)
  mutating func append(_ element: Element) {
    if count == capacity { grow() }
    storage.unsafelyUnwrapped[(head &+ count) & (capacity &- 1)] = element
    count &+= 1
  }

  @inline(__always)
  mutating func removeFirst() {
    precondition(count > 0, "an empty ring buffer has no first element")
    head = (head &+ 1) & (capacity &- 1)
    count &-= 1
  }

  mutating func replaceFirst(with element: Element) {
    precondition(count > 0, "an empty ring buffer has no first element")
    storage.unsafelyUnwrapped[head] = element
  }

  mutating func popFirst() -> Element? {
    guard let first else { return nil }
    removeFirst()
    return first
  }

  mutating func popLast() -> Element? {
    guard count > 0 else { return nil }
    count -= 1
    return storage.unsafelyUnwrapped[(head + count) & (capacity - 1)]
  }

  @inline(never)
  private mutating func grow() {
    let larger = max(8, capacity * 2)
    let moved = UnsafeMutablePointer<Element>.allocate(capacity: larger)
    for offset in 0..<count { (moved + offset).initialize(to: storage![(head + offset) & (capacity - 1)]) }
    storage?.deallocate()
    (storage, capacity, head) = (moved, larger, 0)
  }
}

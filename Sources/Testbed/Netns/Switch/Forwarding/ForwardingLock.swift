import Synchronization

/// Which of the switch's threads works: one at a time, and none for longer than a turn takes.
final class ForwardingLock: Sendable {
  private let isTaken = Atomic<Bool>(false)

  /// Waits, awake, until the other thread's turn is over.
  @inline(__always)
  func begin() { while !beginIfFree() {} }

  /// Begins unless the other thread is at work; whether it did.
  @inline(__always)
  func beginIfFree() -> Bool {
    isTaken.compareExchange(expected: false, desired: true, ordering: .acquiring).exchanged
  }

  @inline(__always)
  func end() { isTaken.store(false, ordering: .releasing) }
}

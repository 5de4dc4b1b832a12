import Synchronization

/// A spinlock that lets one of the switch's threads forward at a time. It is held for at most one turn.
final class ForwardingLock: Sendable {
  private let isTaken = Atomic<Bool>(false)

  /// Spins until the lock is acquired.
  @inline(__always)
  func begin() { while !beginIfFree() {} }

  /// Acquires the lock if it is free; returns whether it did.
  @inline(__always)
  func beginIfFree() -> Bool {
    isTaken.compareExchange(expected: false, desired: true, ordering: .acquiring).exchanged
  }

  @inline(__always)
  func end() { isTaken.store(false, ordering: .releasing) }
}

import Glibc

/// Buffers for packets in flight: fixed-size slots in one resident memory region.
///
/// A slot holds a frame: a 14-byte Ethernet header, followed by the packet.
struct PacketPool: ~Copyable {
  /// The maximum number of packets in flight. At a delay of 100 ms, that allows 650,000 packets per second.
  static let count = 65_536
  /// The longest frame: a packet of 1500 bytes and its header.
  static let frameBytes = 1_514
  private static let slotBytes = 1_536

  private let memory: UnsafeMutableRawPointer
  private let free: UnsafeMutablePointer<UInt32>
  private var freeCount = Self.count

  /// Allocates the pool; nil if there is not enough memory.
  init?() {
    let flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE
    guard let memory = mmap(nil, Self.count * Self.slotBytes, PROT_READ | PROT_WRITE, flags, -1, 0),
      memory != MAP_FAILED
    else { return nil }
    self.memory = memory
    free = .allocate(capacity: Self.count)
    // The free list is LIFO: the most recently freed slot may still be in the CPU cache.
    for slot in 0..<Self.count { free[slot] = UInt32(Self.count - 1 - slot) }
  }

  deinit {
    munmap(memory, Self.count * Self.slotBytes)
    free.deallocate()
  }

  /// A free slot, or nil when all are in use.
  @inline(__always)
  mutating func allocate() -> UInt32? {
    guard freeCount > 0 else { return nil }
    freeCount -= 1
    return free[freeCount]
  }

  /// Frees a slot.
  @inline(__always)
  mutating func give(_ slot: UInt32) {
    free[freeCount] = slot
    freeCount += 1
  }

  /// The address of a slot's frame.
  @inline(__always)
  func frame(_ slot: UInt32) -> UnsafeMutableRawPointer { memory + Int(slot) * Self.slotBytes }
}

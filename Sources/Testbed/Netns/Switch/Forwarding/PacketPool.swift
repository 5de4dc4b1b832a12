import Glibc

/// The bytes of packets on their way: slots of one size in one piece of memory that stays resident.
///
/// A slot holds a frame: 14 bytes of Ethernet header, and the packet behind them.
struct PacketPool: ~Copyable {
  /// The most packets on their way at once. At 100 ms that is 650,000 packets a second.
  static let count = 65_536
  /// The longest frame: a packet of 1500 bytes and its header.
  static let frameBytes = 1_514
  private static let slotBytes = 1_536

  private let memory: UnsafeMutableRawPointer
  private let free: UnsafeMutablePointer<UInt32>
  private var freeCount = Self.count

  /// Takes the memory from the system; nil when there is not enough.
  init?() {
    let flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE
    guard let memory = mmap(nil, Self.count * Self.slotBytes, PROT_READ | PROT_WRITE, flags, -1, 0),
      memory != MAP_FAILED
    else { return nil }
    self.memory = memory
    free = .allocate(capacity: Self.count)
    // The slot that was given back last is taken first: its bytes may still be in a cache.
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

  /// Gives a slot back.
  @inline(__always)
  mutating func give(_ slot: UInt32) {
    free[freeCount] = slot
    freeCount += 1
  }

  /// Where a slot's frame begins.
  @inline(__always)
  func frame(_ slot: UInt32) -> UnsafeMutableRawPointer { memory + Int(slot) * Self.slotBytes }
}

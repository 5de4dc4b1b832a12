import ProcessIntrinsics

/// A part of a ``MemoryTable``: a small open-addressing hash table with linear probing.
struct TablePart: Sendable {
  /// A key with its value and hashes.
  struct Entry: Sendable {
    let key: Key
    /// The key's hash, see ``Key/place``.
    let place: UInt64
    var value: Value
    /// The hash of key and value.
    var hash: UInt64
  }

  /// The slot count is zero or a power of two, and at least a quarter of the slots are free.
  private(set) var slots: ContiguousArray<Entry?> = []
  /// The slot count minus one. Cached here, because reading the array's count would cost a lookup an extra memory
  /// access.
  private var mask: Int32 = -1
  private(set) var count: Int32 = 0

  init() {}

  /// Creates a part with the fewest slots that hold `entries`.
  private init(roomFor entries: Int) {
    var slots = 4
    while 4 * entries > 3 * slots { slots *= 2 }
    self.slots = ContiguousArray(repeating: nil, count: slots)
    mask = Int32(slots - 1)
  }

  /// The low half of a key's hash selects the part, and the high half the slot.
  @inline(__always)
  private func home(_ place: UInt64) -> Int { Int(truncatingIfNeeded: place >> 32) & Int(mask) }

  @inline(__always)
  private func slot(after slot: Int) -> Int { (slot + 1) & Int(mask) }

  /// The slot of a key; nil when the key is not there.
  @inline(__always)
  func slot(of key: Key, at place: UInt64) -> Int? { withSlot(of: key, at: place) { slot, _ in slot } }

  /// Calls a closure with a key's slot and entry; nil if the key is absent.
  @inline(__always)
  func withSlot<Result>(
    of key: Key, at place: UInt64, _ look: (Int, UnsafePointer<Entry?>) -> Result
  ) -> Result? {
    if count == 0 { return nil }
    return slots.withUnsafeBufferPointer { buffer in
      // The array is not empty, and the mask keeps indices in bounds.
      let slots = buffer.baseAddress!
      var slot = home(place)
      while slots[slot] != nil {
        if slots[slot]!.place == place, slots[slot]!.key == key { return look(slot, slots + slot) }
        slot = self.slot(after: slot)
      }
      return nil
    }
  }

  /// Prefetches `bytes` of the slots at which the probe for a hash starts.
  @inline(__always)
  func prefetch(_ place: UInt64, bytes: Int) {
    guard count > 0 else { return }
    slots.withUnsafeBufferPointer { slots in
      memory_prefetch(slots.baseAddress! + home(place), bytes)
      // The array's header: a mutation reads its count and its reference count.
      memory_prefetch(UnsafeRawPointer(slots.baseAddress!) - 24, 1)
    }
  }

  /// Replaces the value in an occupied slot, and returns the hash of the previous entry. `bytes` grows by the
  /// difference in length.
  mutating func replace(_ slot: Int, with value: Value, hash: UInt64, counting bytes: inout Int) -> UInt64 {
    bytes &+= value.count &- slots[slot]!.value.count
    let old = slots[slot]!.hash
    slots[slot]!.value = value
    slots[slot]!.hash = hash
    return old
  }

  /// Appends to the value in an occupied slot, and recomputes the entry's hash.
  mutating func append(_ bytes: [UInt8], to slot: Int) -> (old: UInt64, new: UInt64) {
    let old = slots[slot]!.hash
    slots[slot]!.value.append(contentsOf: bytes)
    let new = Store.entryHash(slots[slot]!.key, slots[slot]!.value)
    slots[slot]!.hash = new
    return (old, new)
  }

  /// Inserts a key, which must be absent.
  mutating func insert(_ entry: consuming Entry) {
    if 4 * (Int(count) + 1) > 3 * slots.count { grow() }
    let slot = freeSlot(for: entry.place)
    slots[slot] = consume entry
    count += 1
  }

  // This function and the next are not inlined: near a mutation of `slots` the compiler copies an entry to read it, and
  // retaining its value misses the cache.
  @inline(never)
  private func freeSlot(for place: UInt64) -> Int {
    slots.withUnsafeBufferPointer { buffer in
      var slot = home(place)
      while buffer.baseAddress![slot] != nil { slot = self.slot(after: slot) }
      return slot
    }
  }

  /// The key hash of the entry in a slot; nil if the slot is free.
  @inline(never)
  private func place(in slot: Int) -> UInt64? { slots.withUnsafeBufferPointer { $0.baseAddress![slot]?.place } }

  /// Moves an entry here from a slot of `other`, which must then be discarded: its count is stale, and its probe
  /// sequences are broken.
  @inline(__always)
  private mutating func take(_ slot: Int, at place: UInt64, from other: inout TablePart) {
    let free = freeSlot(for: place)
    swap(&slots[free], &other.slots[slot])
    count += 1
  }

  private mutating func grow() {
    var larger = TablePart(roomFor: Int(count) + 1)
    for slot in slots.indices {
      if let place = place(in: slot) { larger.take(slot, at: place, from: &self) }
    }
    self = larger
  }

  /// Empties a slot, and returns the hash of its entry. Entries that collisions displaced past it are shifted back, so
  /// that probes still reach them.
  mutating func remove(_ slot: Int) -> UInt64 {
    let old = slots[slot]!.hash
    var (free, next) = (slot, self.slot(after: slot))
    while let place = slots[next]?.place {
      if (next - home(place)) & Int(mask) >= (next - free) & Int(mask) {
        slots[free] = slots[next].take()
        free = next
      }
      next = self.slot(after: next)
    }
    slots[free] = nil
    count -= 1
    return old
  }

  /// Moves the entries whose key hash satisfies a predicate to a new part.
  mutating func split(_ leaves: (UInt64) -> Bool) -> TablePart {
    let leavers = slots.indices.count { place(in: $0).map(leaves) ?? false }
    var (staying, leaving) = (TablePart(roomFor: Int(count) - leavers), TablePart(roomFor: leavers))
    for slot in slots.indices {
      guard let place = place(in: slot) else { continue }
      if leaves(place) {
        leaving.take(slot, at: place, from: &self)
      } else {
        staying.take(slot, at: place, from: &self)
      }
    }
    self = staying
    return leaving
  }
}

extension Key {
  /// The key's hash. It is seeded per process to prevent hash flooding, so no observable order may depend on it.
  var place: UInt64 {
    var hasher = Hasher()
    withBytes { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    return UInt64(truncatingIfNeeded: hasher.finalize())
  }
}

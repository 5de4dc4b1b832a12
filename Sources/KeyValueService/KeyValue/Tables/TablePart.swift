import ProcessIntrinsics

/// A part of a ``MemoryTable``: a small hash table of its own, in which a key is looked for from its place on until a free
/// slot ends the search.
struct TablePart: Sendable {
  /// A key with what is kept of it.
  struct Entry: Sendable {
    let key: Key
    /// Where the key belongs, see ``Key/place``.
    let place: UInt64
    var value: Value
    /// The hash of key and value.
    var hash: UInt64
  }

  /// A power of two of them, or none; a quarter at least is free.
  private(set) var slots: ContiguousArray<Entry?> = []
  /// How many slots there are, less one. Kept here, since a search would have to fetch the array's own count from memory
  /// that it needs for nothing else.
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

  /// The lower half of a place chooses the part, the upper one the slot.
  @inline(__always)
  private func home(_ place: UInt64) -> Int { Int(truncatingIfNeeded: place >> 32) & Int(mask) }

  @inline(__always)
  private func slot(after slot: Int) -> Int { (slot + 1) & Int(mask) }

  /// The slot of a key; nil when the key is not there.
  @inline(__always)
  func slot(of key: Key, at place: UInt64) -> Int? { withSlot(of: key, at: place) { slot, _ in slot } }

  /// Lets a closure look at the slot of a key and its entry; nil when the key is not there.
  @inline(__always)
  func withSlot<Result>(
    of key: Key, at place: UInt64, _ look: (Int, UnsafePointer<Entry?>) -> Result
  ) -> Result? {
    if count == 0 { return nil }
    return slots.withUnsafeBufferPointer { buffer in
      // There are slots, and the mask keeps to them.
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
      // Their count and that of their references, which a change looks at.
      memory_prefetch(UnsafeRawPointer(slots.baseAddress!) - 24, 1)
    }
  }

  /// Replaces the value in a slot that is taken, and returns the hash of the entry that was there. `bytes` grows by
  /// the difference in length.
  mutating func replace(_ slot: Int, with value: Value, hash: UInt64, counting bytes: inout Int) -> UInt64 {
    bytes &+= value.count &- slots[slot]!.value.count
    let old = slots[slot]!.hash
    slots[slot]!.value = value
    slots[slot]!.hash = hash
    return old
  }

  /// Appends to the value in a slot that is taken; the entry's hash is worked out anew.
  mutating func append(_ bytes: [UInt8], to slot: Int) -> (old: UInt64, new: UInt64) {
    let old = slots[slot]!.hash
    slots[slot]!.value.append(contentsOf: bytes)
    let new = Store.entryHash(slots[slot]!.key, slots[slot]!.value)
    slots[slot]!.hash = new
    return (old, new)
  }

  /// Adds a key that is not there.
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

  /// The place of the entry in a slot; nil when that is free.
  @inline(never)
  private func place(in slot: Int) -> UInt64? { slots.withUnsafeBufferPointer { $0.baseAddress![slot]?.place } }

  /// Takes over the entry with a place from a slot of another part, which is to be discarded: its count is stale, and its searches end early.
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

  /// Empties a slot, and returns the hash of the entry that was there. Entries that were put behind it for want of room
  /// move up, so that no search ends before them.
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

  /// Gives the entries whose place a condition holds for to a new part.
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

import ProcessIntrinsics
import Raft

/// The pending events, ordered by time and then by insertion.
///
/// A calendar queue (Brown, 1988) backed by a heap. Time is divided into buckets, called days, of 65 µs. Events due on
/// the current day or earlier are kept sorted; those due on one of the next days stay unsorted in their bucket until
/// that day comes. All others are in a 4-ary heap: events far in the future, and the overflow of busy days. The next
/// event is the earlier of the first sorted one and the heap's root, so the order holds wherever an event is stored,
/// and most events need no sift-down.
///
/// A key is `time << 64 | sequence << 24 | slot`, with the sign bit flipped so that negative times come first. This is a total order, so two runs pop the same events whatever the
/// queue's shape. Payloads live in a slab, where they may stay after their event is popped. The capacity is 2^24
/// payloads and 2^40 scheduled events.
struct EventQueue<Payload>: ~Copyable {
  /// The maximum number of payloads.
  static var capacityLimit: Int { 1 << 24 }
  /// The number of low bits of a time in nanoseconds that give the offset within a day.
  private static var dayBits: Int64 { 16 }
  /// The number of days in the calendar, which a two-level bitmap of 64-bit words covers.
  private static var dayCount: Int { 64 * 64 }
  /// The maximum number of sorted events; the overflow goes to the heap.
  private static var todayLimit: Int { 64 }
  private static var none: UInt32 { .max }

  /// A node in the linked list of a day's events.
  private struct Link {
    var key: UInt128
    /// The slot of the next event in the list.
    var next: UInt32
  }

  /// The keys that are due today or before, the latest first.
  private var today: UnsafeMutablePointer<UInt128>
  private var todayEnd = 0
  /// The number of the current day.
  private var day: Int64 = 0
  /// For each day after the current one, the slot at the head of its list.
  private var days: UnsafeMutablePointer<UInt32>
  /// A bitmap of the days that have events, and a bitmap of its non-zero words.
  private var busyDays: UnsafeMutablePointer<UInt64>
  private var busyWords: UInt64 = 0
  /// Links by slot.
  private var links: UnsafeMutablePointer<Link>

  /// The heap's keys; `keys[3]` is the root, which puts the four children of a node on one cache line.
  private var keys: UnsafeMutablePointer<UInt128>
  private var heapCount = 0

  /// The payloads by slot.
  private var slab: UnsafeMutablePointer<Payload>
  /// Slots of the slab that are free, as a stack.
  private var freeSlots: UnsafeMutablePointer<UInt32>
  private var freeCount = 0
  private var capacity: Int
  private var usedSlots = 0
  private var sequence: UInt64 = 0
  /// How many events are pending.
  private(set) var count = 0

  /// Creates an empty queue with an initial capacity of `capacity` payloads.
  init(capacity: Int = 1_024) {
    self.capacity = max(4, capacity)
    today = .allocate(capacity: Self.todayLimit)
    days = .allocate(capacity: Self.dayCount)
    days.initialize(repeating: Self.none, count: Self.dayCount)
    busyDays = .allocate(capacity: Self.dayCount / 64)
    busyDays.initialize(repeating: 0, count: Self.dayCount / 64)
    links = .allocate(capacity: self.capacity)
    keys = Self.allocateKeys(self.capacity)
    slab = .allocate(capacity: self.capacity)
    freeSlots = .allocate(capacity: self.capacity)
  }

  deinit {
    for slot in occupiedSlots { slab.advanced(by: slot).deinitialize(count: 1) }
    today.deallocate()
    days.deallocate()
    busyDays.deallocate()
    links.deallocate()
    UnsafeMutableRawPointer(keys).deallocate()
    slab.deallocate()
    freeSlots.deallocate()
  }

  // MARK: Scheduling

  /// Adds an event.
  @inline(__always)
  mutating func schedule(at time: Instant, _ payload: consuming Payload) {
    let slot = allocateSlot()
    slab.advanced(by: slot).initialize(to: payload)
    order(time.nanoseconds, slot)
  }

  /// Stores a payload whose time is not known yet, and returns its slot for ``schedule(held:at:)`` or ``remove(_:)``.
  mutating func hold(_ payload: consuming Payload) -> Int {
    let slot = allocateSlot()
    slab.advanced(by: slot).initialize(to: payload)
    return slot
  }

  /// Adds the event of a payload that was held.
  mutating func schedule(held slot: Int, at time: Instant) { order(time.nanoseconds, slot) }

  private mutating func order(_ time: Int64, _ slot: Int) {
    let key = UInt128(UInt64(bitPattern: time ^ .min)) << 64 | UInt128(sequence << 24 | UInt64(slot))
    sequence += 1
    count += 1
    let ahead = time >> Self.dayBits - day
    if ahead <= 0 {
      insertToday(key)
    } else if ahead < Self.dayCount {
      let place = Int(time >> Self.dayBits) & (Self.dayCount - 1)
      links[slot] = Link(key: key, next: days[place])
      days[place] = UInt32(truncatingIfNeeded: slot)
      busyDays[place >> 6] |= 1 << UInt64(place & 63)
      busyWords |= 1 << UInt64(place >> 6)
    } else {
      pushHeap(key)
    }
  }

  /// Inserts a key into today's sorted list: usually near the end, since events scheduled for today are due soon.
  @inline(__always)
  private mutating func insertToday(_ key: UInt128) {
    guard todayEnd < Self.todayLimit else { return pushHeap(key) }
    var hole = todayEnd
    while hole > 0, today[hole - 1] < key {
      today[hole] = today[hole - 1]
      hole -= 1
    }
    today[hole] = key
    todayEnd += 1
  }

  // MARK: Dequeuing

  /// Dequeues the earliest event if it is due by `limit`. Its payload stays in the slab until ``remove(_:)``, which
  /// must follow eventually.
  @inline(__always)
  mutating func next(notAfter limit: Instant) -> (time: Instant, slot: Int)? {
    if todayEnd == 0, busyWords != 0 { turnPage(notBeyond: limit) }
    var first: UInt128
    if todayEnd > 0 {
      first = today[todayEnd - 1]
      if heapCount > 0, keys[3] < first { return nextOfHeap(notAfter: limit) }
    } else {
      return nextOfHeap(notAfter: limit)
    }
    let time = Self.time(of: first)
    guard time <= limit else { return nil }
    todayEnd -= 1
    count -= 1
    return (time, Self.slot(of: first))
  }

  /// Advances to the next day that has events, but not past the heap's earliest event or `limit`.
  @inline(never)
  private mutating func turnPage(notBeyond limit: Instant) {
    let tomorrow = Int(truncatingIfNeeded: day + 1) & (Self.dayCount - 1)
    var place = tomorrow
    let rest = busyDays[tomorrow >> 6] >> UInt64(tomorrow & 63)
    if rest != 0 {
      place += rest.trailingZeroBitCount
    } else {
      // The calendar wraps around: the first word is searched again last, for its days before tomorrow.
      let later = busyWords & ~((2 << UInt64(tomorrow >> 6)) &- 1)
      let word = (later != 0 ? later : busyWords).trailingZeroBitCount
      place = word << 6 + busyDays[word].trailingZeroBitCount
    }
    let next = day + 1 + Int64((place - tomorrow) & (Self.dayCount - 1))
    if heapCount > 0 {
      let first = Self.time(of: keys[3]).nanoseconds >> Self.dayBits
      if first < next {
        day = max(day, first)
        return
      }
    }
    guard next << Self.dayBits <= limit.nanoseconds else { return }
    day = next
    var slot = days[place]
    days[place] = Self.none
    busyDays[place >> 6] &= ~(1 << UInt64(place & 63))
    if busyDays[place >> 6] == 0 { busyWords &= ~(1 << UInt64(place >> 6)) }
    // Events that were scheduled long ago are no longer in the CPU cache.
    prefetchEvent(days[(place + 2) & (Self.dayCount - 1)])
    prefetchEvent(days[(place + 1) & (Self.dayCount - 1)])
    while slot != Self.none {
      prefetchEvent(slot)
      let link = links[Int(slot)]
      insertToday(link.key)
      slot = link.next
    }
  }

  @inline(__always)
  private func prefetchEvent(_ slot: UInt32) {
    // Branch-free, since the branch would be unpredictable.
    let slot = slot == Self.none ? 0 : Int(slot)
    memory_prefetch(links + slot, 1)
    memory_prefetch(slab + slot, MemoryLayout<Payload>.size)
  }

  @inline(never)
  private mutating func nextOfHeap(notAfter limit: Instant) -> (time: Instant, slot: Int)? {
    guard heapCount > 0 else { return nil }
    let first = keys[3]
    let time = Self.time(of: first)
    guard time <= limit else { return nil }
    heapCount -= 1
    count -= 1
    if heapCount > 0 { siftDown(keys[heapCount + 3]) }
    return (time, Self.slot(of: first))
  }

  /// The slot of the likely next event, for prefetching.
  @inline(__always)
  var upcoming: Int? {
    if todayEnd > 0 { return Self.slot(of: today[todayEnd - 1]) }
    let slot = days[Int(truncatingIfNeeded: day + 1) & (Self.dayCount - 1)]
    return slot == Self.none ? nil : Int(slot)
  }

  /// A pointer to the payload of a pending or dequeued event; valid until the next event is scheduled.
  @inline(__always)
  func payload(_ slot: Int) -> UnsafePointer<Payload> { UnsafePointer(slab + slot) }

  /// The slots of all payloads, pending or held. Takes time in proportion to the slab.
  var occupiedSlots: [Int] {
    var isFree = [Bool](repeating: false, count: usedSlots)
    for place in 0..<freeCount { isFree[Int(freeSlots[place])] = true }
    return isFree.indices.filter { !isFree[$0] }
  }

  /// The slot that the next payload gets.
  var nextSlot: Int { freeCount > 0 ? Int(freeSlots[freeCount - 1]) : usedSlots }

  /// Moves a payload out of the slab and frees its slot.
  @inline(__always)
  mutating func remove(_ slot: Int) -> Payload {
    freeSlots[freeCount] = UInt32(truncatingIfNeeded: slot)
    freeCount += 1
    return slab.advanced(by: slot).move()
  }

  // MARK: Keys

  @inline(__always)
  private static func time(of key: UInt128) -> Instant {
    Instant(nanoseconds: Int64(truncatingIfNeeded: key >> 64) ^ .min)
  }

  @inline(__always)
  private static func slot(of key: UInt128) -> Int {
    Int(truncatingIfNeeded: UInt64(truncatingIfNeeded: key) & 0xFF_FFFF)
  }

  // MARK: The heap

  @inline(never)
  private mutating func pushHeap(_ key: UInt128) {
    let heap = keys + 3
    var hole = heapCount
    while hole > 0 {
      let parent = (hole - 1) >> 2
      let parentKey = heap[parent]
      if parentKey < key { break }
      heap[hole] = parentKey
      hole = parent
    }
    heap[hole] = key
    heapCount += 1
  }

  /// Puts `key` into the empty root and sifts it down.
  @inline(__always)
  private mutating func siftDown(_ key: UInt128) {
    let heap = keys + 3
    let end = heapCount
    var hole = 0
    while true {
      let child = hole << 2 + 1
      guard child + 3 < end else { break }
      // Two rounds of comparisons without branches on the outcome: the order of keys is unpredictable.
      let left = heap[child + 1] < heap[child] ? child + 1 : child
      let right = heap[child + 3] < heap[child + 2] ? child + 3 : child + 2
      let least = heap[right] < heap[left] ? right : left
      if key < heap[least] {
        heap[hole] = key
        return
      }
      heap[hole] = heap[least]
      hole = least
    }
    siftDownTail(key, from: hole)
  }

  /// Ends a descent at a node with fewer than four children.
  private mutating func siftDownTail(_ key: UInt128, from start: Int) {
    let heap = keys + 3
    var hole = start
    let child = hole << 2 + 1
    if child < heapCount {
      var least = child
      for other in child..<min(child + 4, heapCount) where heap[other] < heap[least] { least = other }
      if heap[least] < key {
        heap[hole] = heap[least]
        hole = least
      }
    }
    heap[hole] = key
  }

  // MARK: Capacity

  @inline(__always)
  private mutating func allocateSlot() -> Int {
    if freeCount > 0 {
      freeCount -= 1
      return Int(freeSlots[freeCount])
    }
    if usedSlots == capacity { grow() }
    usedSlots += 1
    return usedSlots - 1
  }

  @inline(never)
  private mutating func grow() {
    precondition(capacity < Self.capacityLimit, "more than 2^24 events are pending")
    let larger = min(capacity * 2, Self.capacityLimit)
    let newKeys = Self.allocateKeys(larger)
    newKeys.update(from: keys, count: heapCount + 3)
    UnsafeMutableRawPointer(keys).deallocate()
    keys = newKeys
    let newLinks = UnsafeMutablePointer<Link>.allocate(capacity: larger)
    newLinks.moveInitialize(from: links, count: usedSlots)
    links.deallocate()
    links = newLinks
    // All slots are taken when the slab grows, so every one of them is initialised.
    let newSlab = UnsafeMutablePointer<Payload>.allocate(capacity: larger)
    newSlab.moveInitialize(from: slab, count: usedSlots)
    slab.deallocate()
    slab = newSlab
    freeSlots.deallocate()
    freeSlots = .allocate(capacity: larger)
    capacity = larger
  }

  private static func allocateKeys(_ capacity: Int) -> UnsafeMutablePointer<UInt128> {
    let bytes = UnsafeMutableRawPointer.allocate(
      byteCount: (capacity + 3) * MemoryLayout<UInt128>.stride, alignment: 64)
    let keys = bytes.bindMemory(to: UInt128.self, capacity: capacity + 3)
    keys.initialize(repeating: 0, count: capacity + 3)
    return keys
  }
}

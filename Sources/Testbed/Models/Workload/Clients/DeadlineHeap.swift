import Raft

/// A priority queue of at most one deadline per slot. Ties are ordered by slot.
///
/// Most deadlines are response timeouts, which are set in increasing order and cancelled long before they expire. These
/// go into a FIFO queue with lazy deletion. All others go into an indexed binary heap.
struct DeadlineHeap: Sendable {
  private struct Entry: Sendable {
    var deadline: Instant
    var slot: Int32

    @inline(__always)
    func precedes(_ other: Entry) -> Bool {
      deadline == other.deadline ? slot < other.slot : deadline < other.deadline
    }
  }

  private static let absent: Int32 = -1
  private static let inLine: Int32 = -2
  private var heap: ContiguousArray<Entry> = []
  /// Each slot's index in the heap, or a marker that it is in the FIFO queue.
  private var places: ContiguousArray<Int32>
  /// The FIFO queue, in increasing order. The head is valid; the other entries are valid if they match ``deadlines``.
  private var line: ContiguousArray<Entry> = []
  private var head = 0
  /// The deadline of each slot that is in the FIFO queue.
  private var deadlines: ContiguousArray<Instant>

  init(slots: Int) {
    places = ContiguousArray(repeating: DeadlineHeap.absent, count: slots)
    deadlines = ContiguousArray(repeating: .zero, count: slots)
  }

  /// Adds a slot without a deadline.
  mutating func addSlot() {
    places.append(DeadlineHeap.absent)
    deadlines.append(.zero)
  }

  private var first: Entry? {
    guard head < line.count else { return heap.first }
    return heap.isEmpty || line[head].precedes(heap[0]) ? line[head] : heap[0]
  }

  /// The earliest deadline; `distantFuture` when there is none.
  var earliest: Instant { first?.deadline ?? .distantFuture }

  /// The slot with the earliest deadline.
  var earliestSlot: Int? { first.map { Int($0.slot) } }

  /// Sets or replaces a slot's deadline.
  mutating func set(_ slot: Int, _ deadline: Instant) {
    let entry = Entry(deadline: deadline, slot: Int32(slot))
    let place = Int(places[slot])
    if place >= 0 { return put(entry, at: place) }
    // Bound the FIFO queue, since stale entries accumulate in it.
    if line.last?.precedes(entry) ?? true, line.count < 4 * places.count + 64 {
      places[slot] = DeadlineHeap.inLine
      deadlines[slot] = deadline
      line.append(entry)
    } else {
      heap.append(entry)
      put(entry, at: heap.count - 1)
    }
    dropPast()
  }

  /// Cancels a slot's deadline.
  mutating func remove(_ slot: Int) {
    let place = Int(places[slot])
    places[slot] = DeadlineHeap.absent
    guard place >= 0 else { return dropPast() }
    let last = heap.removeLast()
    if place < heap.count { put(last, at: place) }
  }

  /// Drops stale entries from the head of the FIFO queue.
  @inline(__always)
  private mutating func dropPast() {
    while head < line.count {
      let slot = Int(line[head].slot)
      if places[slot] == DeadlineHeap.inLine, deadlines[slot] == line[head].deadline { break }
      head += 1
    }
    // Moving the rest costs no more than the drops since the last move.
    if head >= 32, head * 2 > line.count {
      line.removeFirst(head)
      head = 0
    }
  }

  /// Puts an entry into a vacant heap position, and sifts it up or down.
  private mutating func put(_ entry: Entry, at start: Int) {
    heap.withUnsafeMutableBufferPointer { heap in
      places.withUnsafeMutableBufferPointer { places in
        var place = start
        func move(from other: Int) {
          heap[place] = heap[other]
          places[Int(heap[other].slot)] = Int32(place)
          place = other
        }
        while place > 0, entry.precedes(heap[(place - 1) / 2]) { move(from: (place - 1) / 2) }
        while 2 * place + 1 < heap.count {
          var child = 2 * place + 1
          if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
          guard heap[child].precedes(entry) else { break }
          move(from: child)
        }
        heap[place] = entry
        places[Int(entry.slot)] = Int32(place)
      }
    }
  }
}

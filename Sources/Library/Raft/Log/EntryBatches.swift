/// Consecutive entries, stored in the batches in which they were appended, oldest first.
///
/// A received batch is its message's array, and a batch that is sent or written shares its array with the messages and
/// the write, so no entry is copied. Dropped local batches are kept for a while as spares, so that their memory can be
/// reused; they precede the `head` of the ring.
@usableFromInline
struct EntryBatches: Sendable {
  private struct Batch: Sendable {
    /// The index of the first of the entries.
    var first = LogIndex.zero
    var entries: [Entry] = []
    /// The total size of the entries of a local batch; zero for a received one.
    var bytes = 0

    @inline(__always)
    mutating func adopt(_ entries: inout [Entry], from first: LogIndex, bytes: Int) {
      swap(&self.entries, &entries)
      (self.first, self.bytes) = (first, bytes)
    }
  }

  /// The maximum bytes of dropped entries that are kept so that their arrays can be reused.
  private static let maximumSpareBytes = 256 << 10

  /// A ring buffer whose capacity is a power of two.
  private var ring: ContiguousArray<Batch> = []
  private var head = 0
  private var count = 0
  private var spares = 0
  private var spareBytes = 0

  @inline(__always)
  var isEmpty: Bool { count == 0 }

  @inline(__always)
  private func place(_ offset: Int) -> Int { (head &+ offset) & (ring.count &- 1) }

  // MARK: Adding

  /// Adds the entries of a message, beginning with index `first`.
  @inline(__always)
  mutating func append(_ entries: consuming [Entry], from first: LogIndex) {
    push(&entries, from: first, bytes: 0)
  }

  /// Starts a local batch with an entry of size `bytes`.
  mutating func start(at first: LogIndex, with entry: consuming Entry, bytes: Int) {
    var entries = spareArray(atMost: 1)
    if entries.isEmpty { entries.append(entry) } else { entries[0] = entry }
    push(&entries, from: first, bytes: bytes)
  }

  /// Starts a local batch with commands whose entries total `bytes`.
  mutating func start(at first: LogIndex, with commands: [[UInt8]], in term: Term, bytes: Int) {
    var entries = spareArray(atMost: commands.count)
    entries.withUnsafeMutableBufferPointer { entries in
      for place in entries.indices { entries[place] = Entry(term: term, payload: .command(commands[place])) }
    }
    if entries.count < commands.count { EntryBatches.add(commands, from: entries.count, in: term, to: &entries) }
    push(&entries, from: first, bytes: bytes)
  }

  /// A dropped batch's array for reuse, if there is one. The caller overwrites its entries, which is cheaper than
  /// removing them.
  @inline(__always)
  private mutating func spareArray(atMost count: Int) -> [Entry] {
    var entries: [Entry] = []
    // The most recently dropped batch may still be referenced elsewhere, so its memory cannot be reused yet.
    if spares > 1 {
      let oldest = place(-spares)
      swap(&entries, &ring[oldest].entries)
      spareBytes -= ring[oldest].bytes
      spares -= 1
      if entries.count > count { entries.removeLast(entries.count - count) }
    }
    return entries
  }

  /// Adds an entry of size `bytes` to the last batch.
  mutating func append(_ entry: consuming Entry, bytes: Int) {
    let last = place(count &- 1)
    ring[last].entries.append(entry)
    ring[last].bytes += bytes
  }

  /// Adds commands whose entries total `bytes` to the last batch.
  mutating func append(_ commands: [[UInt8]], in term: Term, bytes: Int) {
    let last = place(count &- 1)
    EntryBatches.add(commands, from: 0, in: term, to: &ring[last].entries)
    ring[last].bytes += bytes
  }

  @inline(__always)
  private static func add(_ commands: [[UInt8]], from first: Int, in term: Term, to entries: inout [Entry]) {
    for place in first..<commands.count { entries.append(Entry(term: term, payload: .command(commands[place]))) }
  }

  /// Swaps the entries with the empty array of a free slot. Assigning them would cause ARC traffic on both arrays.
  @inline(__always)
  private mutating func push(_ entries: inout [Entry], from first: LogIndex, bytes: Int) {
    if count &+ spares == ring.count { reserveSlot() }
    ring[place(count)].adopt(&entries, from: first, bytes: bytes)
    count &+= 1
  }

  @inline(never)
  private mutating func reserveSlot() {
    if spares > 0 { return forgetSpare() }
    var larger = ContiguousArray(repeating: Batch(), count: max(8, ring.count * 2))
    for offset in 0..<count { swap(&larger[offset], &ring[place(offset)]) }
    ring = larger
    head = 0
  }

  // MARK: Dropping

  /// Drops the entries up to `last`. A partly dropped batch stays in memory whole while less than half of it is
  /// dropped.
  mutating func removeFirst(through last: LogIndex) {
    if spares == 0 { dropReceived(through: last) }
    while count > 0, ring[head].first + ring[head].entries.count <= last.next { dropFirst() }
    guard count > 0 else { return }
    let dropped = last.next - ring[head].first
    guard dropped * 2 >= ring[head].entries.count else { return }
    ring[head].entries = Array(ring[head].entries[dropped...])
    ring[head].first = last.next
    if ring[head].bytes > 0 { ring[head].bytes = ring[head].entries[...].cost }
  }

  /// Drops whole received batches, which are never kept as spares.
  private mutating func dropReceived(through last: LogIndex) {
    var (head, count) = (head, count)
    ring.withUnsafeMutableBufferPointer { ring in
      while count > 0, ring[head].bytes == 0, ring[head].first + ring[head].entries.count <= last.next {
        ring[head].entries = []
        (head, count) = ((head &+ 1) & (ring.count &- 1), count &- 1)
      }
    }
    (self.head, self.count) = (head, count)
  }

  private mutating func dropFirst() {
    let bytes = ring[head].bytes
    let isKept = bytes > 0 && bytes <= EntryBatches.maximumSpareBytes
    // Spares must be contiguous.
    while spares > 0, !isKept || spareBytes + bytes > EntryBatches.maximumSpareBytes { forgetSpare() }
    if isKept {
      spareBytes += bytes
      spares += 1
    } else {
      ring[head].entries = []
    }
    head = place(1)
    count -= 1
  }

  private mutating func forgetSpare() {
    let oldest = place(-spares)
    spareBytes -= ring[oldest].bytes
    ring[oldest].entries = []
    spares -= 1
  }

  /// Truncates the entries from `first` on.
  mutating func removeLast(from first: LogIndex) {
    while count > 0, ring[place(count - 1)].first >= first {
      ring[place(count - 1)].entries = []
      count -= 1
    }
    guard count > 0 else { return }
    let (last, kept) = (place(count - 1), first - ring[place(count - 1)].first)
    guard kept < ring[last].entries.count else { return }
    ring[last].entries.removeSubrange(kept...)
    if ring[last].bytes > 0 { ring[last].bytes = ring[last].entries[...].cost }
  }

  mutating func removeAll() { self = EntryBatches() }

  // MARK: Reading

  /// How many batches lie before the one with the entry at `index`, which must be held.
  private func offset(of index: LogIndex) -> Int {
    // Most lookups are near the end.
    var (low, high, step) = (count - 1, count, 1)
    while ring[place(low)].first > index {
      high = low
      low = max(0, low - step)
      step *= 2
    }
    while high - low > 1 {
      let middle = (low + high) / 2
      if ring[place(middle)].first > index { high = middle } else { low = middle }
    }
    return low
  }

  /// The entry at an index that is held.
  @usableFromInline
  func entry(at index: LogIndex) -> Entry {
    let place = place(offset(of: index))
    return ring[place].entries[index - ring[place].first]
  }

  /// The term of an entry that is held.
  func term(at index: LogIndex) -> Term {
    let place = place(offset(of: index))
    return ring[place].entries[index - ring[place].first].term
  }

  /// The entries of the last batch; there must be one.
  @inline(__always)
  var last: [Entry] { ring[place(count &- 1)].entries }

  /// The size of the last batch; nil unless it is local, starts at `first` and is within the limits. A turn's proposals
  /// nearly always form such a batch.
  @inline(__always)
  func bytes(ofLastFrom first: LogIndex, maximumCount: Int, maximumBytes: Int) -> Int? {
    guard count > 0 else { return nil }
    let last = place(count &- 1)
    let bytes = ring[last].bytes
    let fits = bytes > 0 && bytes <= maximumBytes && ring[last].entries.count <= maximumCount
    return fits && ring[last].first == first ? bytes : nil
  }

  /// The entries from `first` on, which must be held, and their size: as many as the limits allow, and at least one.
  @inline(__always)
  func cut(from first: LogIndex, maximumCount: Int, maximumBytes: Int) -> (entries: [Entry], bytes: Int) {
    if let bytes = bytes(ofLastFrom: first, maximumCount: maximumCount, maximumBytes: maximumBytes) {
      return (last, bytes)
    }
    return gather(from: first, maximumCount: maximumCount, maximumBytes: maximumBytes)
  }

  /// The slow path of `cut`, which examines each entry, and allocates an array unless the result is one whole batch.
  @inline(never)
  private func gather(from first: LogIndex, maximumCount: Int, maximumBytes: Int) -> (entries: [Entry], bytes: Int) {
    let start = offset(of: first)
    let skipped = first - ring[place(start)].first
    var (taken, bytes, offset, isFull) = (0, 0, start, false)
    while offset < count, !isFull {
      ring[place(offset)].entries.withUnsafeBufferPointer { entries in
        for place in (offset == start ? skipped : 0)..<entries.count {
          let cost = entries[place].cost
          isFull = taken == maximumCount || (taken > 0 && cost > maximumBytes - bytes)
          if isFull { return }
          taken += 1
          bytes += cost
        }
      }
      offset += 1
    }
    let batch = ring[place(start)].entries
    if skipped == 0, taken == batch.count { return (batch, bytes) }
    var entries: [Entry] = []
    entries.reserveCapacity(taken)
    offset = start
    while entries.count < taken {
      // Uses a pointer: many batches have a single entry, and copying it costs less than making a slice.
      ring[place(offset)].entries.withUnsafeBufferPointer { more in
        let first = offset == start ? skipped : 0
        for place in first..<min(more.count, first + taken - entries.count) { entries.append(more[place]) }
      }
      offset += 1
    }
    return (entries, bytes)
  }

  /// The total size of the entries up to `last` that each exceed `size`.
  func cost(ofEntriesAbove size: Int, through last: LogIndex) -> Int {
    var bytes = 0
    for offset in 0..<count {
      let place = place(offset)
      guard ring[place].first <= last else { break }
      for entry in ring[place].entries.prefix(last.next - ring[place].first) where entry.cost > size {
        bytes += entry.cost
      }
    }
    return bytes
  }

  /// The total size of the entries from `first` to `last`; both must be held.
  func cost(from first: LogIndex, through last: LogIndex) -> Int {
    var (offset, next, bytes) = (offset(of: first), first, 0)
    while next <= last {
      let start = ring[place(offset)].first
      let length = ring[place(offset)].entries.count
      let end = min(length, last.next - start)
      if ring[place(offset)].bytes > 0, next == start, end == length {
        bytes += ring[place(offset)].bytes
      } else {
        bytes += ring[place(offset)].entries[(next - start)..<end].cost
      }
      next = start + end
      offset += 1
    }
    return bytes
  }

  /// The start of the longest run of entries that ends at `last` and fits in `maximumBytes`; at least `floor`.
  func start(ofLast maximumBytes: Int, through last: LogIndex, notBefore floor: LogIndex) -> LogIndex {
    var (first, bytes) = (last.next, 0)
    while first > floor {
      // A batch at a time, from its end.
      let place = place(offset(of: first.previous))
      let start = ring[place].first
      let isFull = ring[place].entries.withUnsafeBufferPointer { entries in
        while first > max(floor, start) {
          bytes += entries[first.previous - start].cost
          if bytes > maximumBytes { return true }
          first = first.previous
        }
        return false
      }
      if isFull { break }
    }
    return first
  }
}

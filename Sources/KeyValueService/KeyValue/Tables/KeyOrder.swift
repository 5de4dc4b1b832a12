import ProcessIntrinsics

/// Where the entries of a ``MemoryTable`` are, in the order of their keys.
///
/// Keys lie all over memory, so that comparing two of them is slow. So they are sorted by a word with seven bytes behind what all of
/// them begin with, those that agree in it by the next seven, and so on (a radix sort from the most significant digit): a key is fetched
/// once for each word.
struct KeyOrder: Sendable {
  /// Where an entry is.
  struct Position: Sendable {
    fileprivate var word: UInt64
    var part: UInt32
    var slot: UInt32
  }

  private static let bytesInWord = 7
  private static let prefetchedAtOnce = 32
  private static var keyOffset: Int { MemoryLayout<TablePart.Entry>.offset(of: \.key)! }
  private static var valueOffset: Int { MemoryLayout<TablePart.Entry>.offset(of: \.value)! }

  private let parts: ContiguousArray<TablePart>
  private(set) var positions: ContiguousArray<Position> = []

  // Inlined, so that no key is fetched for who wants them all.
  @inline(__always)
  init(_ parts: ContiguousArray<TablePart>, where isWanted: (Key) -> Bool) {
    self.parts = parts
    for part in parts.indices {
      for slot in parts[part].slots.indices where parts[part].slots[slot] != nil {
        guard isWanted(parts[part].slots[slot]!.key) else { continue }
        positions.append(Position(word: 0, part: UInt32(part), slot: UInt32(slot)))
      }
    }
    sort()
  }

  private mutating func sort() {
    // Ranges of keys that share a prefix of `depth` bytes.
    var unsorted = [(range: positions.indices, depth: commonPrefixLength)]
    while let (range, depth) = unsorted.popLast() {
      for place in range {
        prefetch(ahead: place, values: false)
        positions[place].word = withKey(at: place) { KeyOrder.word($0, from: depth) }
      }
      positions.withUnsafeMutableBufferPointer {
        UnsafeMutableBufferPointer(rebasing: $0[range]).sort(byWord: { $0.word })
      }
      var start = range.lowerBound
      while start < range.upperBound {
        var end = start + 1
        while end < range.upperBound, positions[end].word == positions[start].word { end += 1 }
        if end - start > 1 { unsorted.append((start..<end, depth + KeyOrder.bytesInWord)) }
        start = end
      }
    }
  }

  /// How many bytes all keys begin with alike: they tell none apart.
  private var commonPrefixLength: Int {
    guard !positions.isEmpty else { return 0 }
    let first = withEntry(at: 0) { $0.pointee!.key.bytes }
    var length = first.count
    for place in positions.indices where length > 0 {
      prefetch(ahead: place, values: false)
      withKey(at: place) { key in
        length = min(length, key.count)
        length = (0..<length).first { key[$0] != first[$0] } ?? length
      }
    }
    return length
  }

  /// Lets a closure look at the entry with a place in the order, without counting references.
  @inline(__always)
  func withEntry<Result>(at place: Int, _ look: (UnsafePointer<TablePart.Entry?>) -> Result) -> Result {
    let position = positions[place]
    return parts[Int(position.part)].slots.withUnsafeBufferPointer { look($0.baseAddress! + Int(position.slot)) }
  }

  @inline(__always)
  private func withKey<Result>(at place: Int, _ look: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
    withEntry(at: place) { $0.pointee!.key.withBytes(look) }
  }

  /// Prefetches the entries after an index, with each level of indirection one batch ahead of the next. A whole batch
  /// is requested together, because the CPU overlaps the address translations only of prefetches issued back to back.
  @inline(__always)
  func prefetch(ahead place: Int, values: Bool) {
    let stretch = KeyOrder.prefetchedAtOnce
    guard place % stretch == 0, place + 4 * stretch <= positions.count else { return }
    for place in place + 3 * stretch..<place + 4 * stretch {
      parts.withUnsafeBufferPointer { memory_prefetch($0.baseAddress! + Int(positions[place].part), 1) }
    }
    for place in place + 2 * stretch..<place + 3 * stretch {
      withEntry(at: place) { memory_prefetch($0, MemoryLayout<TablePart.Entry>.size) }
    }
    for place in place + stretch..<place + 2 * stretch {
      withEntry(at: place) { entry in
        if !entry.pointee!.key.isInline { KeyOrder.prefetch(arrayAt: KeyOrder.keyOffset, in: entry, bytes: 64) }
        if values { KeyOrder.prefetch(arrayAt: KeyOrder.valueOffset, in: entry, bytes: 320) }
      }
    }
  }

  /// Fetches the beginning of an array of an entry. Its address is read as a number: to read the array would count a reference, and so wait
  /// for it.
  @inline(__always)
  private static func prefetch(arrayAt offset: Int, in entry: UnsafeRawPointer, bytes: Int) {
    memory_prefetch(UnsafeRawPointer(bitPattern: entry.load(fromByteOffset: offset, as: Int.self)), bytes)
  }

  /// Seven bytes and how many there are from `start` on, up to eight, as a number that is ordered as the keys are. Two keys with one
  /// word go on behind it.
  private static func word(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> UInt64 {
    var word: UInt64 = 0
    for place in start..<start + bytesInWord { word = word << 8 | (place < bytes.count ? UInt64(bytes[place]) : 0) }
    return word << 8 | UInt64(min(bytes.count - start, bytesInWord + 1))
  }
}

import ProcessIntrinsics

/// The positions of a ``MemoryTable``'s entries, sorted by key.
///
/// Keys are scattered in memory, so comparing two is slow. This is an MSD radix sort instead: keys are sorted by a word
/// with the seven bytes after their common prefix, ties by the next seven, and so on. A key is fetched once per word.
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

  // Inlined, so that no key is loaded if the predicate accepts them all.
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

  /// The length of the prefix that all keys share, which the sort can skip.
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

  /// Calls a closure with the entry at an index in the sort order, without ARC traffic.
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

  /// Prefetches the start of one of an entry's arrays. Its address is loaded as an integer, because loading the array
  /// would retain it and stall on the cache miss.
  @inline(__always)
  private static func prefetch(arrayAt offset: Int, in entry: UnsafeRawPointer, bytes: Int) {
    memory_prefetch(UnsafeRawPointer(bitPattern: entry.load(fromByteOffset: offset, as: Int.self)), bytes)
  }

  /// Packs the seven bytes from `start` and the remaining length, capped at eight, into an integer that sorts like the
  /// keys. Two keys with the same word both have more bytes after it.
  private static func word(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> UInt64 {
    var word: UInt64 = 0
    for place in start..<start + bytesInWord { word = word << 8 | (place < bytes.count ? UInt64(bytes[place]) : 0) }
    return word << 8 | UInt64(min(bytes.count - start, bytesInWord + 1))
  }
}

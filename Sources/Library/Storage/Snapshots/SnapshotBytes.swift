/// The bytes of a snapshot. In memory they stay in the pieces in which they were encoded or received, so they are never
/// moved. A large snapshot is in its file instead.
package struct SnapshotBytes: Sendable {
  private var pieces: ContiguousArray<[UInt8]> = []
  /// The end offset of each piece.
  private var ends: ContiguousArray<Int> = []
  /// The backing file; nil if the bytes are in memory.
  let stored: StoredContent?
  /// A simulation's placeholder for bytes that it never encodes; only their ``count`` is known.
  package private(set) var standIn: (any AnyObject & Sendable)?

  /// No bytes.
  package init() { stored = nil }

  /// The bytes in one piece.
  package init(_ bytes: [UInt8]) {
    stored = nil
    append(bytes)
  }

  init(_ stored: StoredContent) { self.stored = stored }

  /// A placeholder for `count` bytes, which cannot be read.
  package init(count: Int, standIn: any AnyObject & Sendable) {
    stored = nil
    ends = [count]
    self.standIn = standIn
  }

  package var count: Int { stored?.count ?? ends.last ?? 0 }

  /// Appends a piece to in-memory bytes.
  package mutating func append(_ piece: [UInt8]) {
    precondition(stored == nil, "a snapshot's file was complete before")
    guard !piece.isEmpty else { return }
    ends.append(count + piece.count)
    pieces.append(piece)
  }

  /// Reads at most `limit` bytes at an offset: fewer near the end, and none beyond it.
  package func part(from offset: Int, limit: Int) throws(StorageError) -> [UInt8] {
    precondition(standIn == nil, "the bytes were never encoded")
    guard offset < count, limit > 0 else { return [] }
    let end = offset + min(limit, count - offset)
    if let stored { return try stored.bytes(in: offset..<end) }
    var piece = firstPiece(endingAfter: offset)
    let start = ends[piece] - pieces[piece].count
    if offset == start, end == ends[piece] { return pieces[piece] }
    var part: [UInt8] = []
    part.reserveCapacity(end - offset)
    while offset + part.count < end {
      let start = ends[piece] - pieces[piece].count
      part.append(contentsOf: pieces[piece][offset + part.count - start..<min(end, ends[piece]) - start])
      piece += 1
    }
    return part
  }

  /// All bytes in one array. Copies them unless they are in one piece.
  package var joined: [UInt8] { get throws(StorageError) { try part(from: 0, limit: count) } }

  private func firstPiece(endingAfter offset: Int) -> Int {
    var (low, high) = (0, ends.count)
    while low < high {
      let middle = (low + high) / 2
      if ends[middle] <= offset { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

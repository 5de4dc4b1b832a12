/// The bytes of a snapshot: in memory, in the pieces in which they were made or came, so that they are never moved; or, of a large one, in
/// its file.
package struct SnapshotBytes: Sendable {
  private var pieces: ContiguousArray<[UInt8]> = []
  /// Where each piece ends.
  private var ends: ContiguousArray<Int> = []
  /// The file that has them all; nil for those in memory.
  let stored: StoredContent?
  /// What a simulation keeps in place of bytes that it never encodes; only their ``count`` is known then.
  package private(set) var standIn: (any AnyObject & Sendable)?

  /// No bytes.
  package init() { stored = nil }

  /// The bytes in one piece.
  package init(_ bytes: [UInt8]) {
    stored = nil
    append(bytes)
  }

  init(_ stored: StoredContent) { self.stored = stored }

  /// A number of bytes that cannot be read, for which an object stands in.
  package init(count: Int, standIn: any AnyObject & Sendable) {
    stored = nil
    ends = [count]
    self.standIn = standIn
  }

  /// How many bytes there are.
  package var count: Int { stored?.count ?? ends.last ?? 0 }

  /// Adds a piece at the end of bytes in memory.
  package mutating func append(_ piece: [UInt8]) {
    precondition(stored == nil, "a snapshot's file was complete before")
    guard !piece.isEmpty else { return }
    ends.append(count + piece.count)
    pieces.append(piece)
  }

  /// At most `limit` bytes from an offset on; fewer at the end, and none behind it.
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

  /// All bytes in one array, for those who need them so; copies them unless they are in one piece.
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

/// Offsets in a TCP stream, which unlike sequence numbers do not wrap around.
enum StreamOffset {
  /// Unwraps a sequence number to the offset nearest to `known`.
  static func near(_ known: Int64, _ sequence: UInt32) -> Int64 {
    known + Int64(Int32(bitPattern: sequence &- UInt32(truncatingIfNeeded: known)))
  }
}

/// Tracks the contiguous prefix of a stream whose pieces arrive in any order.
struct StreamProgress {
  /// All bytes before this offset have arrived.
  private(set) var end: Int64
  /// The ranges received beyond a gap: sorted, disjoint and non-adjacent.
  private var pieces: [Range<Int64>] = []

  /// The maximum number of tracked ranges; TCP's own limits keep the count far lower.
  private static let mostPieces = 1_024

  init(end: Int64) { self.end = end }

  /// Adds a range; duplicates have no effect.
  mutating func add(_ piece: Range<Int64>) {
    guard piece.upperBound > end else { return }
    guard piece.lowerBound > end else { return advance(to: piece.upperBound) }
    var merged = piece
    pieces.removeAll { other in
      guard other.upperBound >= merged.lowerBound, other.lowerBound <= merged.upperBound else { return false }
      merged = min(other.lowerBound, merged.lowerBound)..<max(other.upperBound, merged.upperBound)
      return true
    }
    let place = pieces.firstIndex { $0.lowerBound > merged.lowerBound } ?? pieces.endIndex
    pieces.insert(merged, at: place)
    if pieces.count > Self.mostPieces { pieces.removeLast() }
  }

  /// Marks everything before `place` as received, and advances over any ranges that become contiguous.
  mutating func advance(to place: Int64) {
    end = max(end, place)
    while let first = pieces.first, first.lowerBound <= end {
      end = max(end, first.upperBound)
      pieces.removeFirst()
    }
  }
}

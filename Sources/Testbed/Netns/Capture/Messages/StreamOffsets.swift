/// Places in a TCP stream as numbers that do not come round.
enum StreamOffset {
  /// The place with a sequence number that is nearest to a known place.
  static func near(_ known: Int64, _ sequence: UInt32) -> Int64 {
    known + Int64(Int32(bitPattern: sequence &- UInt32(truncatingIfNeeded: known)))
  }
}

/// How much of a stream is there without a hole, when its pieces come in any order.
struct StreamProgress {
  /// Everything before this place is there.
  private(set) var end: Int64
  /// Pieces behind a hole, in order, none touching another.
  private var pieces: [Range<Int64>] = []

  /// How many pieces are remembered; TCP's own limits keep them far below that.
  private static let mostPieces = 1_024

  /// Begins at a place.
  init(end: Int64) { self.end = end }

  /// Adds a piece; one that was there before changes nothing.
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

  /// Takes everything before a place for there, and what follows it without a hole.
  mutating func advance(to place: Int64) {
    end = max(end, place)
    while let first = pieces.first, first.lowerBound <= end {
      end = max(end, first.upperBound)
      pieces.removeFirst()
    }
  }
}

/// Spells of time, the short breaks between which count as part of them.
struct MergedIntervals {
  /// The longest break that counts.
  let longestBreak: Int64
  /// In their order, further apart than that.
  private(set) var intervals: [ClosedRange<Int64>] = []

  init(longestBreak: Int64) { self.longestBreak = longestBreak }

  /// Adds a spell.
  mutating func add(_ spell: ClosedRange<Int64>) {
    // Most come at the end.
    var first = intervals.count
    while first > 0, intervals[first - 1].upperBound + longestBreak >= spell.lowerBound { first -= 1 }
    var last = first
    var joined = spell
    while last < intervals.count, intervals[last].lowerBound - longestBreak <= spell.upperBound {
      joined = min(joined.lowerBound, intervals[last].lowerBound)...max(joined.upperBound, intervals[last].upperBound)
      last += 1
    }
    intervals.replaceSubrange(first..<last, with: [joined])
  }
}

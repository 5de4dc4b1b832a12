/// A set of time intervals that merges those separated by short gaps.
struct MergedIntervals {
  /// The longest gap that is merged.
  let longestBreak: Int64
  /// Sorted, and more than `longestBreak` apart.
  private(set) var intervals: [ClosedRange<Int64>] = []

  init(longestBreak: Int64) { self.longestBreak = longestBreak }

  /// Adds an interval.
  mutating func add(_ spell: ClosedRange<Int64>) {
    // Most intervals are added at the end.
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

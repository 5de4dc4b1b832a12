/// The long gaps between the successes of some operations, and when each site had operations pending in them.
struct SuccessGaps {
  private struct Gap {
    var start: Int64
    /// The time of the second success; `Int64.max` until there is one.
    var end = Int64.max
    var pending: [Int: MergedIntervals] = [:]
  }

  private let threshold: Int64
  /// Those longer than the threshold, followed by the open one.
  private var gaps = [Gap(start: 0)]

  init(threshold: Int64) { self.threshold = threshold }

  /// Adds the next operation in completion order.
  mutating func add(_ operation: RecordedOperation) {
    if operation.isSuccess {
      gaps[gaps.count - 1].end = operation.end
      if operation.end - gaps[gaps.count - 1].start <= threshold { gaps.removeLast() }
    }
    // It may have waited since before earlier successes.
    for index in gaps.indices.reversed() {
      guard gaps[index].end > operation.intended else { break }
      let (from, to) = (max(operation.intended, gaps[index].start), min(operation.end, gaps[index].end))
      guard from < to else { continue }
      gaps[index].pending[operation.site, default: MergedIntervals(longestBreak: threshold)].add(from...to)
    }
    if operation.isSuccess { gaps.append(Gap(start: operation.end)) }
  }

  /// When operations were pending, merged within each gap. `ignored` gives the times of a site that do not count in a gap.
  func waits(ignoring ignored: (_ site: Int, _ gap: ClosedRange<Int64>) -> [ClosedRange<Int64>] = { _, _ in [] })
    -> [ClosedRange<Int64>]
  {
    gaps.flatMap { gap in
      var all = MergedIntervals(longestBreak: threshold)
      for (site, pending) in gap.pending {
        let holes = ignored(site, gap.start...gap.end).sorted { $0.lowerBound < $1.lowerBound }
        for wait in pending.intervals {
          var reached = wait.lowerBound
          for hole in holes where hole.lowerBound < wait.upperBound {
            if reached < hole.lowerBound { all.add(reached...hole.lowerBound) }
            reached = max(reached, hole.upperBound)
          }
          if reached < wait.upperBound { all.add(reached...wait.upperBound) }
        }
      }
      return all.intervals
    }
  }
}

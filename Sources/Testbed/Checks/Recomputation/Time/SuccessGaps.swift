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

  /// When operations were pending, merged within each gap.
  func waits(
    ignoring isIgnored: (_ wait: ClosedRange<Int64>, _ site: Int, _ gap: ClosedRange<Int64>) -> Bool = { _, _, _ in
      false
    }
  ) -> [ClosedRange<Int64>] {
    gaps.flatMap { gap in
      var all = MergedIntervals(longestBreak: threshold)
      for (site, pending) in gap.pending {
        for wait in pending.intervals where !isIgnored(wait, site, gap.start...gap.end) { all.add(wait) }
      }
      return all.intervals
    }
  }
}

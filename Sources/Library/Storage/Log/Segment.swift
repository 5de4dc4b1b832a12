import Raft

/// A segment that is part of the log.
struct Segment: Hashable, Sendable {
  /// Its number, which is also in its file name.
  var number: UInt64
  /// How many sectors it has.
  var sectors: Int
  /// The highest index of an entry in it that is still part of the log.
  var highest = LogIndex.zero
}

/// A batch's effect on the earlier segments.
struct BatchEffect {
  /// The lowest index from which entries of earlier batches are truncated; nil if none are.
  private var cut: LogIndex?
  /// Whether everything before the batch is no longer part of the log.
  private var replacesAll = false
  /// The highest index of an entry in the batch that is still part of the log.
  private var highest = LogIndex.zero

  /// Records a write that truncates the log from `first`, after which the log ends at `end`.
  mutating func recordWrite(first: LogIndex, end: LogIndex) {
    cut = min(cut ?? first, first)
    highest = max(min(highest, first.previous), first <= end ? end : .zero)
  }

  /// Records that a snapshot replaces all earlier entries.
  mutating func recordReplacement() {
    replacesAll = true
    highest = .zero
  }

  /// Applies the batch, which is in the last of the segments.
  func apply(to segments: inout [Segment]) {
    for place in segments.indices {
      if replacesAll {
        segments[place].highest = .zero
      } else if let cut {
        segments[place].highest = min(segments[place].highest, cut.previous)
      }
    }
    segments[segments.count - 1].highest = max(segments[segments.count - 1].highest, highest)
  }
}

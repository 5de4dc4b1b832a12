import Raft

/// Rebuilds a log's state by replaying its records in order.
struct LogReplay {
  private(set) var image: LogImage
  /// The index of the first entry held; earlier ones were in deleted segments.
  private var first: LogIndex
  private var entries: ContiguousArray<Entry> = []
  private var effect = BatchEffect()

  /// Starts where the oldest segment starts.
  init(_ image: LogImage) {
    self.image = image
    first = image.end.next
  }

  /// Applies the records of a batch in the last segment.
  mutating func applyBatch(_ records: [LogRecord], in segments: inout [Segment]) throws(StorageError) {
    for record in records { try applyRecord(record) }
    effect.apply(to: &segments)
    effect = BatchEffect()
  }

  mutating func applyRecord(_ record: LogRecord) throws(StorageError) {
    switch record {
    case .write(let state, let start, let added):
      if let state { image.hardState = state }
      guard let from = try image.applyWrite(first: start, count: added.count) else { return }
      effect.recordWrite(first: from, end: image.end)
      cut(before: from)
      if !added.isEmpty { entries.append(contentsOf: added[(from - start)...]) }
    case .snapshot(let reference, let replacesLog):
      guard image.applySnapshot(reference, replacesLog: replacesLog) else { return }
      if image.end == reference.last.index {
        effect.recordReplacement()
        entries.removeAll()
        first = image.end.next
      } else if reference.last.index >= first {
        entries.removeFirst(min(entries.count, reference.last.index.next - first))
        first = reference.last.index.next
      }
    }
  }

  private mutating func cut(before index: LogIndex) {
    if index <= first {
      entries.removeAll()
      first = index
    } else if index - first < entries.count {
      entries.removeSubrange((index - first)...)
    }
  }

  /// The entries after the snapshot. If any are missing, throws an error that names the oldest segment.
  func entriesAfterSnapshot(in oldest: String) throws(StorageError) -> [Entry] {
    let covered = image.snapshot.last.index
    guard image.end > covered else { return [] }
    guard first <= covered.next, first + entries.count == image.end.next else {
      throw .damaged(
        oldest, 0, found: "entries from \(first) on", expected: "all from \(covered.next) to \(image.end)")
    }
    return Array(entries.dropFirst(covered.next - first))
  }
}

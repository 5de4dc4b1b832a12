/// One node's copy of the replicated log: the entries after `base`, and the snapshot that covers the rest.
///
/// Invariant: terms never decrease with the index, and in a member `base.index <= snapshot.last.index`.
@usableFromInline
struct RaftLog: Sendable {
  /// The latest snapshot.
  private(set) var snapshot: SnapshotDescription
  /// The entry before the first one held.
  @usableFromInline private(set) var base: LogPosition
  /// The end of the log.
  @usableFromInline private(set) var last: LogPosition

  /// All entries from this index on have the last entry's term; earlier ones may have it too.
  private var lastTermStart: LogIndex
  @usableFromInline private(set) var batches = EntryBatches()

  /// The initial entries are split into batches of this length, so that their memory is freed incrementally.
  private static let pieceLength = 1_024

  init(snapshot: SnapshotDescription, entries: [Entry]) {
    self.snapshot = snapshot
    base = snapshot.last
    last = snapshot.last
    lastTermStart = snapshot.last.index
    for start in stride(from: 0, to: entries.count, by: RaftLog.pieceLength) {
      append(contentsOf: Array(entries[start..<min(entries.count, start + RaftLog.pieceLength)]))
    }
  }

  /// An empty log without a snapshot, for the entries after a position that the fleet holds.
  init(after position: LogPosition) {
    self.init(snapshot: SnapshotDescription(last: .zero, configuration: Configuration(voters: [])), entries: [])
    reset(after: position)
  }

  @inlinable
  var firstIndex: LogIndex { base.index.next }

  var lastIndex: LogIndex { last.index }

  /// The term at `index`; nil when the entry is compacted away or beyond the end.
  func term(at index: LogIndex) -> Term? {
    if index < base.index || index > last.index { return nil }
    if index >= lastTermStart { return last.term }
    return index == base.index ? base.term : batches.term(at: index)
  }

  @inline(__always)
  func position(at index: LogIndex) -> LogPosition? { term(at: index).map { LogPosition(index: index, term: $0) } }

  func contains(_ position: LogPosition) -> Bool { term(at: position.index) == position.term }

  @inlinable
  subscript(index: LogIndex) -> Entry {
    precondition(index > base.index && index <= last.index, "no entry at \(index) in \(base)...\(last)")
    return batches.entry(at: index)
  }

  /// The entries from `first` on, as many as the limits allow and at least one when there is one.
  @inline(__always)
  func entries(from first: LogIndex, maximumCount: Int, maximumBytes: Int) -> [Entry] {
    cut(from: first, maximumCount: maximumCount, maximumBytes: maximumBytes).entries
  }

  /// Like `entries(from:maximumCount:maximumBytes:)`, but also returns their total size.
  @inline(__always)
  func cut(from first: LogIndex, maximumCount: Int, maximumBytes: Int) -> (entries: [Entry], bytes: Int) {
    guard first <= last.index else { return ([], 0) }
    return batches.cut(from: first, maximumCount: maximumCount, maximumBytes: maximumBytes)
  }

  /// The total size of the entries from `first` to `last`.
  func cost(from first: LogIndex, through last: LogIndex) -> Int {
    precondition(first > base.index && last <= self.last.index, "no entries at \(first)...\(last)")
    return first <= last ? batches.cost(from: first, through: last) : 0
  }

  /// The total size of the entries up to `last` that each exceed `size`, in a log that was never compacted.
  func cost(ofEntriesAbove size: Int, through last: LogIndex) -> Int {
    precondition(base.index == .zero, "the log is compacted")
    return batches.cost(ofEntriesAbove: size, through: last)
  }

  /// The start of the longest run of entries that ends at `last` and fits in `maximumBytes`; at least `floor`, which
  /// must be in the log.
  func start(ofLast maximumBytes: Int, through last: LogIndex, notBefore floor: LogIndex) -> LogIndex {
    precondition(floor > base.index && last <= self.last.index, "no entries at \(floor)...\(last)")
    return batches.start(ofLast: maximumBytes, through: last, notBefore: floor)
  }

  /// Appends a locally created entry. The entries of a turn form one batch, which is sent and written without copying.
  @inline(__always)
  mutating func append(_ entry: consuming Entry, startsBatch: Bool = false) {
    let position = LogPosition(index: last.index.next, term: entry.term)
    let bytes = entry.cost
    if startsBatch || batches.isEmpty {
      batches.start(at: position.index, with: entry, bytes: bytes)
    } else {
      batches.append(entry, bytes: bytes)
    }
    if position.term != last.term { lastTermStart = position.index }
    last = position
  }

  /// Appends locally proposed commands whose entries total `bytes`.
  mutating func append(_ commands: [[UInt8]], in term: Term, bytes: Int, startsBatch: Bool) {
    let first = last.index.next
    if startsBatch || batches.isEmpty {
      batches.start(at: first, with: commands, in: term, bytes: bytes)
    } else {
      batches.append(commands, in: term, bytes: bytes)
    }
    if term != last.term { lastTermStart = first }
    last = LogPosition(index: last.index + commands.count, term: term)
  }

  /// Appends the entries of a message, whose terms never decrease.
  @inline(__always)
  mutating func append(contentsOf more: consuming [Entry]) {
    guard let terms = more.terms else { return }
    let (first, end) = (last.index.next, last.index + more.count)
    if terms.upperBound != last.term { lastTermStart = terms.lowerBound == terms.upperBound ? first : end }
    last = LogPosition(index: end, term: terms.upperBound)
    batches.append(more, from: first)
  }

  /// Removes the entries from `first` on.
  mutating func truncate(from first: LogIndex) {
    guard first <= last.index else { return }
    precondition(first > base.index, "truncation at \(first) would cut into the snapshot")
    let index = first.previous
    guard let term = term(at: index) else { preconditionFailure("no entry at \(index)") }
    batches.removeLast(from: first)
    last = LogPosition(index: index, term: term)
    lastTermStart = min(lastTermStart, index)
  }

  /// The largest index at most `index` whose term is at most `term`: the last position at which a log that has `term`
  /// at `index` can match this one. Terms never decrease, so a binary search finds it.
  func latestPossibleMatch(at index: LogIndex, term: Term) -> LogPosition {
    var high = min(index, last.index)
    if high <= base.index { return base }
    var (low, lowTerm) = (base.index, base.term)
    while low < high {
      let middle = LogIndex(low.rawValue + (high.rawValue - low.rawValue + 1) / 2)
      let found = middle >= lastTermStart ? last.term : batches.term(at: middle)
      if found <= term { (low, lowTerm) = (middle, found) } else { high = middle.previous }
    }
    return LogPosition(index: low, term: lowTerm)
  }

  /// How many of a message's entries the log already has, of which the first `skipped` need no comparison; nil if all.
  @inline(__always)
  func firstConflict(in message: AppendEntries, skipping skipped: Int) -> Int? {
    (skipped..<message.entries.count).first { term(at: message.previous.index + $0 + 1) != message.entries[$0].term }
  }

  /// Records a newer snapshot and drops the entries before `first`, but none that the snapshot does not cover.
  mutating func compact(to snapshot: SnapshotDescription, keepingFrom first: LogIndex) {
    self.snapshot = snapshot
    removeEntries(through: min(first.previous, snapshot.last.index))
  }

  /// Drops the entries through `newBase`, which must be held.
  mutating func removeEntries(through newBase: LogIndex) {
    guard newBase > base.index, let position = position(at: newBase) else { return }
    base = position
    batches.removeFirst(through: newBase)
  }

  /// Replaces the whole log with a snapshot from the leader.
  mutating func reset(to snapshot: SnapshotDescription) {
    self.snapshot = snapshot
    reset(after: snapshot.last)
  }

  /// Drops all entries, and continues after a position.
  mutating func reset(after position: LogPosition) {
    base = position
    last = position
    lastTermStart = last.index
    batches.removeAll()
  }
}

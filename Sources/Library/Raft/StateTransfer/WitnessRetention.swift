/// Decides which entries a witness may drop: those that every full voter has, and beyond its limit those that two have.
@usableFromInline
struct WitnessRetention: Sendable {
  /// The last entry that the witness's snapshot may cover.
  @usableFromInline private(set) var released = LogIndex.zero
  /// Whether it has given up entries that only one full voter has.
  private(set) var hasGap = false
  /// Whether it is beyond its limit with entries that it may not drop.
  private(set) var isFull = false
  /// The last entry that it gave up although a full voter lacked it; zero once all have it.
  private var dropped = LogIndex.zero
  /// The last indices that a leader knew.
  private var known = (firstNeeded: LogIndex(1), firstUncopied: LogIndex(1))
  /// The size of the entries that it keeps. It is updated in steps, since a long log takes long to measure.
  private var kept = (first: LogIndex.zero, last: LogIndex.zero, bytes: 0)

  /// The first entry that a full voter may lack, as far as any leader has told it.
  var firstNeeded: LogIndex { known.firstNeeded }

  /// The witness continues the log after entries that it does not have.
  mutating func recordSkip(to last: LogIndex) { dropped = last }

  /// Takes the indices of a ``Heartbeat``.
  mutating func record(
    firstNeeded: LogIndex, firstUncopied: LogIndex, applied: LogIndex, limit: Int, _ state: ReplicationState
  ) {
    // A new leader knows nothing of a voter that has not replied to it, but that voter still has what it had.
    if firstNeeded.previous > .zero { known.firstNeeded = firstNeeded }
    if firstUncopied.previous > .zero { known.firstUncopied = firstUncopied }
    let (firstNeeded, firstUncopied) = known
    if firstNeeded > dropped { dropped = .zero }
    let droppable = state.settings.witnessOverflow == .dropEntries ? applied : min(applied, firstUncopied.previous)
    measure(from: max(firstNeeded, min(dropped, droppable).next), through: applied, state.log)
    if kept.bytes > limit, droppable >= kept.first {
      dropped = droppable
      measure(from: droppable.next, through: applied, state.log)
    }
    released = kept.first.previous
    isFull = kept.bytes > limit
    hasGap = min(dropped, released) >= firstUncopied
  }

  private mutating func measure(from wanted: LogIndex, through last: LogIndex, _ log: RaftLog) {
    let first = min(max(wanted, log.snapshot.last.index.next), last.next)
    if kept.first < log.firstIndex || !(kept.first...kept.last.next).contains(first) {
      kept = (first, first.previous, 0)
    }
    let change =
      log.bytes(after: kept.last, through: last) - log.bytes(after: kept.first.previous, through: first.previous)
    kept = (first, last, kept.bytes + change)
  }
}

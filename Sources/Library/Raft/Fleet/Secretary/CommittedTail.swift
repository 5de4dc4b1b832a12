/// The newest entries that one leader handed to a secretary in one term, and how many of them are committed.
///
/// Within a term a leader only appends, so overlapping batches agree on the entries that they share.
struct CommittedTail: Sendable {
  private(set) var log = RaftLog(after: .zero)
  /// The highest commit index received from the leader.
  private(set) var commit = LogIndex.zero
  /// The most entries kept.
  private let capacity: Int

  init(capacity: Int) { self.capacity = capacity }

  /// The last entry held.
  var end: LogIndex { log.lastIndex }

  /// The last entry that may be fed.
  var lastCommitted: LogIndex { min(commit, end) }

  /// Whether the tail has a position in the log yet.
  var hasStarted: Bool { end > .zero }

  mutating func forget() {
    log.reset(after: .zero)
    commit = .zero
  }

  /// Adds a batch, which must be from the same leader and term as the entries held.
  mutating func addBatch(_ batch: AppendEntries) {
    commit = max(commit, batch.commit)
    if end == log.base.index || batch.previous.index > end { log.reset(after: batch.previous) }
    // A batch for a lagging follower may overlap the tail; only the entries beyond its end are new.
    let known = end - batch.previous.index
    guard known < batch.entries.count else { return }
    log.append(contentsOf: known == 0 ? batch.entries : Array(batch.entries[known...]))
    let excess = end - log.base.index - capacity
    if excess > capacity / 2 { drop(through: log.base.index + excess) }
  }

  /// Drops the entries through `last`, which must be held.
  mutating func drop(through last: LogIndex) { log.removeEntries(through: last) }
}

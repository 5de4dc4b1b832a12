import Raft

/// A log's state without its entries. Every segment's header repeats it, so that earlier segments can be deleted.
struct LogImage: Hashable, Sendable {
  /// Term, vote and commit index.
  var hardState = HardState()
  /// The snapshot that the log continues.
  var snapshot: SnapshotReference
  /// The last entry.
  var end: LogIndex

  /// Applies a write of `count` entries from `first`. Returns the index of the first effective entry, from which the
  /// log is truncated, or nil if there is none.
  ///
  /// Entries that a snapshot already covers are ignored. An empty write may lie beyond the end; see `Write`.
  mutating func applyWrite(first: LogIndex, count: Int) throws(StorageError) -> LogIndex? {
    let covered = snapshot.last.index
    guard count > 0 else {
      guard first > covered, first <= end else { return nil }
      end = first.previous
      return first
    }
    let last = first + (count - 1)
    guard last > covered else { return nil }
    let from = max(first, covered.next)
    guard from <= end.next else { throw .outOfOrder(end: end.rawValue, first: from.rawValue) }
    end = last
    return from
  }

  /// Applies a snapshot. Returns false if it is ignored because it is older than the current one and does not replace
  /// the log.
  mutating func applySnapshot(_ reference: SnapshotReference, replacesLog: Bool) -> Bool {
    guard replacesLog || reference.last.index >= snapshot.last.index else { return false }
    snapshot = reference
    if replacesLog || reference.last.index > end { end = reference.last.index }
    return true
  }
}

/// Identifies a snapshot's file, with the values needed to verify it.
struct SnapshotReference: Hashable, Sendable {
  /// The number in the file's name; never used twice.
  var number: UInt64
  /// The last entry that the snapshot covers.
  var last: LogPosition
  /// The size of the file in bytes.
  var fileBytes: UInt64
  /// A checksum over the file's header and over the checksums of all its chunks.
  var fingerprint: UInt32
}

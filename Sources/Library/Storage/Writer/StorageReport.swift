import Raft

/// A notification from the writer thread to the host.
package enum StorageReport: Sendable {
  /// All writes up to `through` and these snapshots are durable.
  case durable(through: WriteSequence, snapshots: ContiguousArray<SnapshotSave>, space: StorageSpace)
  /// The storage failed permanently; no further reports follow.
  case failed(StorageError)
}

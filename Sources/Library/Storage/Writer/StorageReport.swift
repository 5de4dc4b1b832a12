import Raft

/// What a storage tells its host, from the thread that writes.
package enum StorageReport: Sendable {
  /// All writes up to `through` and these snapshots are durable.
  case durable(through: WriteSequence, snapshots: ContiguousArray<SnapshotSave>, space: StorageSpace)
  /// The storage failed permanently; no further reports follow.
  case failed(StorageError)
}

/// Storage mutants: deliberate mishandling of files, which the checkers must catch.
package enum StorageDefect: Hashable, Sendable, CaseIterable {
  /// Writes are reported durable without an fsync.
  case acknowledgesBeforeSync
  /// The directory is never fsynced.
  case neverSynchronizesDirectory
  /// A sector's content is accepted without verifying its checksum.
  case ignoresChecksums
  /// A failed fsync is retried.
  case retriesFailedSync
  /// The log prefix that a snapshot covers is removed before the snapshot's content is durable.
  case leavesSnapshotUnsynchronized
  /// The log is taken to end before a damaged sector, whatever follows.
  case truncatesAtDamage
}

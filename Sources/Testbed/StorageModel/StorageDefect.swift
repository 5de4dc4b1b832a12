/// Storage mutants: deliberate mishandling of files, which the checkers must catch.
package enum StorageDefect: Hashable, Sendable, CaseIterable {
  /// What was written is reported durable without having been synchronised.
  case acknowledgesBeforeSync
  /// New names are never made durable.
  case neverSynchronizesDirectory
  /// A sector's content is accepted without verifying its checksum.
  case ignoresChecksums
  /// A failed fsync is retried.
  case retriesFailedSync
  /// What a snapshot covers is removed before the snapshot's content is durable.
  case leavesSnapshotUnsynchronized
  /// The log is taken to end before a damaged sector, whatever follows.
  case truncatesAtDamage
}

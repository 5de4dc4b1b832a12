/// A way for a storage to treat its files wrongly: known-bad variants, only there to show that checkers find them.
package enum StorageDefect: Hashable, Sendable, CaseIterable {
  /// What was written is reported durable without having been synchronised.
  case acknowledgesBeforeSync
  /// New names are never made durable.
  case neverSynchronizesDirectory
  /// Whatever stands in a sector is taken for what was written.
  case ignoresChecksums
  /// A synchronisation that failed is tried again.
  case retriesFailedSync
  /// What a snapshot covers is removed before the snapshot's content is durable.
  case leavesSnapshotUnsynchronized
  /// The log is taken to end before a damaged sector, whatever follows.
  case truncatesAtDamage
}

import Raft

/// The result of recovering a storage at startup.
package struct RecoveredStorage: Sendable {
  /// The state to start the node from.
  package var state: DurableState
  /// The bytes of the snapshot; nil while the storage still has its initial snapshot.
  package var snapshot: SnapshotBytes?
  /// The unacknowledged tail that recovery discarded, if any.
  package var discarded: DiscardedTail?

  package init(state: DurableState, snapshot: SnapshotBytes?, discarded: DiscardedTail? = nil) {
    self.state = state
    self.snapshot = snapshot
    self.discarded = discarded
  }
}

/// A write torn by a power loss: some of its sectors never reached the disk.
package struct DiscardedTail: Hashable, Sendable {
  /// The segment's file.
  package var file: String
  /// The byte offset of the log's end after recovery.
  package var offset: Int
}

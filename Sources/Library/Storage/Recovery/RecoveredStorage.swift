import Raft

/// What a start finds in a storage.
package struct RecoveredStorage: Sendable {
  /// The state to start the node from.
  package var state: DurableState
  /// The bytes of the snapshot; nil while the storage still has the one that it was set up with.
  package var snapshot: SnapshotBytes?
  /// The unacknowledged tail that recovery discarded, if any.
  package var discarded: DiscardedTail?

  /// Puts together what a start would find.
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
  /// The offset in bytes at which the log ends now.
  package var offset: Int
}

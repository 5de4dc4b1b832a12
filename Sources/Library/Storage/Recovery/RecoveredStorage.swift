import Raft

/// What a start finds in a storage.
package struct RecoveredStorage: Sendable {
  /// The state to start the node from.
  package var state: DurableState
  /// The bytes of the snapshot; nil while the storage still has the one that it was set up with.
  package var snapshot: SnapshotBytes?
  /// The end of the log that was cut off because nobody was told that it is durable, if there was one.
  package var discarded: DiscardedTail?

  /// Puts together what a start would find.
  package init(state: DurableState, snapshot: SnapshotBytes?, discarded: DiscardedTail? = nil) {
    self.state = state
    self.snapshot = snapshot
    self.discarded = discarded
  }
}

/// A durable write that a loss of power tore: some of its sectors never reached the disk.
package struct DiscardedTail: Hashable, Sendable {
  /// The segment's file.
  package var file: String
  /// The offset in bytes at which the log ends now.
  package var offset: Int
}

import Raft
import RaftStorage

/// A point-in-time copy of a server's state, to be encoded as a snapshot.
///
/// It is an independent value that later commands do not change, so a host may encode it on another thread. It retains
/// what it shares with the server, plus the entries that the server has overwritten or removed since.
package struct FrozenState: Sendable {
  /// The snapshot's metadata.
  package let description: SnapshotDescription
  private let store: any ReplicatedState
  /// Whether it is a witness's, and so not the group's state at its index.
  private let isEmpty: Bool

  init(description: SnapshotDescription, store: any ReplicatedState, isEmpty: Bool = false) {
    (self.description, self.isEmpty) = (description, isEmpty)
    self.store = store
  }

  /// The state, encoded lazily in chunks of this size; the last may be shorter.
  package func parts(of bytes: Int) -> SnapshotWriter { store.snapshot(chunkBytes: bytes) }

  /// A modelled snapshot, which skips the encoding.
  package func modelled(by model: SnapshotModel) -> SnapshotSave {
    let content =
      isEmpty ? SnapshotModel.unshared(store) : model.snapshot(of: store, at: description.last.index)
    return SnapshotSave(description: description, content: content, replacesLog: false)
  }

  /// Why the state could not be read, which invalidates all chunks; nil if there was no error.
  package var failure: StateFailure? { store.failure }

  /// Encodes the snapshot, into a file in `directory` if one is given. Returns nil if `isWanted`, which is polled for
  /// each chunk, returns false. Also returns nil if the state cannot be read, which the server detects itself in its
  /// next turn.
  package func encoded(
    in directory: SnapshotDirectory? = nil, while isWanted: () -> Bool = { true }
  ) throws(StorageError) -> SnapshotSave? {
    var content = SnapshotBuilder(description, in: directory, waitsForDisk: true)
    for chunk in store.snapshot() {
      guard isWanted() else { return nil }
      try content.append(chunk)
    }
    guard store.failure == nil else { return nil }
    return SnapshotSave(description: description, content: try content.finish(), replacesLog: false)
  }
}

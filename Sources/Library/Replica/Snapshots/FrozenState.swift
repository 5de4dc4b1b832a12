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

  init(description: SnapshotDescription, store: any ReplicatedState) {
    self.description = description
    self.store = store
  }

  /// The state as bytes in parts of a size, each made when it is asked for; the last may be shorter.
  package func parts(of bytes: Int) -> SnapshotWriter { store.snapshot(chunkBytes: bytes) }

  /// The snapshot by a model, which encodes nothing.
  package func modelled(by model: SnapshotModel) -> SnapshotSave {
    SnapshotSave(
      description: description, content: model.snapshot(of: store, at: description.last.index), replacesLog: false)
  }

  /// Why the state could not be read, which makes all parts worthless; nil while they can.
  package var failure: StateFailure? { store.failure }

  /// The snapshot, which is written to a directory, if there is one; nil when it is no longer wanted, which is asked for each chunk, or
  /// when the state cannot be read, which the server finds out at its next turn, too.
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

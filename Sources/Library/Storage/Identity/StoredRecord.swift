import Raft

/// An item in a member's storage.
package enum StoredRecord: Hashable, Sendable, CustomStringConvertible {
  /// Term, vote and commit index.
  case hardState
  /// The snapshot's metadata.
  case snapshotDescription
  /// The snapshot's bytes.
  case snapshot
  /// The log entry at an index.
  case entry(LogIndex)

  package var description: String {
    switch self {
    case .hardState: "the hard state"
    case .snapshotDescription: "the description of the snapshot"
    case .snapshot: "the snapshot"
    case .entry(let index): "the entry at index \(index)"
    }
  }
}

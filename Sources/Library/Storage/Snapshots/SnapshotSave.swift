import Raft

/// A snapshot to make durable, in order with the writes: after it, recovery needs no entry that it covers.
package struct SnapshotSave: Sendable {
  /// The snapshot's metadata.
  package var description: SnapshotDescription
  /// Its bytes.
  package var content: SnapshotBytes
  /// Whether it came from the leader and replaces the whole log.
  package var replacesLog: Bool

  package init(description: SnapshotDescription, content: SnapshotBytes, replacesLog: Bool) {
    self.description = description
    self.content = content
    self.replacesLog = replacesLog
  }

  /// Creates a snapshot to be saved from bytes in one piece.
  package init(description: SnapshotDescription, bytes: [UInt8], replacesLog: Bool) {
    self.init(description: description, content: SnapshotBytes(bytes), replacesLog: replacesLog)
  }

  /// Its bytes in one array, see ``SnapshotBytes/joined``.
  package var bytes: [UInt8] { get throws(StorageError) { try content.joined } }
}

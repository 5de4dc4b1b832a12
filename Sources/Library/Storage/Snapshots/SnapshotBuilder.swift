import Raft

/// Collects a snapshot's parts in a file, so that a large snapshot is never entirely in memory.
///
/// A caller that may block on the disk writes all bytes there, which detects a full disk before the log is involved.
/// Other callers keep small snapshots in memory.
package struct SnapshotBuilder: Sendable {
  private let description: SnapshotDescription
  private let directory: SnapshotDirectory?
  private let waitsForDisk: Bool
  private var memory = SnapshotBytes()
  private var draft: SnapshotDraft?

  /// Begins a snapshot. Without a directory all of it stays in memory.
  package init(_ description: SnapshotDescription, in directory: SnapshotDirectory?, waitsForDisk: Bool) {
    self.description = description
    self.directory = directory
    self.waitsForDisk = waitsForDisk
  }

  /// The number of bytes appended.
  package var count: Int { draft?.count ?? memory.count }

  package mutating func append(_ bytes: [UInt8]) throws(StorageError) {
    guard draft == nil else { return try draft!.append(bytes) }
    memory.append(bytes)
    guard let directory, waitsForDisk || directory.isLarge(memory.count) else { return }
    var draft = SnapshotDraft(description, try directory.makeFile(), waitsForDisk: waitsForDisk)
    var place = 0
    while place < memory.count {
      let part = try memory.part(from: place, limit: 1 << 20)
      try draft.append(part)
      place += part.count
    }
    self.draft = draft
    memory = SnapshotBytes()
  }

  /// Completes the snapshot and returns its bytes.
  package mutating func finish() throws(StorageError) -> SnapshotBytes { try draft?.finish() ?? memory }
}

/// A member's log directory, to which snapshots are written as they are encoded or received.
package final class SnapshotDirectory: Hashable, Sendable {
  /// The maximum size in bytes of a received or recovered snapshot that is kept in memory. A larger one is only in its
  /// file.
  package static let mostInMemory = 16 << 20

  private let files: DiskFiles
  private let mostInMemory: Int

  package init(_ files: DiskFiles, mostInMemory: Int = SnapshotDirectory.mostInMemory) {
    self.files = files
    self.mostInMemory = mostInMemory
  }

  /// Whether this size exceeds the in-memory limit.
  func isLarge(_ bytes: Int) -> Bool { bytes > mostInMemory }

  /// Creates a file for one snapshot. Its name is random, so a node that exits after its successor has started cannot
  /// remove the successor's files.
  func makeFile() throws(StorageError) -> SnapshotDraft.File {
    let name = FileName.draft + hex(UInt64.random(in: 0 ... .max), digits: 16)
    return SnapshotDraft.File(try files.create(name), in: files)
  }

  package static func == (left: SnapshotDirectory, right: SnapshotDirectory) -> Bool { left === right }

  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

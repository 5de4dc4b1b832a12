/// The directory of a member's log, in which snapshots are written while they are made or come.
package final class SnapshotDirectory: Hashable, Sendable {
  /// How many bytes of a snapshot that comes from the leader, or that a start finds, stay in memory. What has more is in a file alone.
  package static let mostInMemory = 16 << 20

  private let files: DiskFiles
  private let mostInMemory: Int

  /// Has snapshots written to a directory.
  package init(_ files: DiskFiles, mostInMemory: Int = SnapshotDirectory.mostInMemory) {
    self.files = files
    self.mostInMemory = mostInMemory
  }

  /// Whether this size exceeds the in-memory limit.
  func isLarge(_ bytes: Int) -> Bool { bytes > mostInMemory }

  /// Makes a file for one snapshot. Its name is drawn: a node that ends while its successor has started removes none of that one's files.
  func makeFile() throws(StorageError) -> SnapshotDraft.File {
    let name = FileName.draft + hex(UInt64.random(in: 0 ... .max), digits: 16)
    return SnapshotDraft.File(try files.create(name), in: files)
  }

  /// Whether both are the same object.
  package static func == (left: SnapshotDirectory, right: SnapshotDirectory) -> Bool { left === right }

  /// Hashes which object it is.
  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

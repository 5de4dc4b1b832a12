import Raft
import RaftStorage

/// The storage of a member that does not run, read without changing anything. The member cannot start as long as the
/// value is there.
package struct StoppedStorage<Files: FileSystem>: Sendable {
  /// Whose storage it is.
  package let identity: StorageIdentity
  /// What a start would find.
  package let recovered: RecoveredStorage
  private let lock: Files.File

  /// Reads a storage; throws ``StorageError/locked(path:)`` when its member runs, and a ``StorageOpenError`` when a start
  /// would be refused.
  package init(in files: inout Files) throws(StorageError) {
    // Before the lock, which would make a file in a directory that is no storage.
    guard let identity = try IdentityFile.read(&files) else {
      throw .damaged(FileName.identity, 0, found: "no such file", expected: "the identity of a storage")
    }
    self.identity = identity
    lock = try files.lock(FileName.lock)
    recovered = try LogReading.all(try files.list(), identity: identity, .read, in: &files).recovered
  }

  /// The last entry of the log.
  package var last: LogPosition {
    let state = recovered.state
    guard let entry = state.entries.last else { return state.snapshot.last }
    return LogPosition(index: state.snapshot.last.index + state.entries.count, term: entry.term)
  }
}

import Raft

/// The storage of a stopped member, read without modifying it. The member cannot start while this value exists, because
/// it holds the storage's lock.
package struct StoppedStorage<Files: FileSystem>: Sendable {
  /// The identity of the member that owns the storage.
  package let identity: StorageIdentity
  /// The state that the member would recover at startup.
  package let recovered: RecoveredStorage
  private let lock: Files.File

  /// Reads the storage. Throws ``StorageError/locked(path:)`` if its member is running, and a ``StorageOpenError`` if
  /// the member would reject it at startup.
  package init(in files: inout Files) throws(StorageError) {
    // Checked before locking, which would create a file in a directory that is not a member's storage.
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

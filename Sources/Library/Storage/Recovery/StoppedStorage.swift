import Raft

/// The storage of a member that does not run, read without changing anything. The member cannot start as long as the
/// value is there.
package struct StoppedStorage<Files: FileSystem>: Sendable {
  /// Whose storage it is.
  package let identity: StorageIdentity
  /// What a start would find.
  package let recovered: RecoveredStorage
  private let lock: Files.File

  /// Reads a storage; throws ``StorageError/locked(path:)`` when its member runs, and a ``StorageRefusal`` when a start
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

extension LogReading {
  /// Reads a whole storage, whose files have these names.
  static func all(
    _ names: [String], identity: StorageIdentity, _ access: FileAccess, in files: inout Files
  ) throws(StorageError) -> (reading: LogReading, recovered: RecoveredStorage) {
    let headers = try SegmentHeader.all(names, identity: identity, in: &files)
    var reading = LogReading(headers[0].image, access)
    for (place, header) in headers.enumerated() {
      try reading.read(header, next: place + 1 < headers.count ? headers[place + 1] : nil, in: &files)
    }
    let image = reading.replay.image
    let entries = try reading.replay.entriesAfterSnapshot(in: headers[0].name)
    let snapshot = try SnapshotFile.read(image.snapshot, of: names, in: &files)
    let state = DurableState(hardState: image.hardState, snapshot: snapshot.description, entries: entries)
    return (reading, RecoveredStorage(state: state, snapshot: snapshot.content, discarded: reading.discarded))
  }
}

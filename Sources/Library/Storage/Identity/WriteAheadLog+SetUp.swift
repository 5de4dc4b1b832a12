import Raft

/// Initialising a data directory.
extension WriteAheadLog {
  /// The directory's storage identity; nil if it was never set up.
  package static func identity(in files: Files) throws(StorageError) -> StorageIdentity? {
    var files = files
    return try IdentityFile.read(&files)
  }

  /// Sets up an empty directory for a new member, or redoes a setup that a crash interrupted.
  ///
  /// Throws ``StorageOpenError/alreadySetUp(_:)`` or ``StorageOpenError/foreignDirectory(path:found:)`` if the
  /// directory contains anything else: storage is never reinitialised.
  package static func setUp(
    _ files: Files, identity: StorageIdentity, bootstrap: Configuration, settings: StorageSettings
  ) throws(StorageError) {
    var files = files
    try setUp(in: &files, identity: identity, bootstrap: bootstrap, settings: settings)
  }

  /// Sets up a file system with value semantics in place.
  package static func setUp(
    in files: inout Files, identity: StorageIdentity, bootstrap: Configuration, settings: StorageSettings
  ) throws(StorageError) {
    let lock = try beginSetUp(in: &files, identity)
    defer { withExtendedLifetime(lock) {} }
    let snapshot = try SnapshotFile.setUp(bootstrap, number: 1, in: &files)
    try endSetUp(in: &files, identity, LogImage(snapshot: snapshot, end: .zero), settings)
  }

  /// Sets up an empty directory for a member of a group that starts from an existing state, which is stored as its
  /// latest snapshot. `term` is the highest known term of the log that the state comes from.
  package static func setUp<Source: StateSource>(
    in files: inout Files, identity: StorageIdentity, from state: SnapshotDescription, term: Term,
    _ content: inout Source, settings: StorageSettings
  ) throws(StorageError) {
    let lock = try beginSetUp(in: &files, identity)
    defer { withExtendedLifetime(lock) {} }
    let snapshot = try SnapshotFile.write(state, number: 1, &content, in: &files)
    let image = LogImage(
      hardState: HardState(term: max(term, state.last.term), vote: nil, commit: state.last.index), snapshot: snapshot,
      end: state.last.index)
    try endSetUp(in: &files, identity, image, settings)
  }

  /// Clears the remains of an interrupted set-up, marks a new one as in progress, and returns the lock.
  private static func beginSetUp(
    in files: inout Files, _ identity: StorageIdentity
  ) throws(StorageError) -> Files.File {
    let lock = try files.lock(FileName.lock)
    if let found = try IdentityFile.read(&files) { throw .refused(.alreadySetUp(found)) }
    let names = try files.list().filter { $0 != FileName.lock }
    let isUnfinished = names.contains(FileName.unfinishedIdentity)
    if let foreign = names.first(where: { !isUnfinished || !FileName.isOurs($0) }) {
      throw .refused(.foreignDirectory(path: files.path, found: foreign))
    }
    // The in-progress marker is removed last.
    for name in names where name != FileName.unfinishedIdentity { try files.remove(name) }
    if isUnfinished {
      try files.synchronizeDirectory()
      try files.remove(FileName.unfinishedIdentity)
    }
    let file = try files.create(FileName.unfinishedIdentity)
    try files.writeAll(IdentityFile.encode(identity), to: file, at: 0)
    try files.synchronize(file)
    try files.synchronizeDirectory()
    return lock
  }

  /// Creates the first segment after the snapshot, and marks the setup as complete.
  private static func endSetUp(
    in files: inout Files, _ identity: StorageIdentity, _ image: LogImage, _ settings: StorageSettings
  ) throws(StorageError) {
    let header = SegmentHeader(
      number: 1, sectors: max(2, settings.segmentBytes / Sector.bytes), lastBatch: 0, identity: identity, image: image)
    _ = try header.create(from: nil, in: &files)
    try files.rename(FileName.unfinishedIdentity, to: FileName.identity)
    try files.synchronizeDirectory()
  }
}

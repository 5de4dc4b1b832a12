import Raft

/// Recovery: reads the durable state, and rejects corrupt storage.
extension WriteAheadLog {
  /// Opens and recovers a member's storage, which must have the given `identity`.
  ///
  /// Throws a ``StorageOpenError`` if the storage has another identity, is corrupt or is marked as rejected, and
  /// ``StorageError/locked(path:)`` if another process has it open.
  package static func open(
    _ files: Files, identity: StorageIdentity, settings: StorageSettings
  ) throws(StorageError) -> (log: WriteAheadLog, recovered: RecoveredStorage) {
    var files = files
    return try open(in: &files, identity: identity, settings: settings)
  }

  /// Opens a file system with value semantics in place. If this throws, `files` keeps the changes made so far.
  package static func open(
    in files: inout Files, identity: StorageIdentity, settings: StorageSettings
  ) throws(StorageError) -> (log: WriteAheadLog, recovered: RecoveredStorage) {
    let lock = try files.lock(FileName.lock)
    let found = try IdentityFile.read(&files)
    do throws(StorageOpenError) {
      try StorageIdentity.recover(expected: identity, found: found)
    } catch {
      throw .refused(error)
    }
    let names = try files.list()
    try RejectionMarker.check(names, in: &files)
    let (reading, recovered) = try LogReading.all(names, identity: identity, .write, in: &files)
    let image = reading.replay.image
    // The recovered data may be only in the page cache, if the previous process was killed before its fsync completed.
    // It must be durable before any peer or client learns of it.
    try reading.makeDurable(in: &files)
    try files.synchronizeDirectory()
    try removeLeftovers(names, keeping: image.snapshot, in: &files)
    let log = WriteAheadLog(
      files: files, lock: lock, identity: identity, settings: settings, image: image, segments: reading.segments,
      current: reading.current!, place: reading.place, lastBatch: reading.lastBatch, nextBatch: reading.highestSeen + 1,
      nextSnapshot: names.compactMap(SnapshotFile.number).reduce(image.snapshot.number, max) + 1)
    return (log, recovered)
  }

  /// Removes unreferenced files left by interrupted operations.
  private static func removeLeftovers(
    _ names: [String], keeping snapshot: SnapshotReference, in files: inout Files
  ) throws(StorageError) {
    let unfinished = [FileName.unfinishedSegment, FileName.unfinishedSnapshot, FileName.unfinishedIdentity]
    var isChanged = false
    for name in names {
      let isOld = SnapshotFile.number(name).map { $0 != snapshot.number } ?? false
      guard isOld || unfinished.contains(name) || name.hasPrefix(FileName.spare) else { continue }
      try files.remove(name)
      isChanged = true
    }
    if isChanged { try files.synchronizeDirectory() }
  }
}

extension SegmentHeader {
  /// The headers of all segments, oldest first; their numbers must have no gap.
  static func all<Files: FileSystem>(
    _ names: [String], identity: StorageIdentity, in files: inout Files
  ) throws(StorageError) -> [SegmentHeader] {
    var headers: [SegmentHeader] = []
    for name in names {
      guard let number = SegmentHeader.number(name) else { continue }
      if let earlier = headers.last, earlier.number + 1 != number {
        throw .damaged(name, 0, found: "segment \(number) after \(earlier.number)", expected: "\(earlier.number + 1)")
      }
      headers.append(try read(name, number: number, identity: identity, in: &files))
    }
    guard !headers.isEmpty else {
      throw .damaged(files.path, 0, found: "no segment of a log", expected: "at least one")
    }
    return headers
  }

  /// Reads and verifies a segment's header, and checks the file's length against it.
  static func read<Files: FileSystem>(
    _ name: String, number: UInt64, identity: StorageIdentity?, in files: inout Files
  ) throws(StorageError) -> SegmentHeader {
    let file = try files.open(name, .read)
    let bytes = try files.bytes(of: file, limit: Sector.bytes)
    let header = try SegmentHeader(bytes, of: name, number: number, identity: identity)
    let size = try files.size(of: file)
    guard size >= header.sectors * Sector.bytes else {
      throw .damaged(
        name, size, found: "the end of the file", expected: "\(header.sectors * Sector.bytes) bytes, as its header says"
      )
    }
    return header
  }
}

extension SnapshotFile {
  /// Reads the snapshot that the log refers to.
  static func read<Files: FileSystem>(
    _ reference: SnapshotReference, of names: [String], in files: inout Files
  ) throws(StorageError) -> ReadSnapshot {
    let name = name(reference.number)
    guard names.contains(name) else {
      throw .damaged(name, 0, found: "no such file", expected: "the snapshot up to \(reference.last)")
    }
    let snapshot = try read(name, in: &files)
    guard snapshot.reference == reference else {
      throw .damaged(
        name, 0,
        found: "snapshot \(snapshot.reference.number) up to \(snapshot.reference.last), "
          + "checksum 0x\(hex(snapshot.reference.fingerprint))",
        expected:
          "\(reference.number) up to \(reference.last), checksum 0x\(hex(reference.fingerprint)), as the log says")
    }
    return snapshot
  }
}

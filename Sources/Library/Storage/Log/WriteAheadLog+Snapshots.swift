import Raft

/// Snapshots: each has its own file, and takes effect through a marker in the log.
extension WriteAheadLog {
  /// Writes the next part of a snapshot, and returns the snapshot once it is complete and durable.
  func advanceSnapshots() throws(StorageError) -> SnapshotSave? {
    if staging == nil {
      guard !waitingSnapshots.isEmpty else { return nil }
      staging = try SnapshotStaging(waitingSnapshots.removeFirst(), number: nextSnapshot, in: &files)
      nextSnapshot += 1
    }
    guard try staging!.advance(by: settings.snapshotChunkBytes, in: &files) else { return nil }
    let (save, reference) = (staging!.save, try staging!.finish(in: &files))
    staging = nil
    let replaced = batch.image.snapshot.number
    guard batch.image.applySnapshot(reference, replacesLog: save.replacesLog) else {
      try files.remove(SnapshotFile.name(reference.number))
      return save
    }
    if batch.image.end == reference.last.index { batch.effect.recordReplacement() }
    batch.buffer.put(reference, replacesLog: save.replacesLog)
    try writeBatch()
    // Recovery needed the old snapshot and segments until the marker was durable.
    try files.remove(SnapshotFile.name(replaced))
    try files.synchronizeDirectory()
    try retireSegments()
    return save
  }
}

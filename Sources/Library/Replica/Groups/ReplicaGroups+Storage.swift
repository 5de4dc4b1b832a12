import Raft
import RaftStorage

/// The shared log: one write for each turn, completions, snapshots and compaction.
extension ReplicaGroups {
  /// Handles a report from the writer of the shared log.
  package mutating func receive(_ report: StorageReport, at now: Instant) {
    switch report {
    case .durable(let through, let snapshots, let space):
      for save in snapshots { log.wasShortened(to: save.content.count) }
      completeWrites(through: runs(.completesNextWrite) ? WriteSequence(through.rawValue + 1) : through, at: now)
      if space.isAmple != hasFreeSpace { setFreeSpace(space.isAmple, at: now) }
    case .failed(let error): failStorage(error, at: now)
    }
  }

  /// Handles the result of one of `effects.jobs`.
  package mutating func complete(_ output: EncodingJob.Output, at now: Instant) {
    guard !hasFailed else { return }
    switch output {
    case .group(let group, let save, let section):
      do throws(StorageError) {
        try log.add(save, as: section, of: group)
      } catch {
        return failStorage(error, at: now)
      }
      touch(index(of: group))
    case .abandoned(let group):
      server(of: group).pointee.snapshotGivenUp()
      touch(index(of: group))
    case .sharedLog(var save):
      if runs(.compactsTooFar) { save.description.last.index = log.last }
      effects.snapshots.append(save)
    case .failed(let error): failStorage(error, at: now)
    }
  }

  /// Submits what all groups wrote in this turn, and starts a compaction when the log is long.
  mutating func submitWrite(at now: Instant) {
    guard !hasFailed, let write = log.takeWrite() else { return }
    effects.writes.append(write)
    if runs(.acknowledgesAtSubmission) { completeWrites(through: write.sequence, at: now) }
    if let (description, states) = log.shorten(beyond: compactionBytes) {
      effects.jobs.append(.sharedLog(description, states))
    }
  }

  private mutating func completeWrites(through write: WriteSequence, at now: Instant) {
    while let request = log.popDurable(through: write) {
      let server = server(of: request.group)
      if let write = request.through { server.pointee.writesCompleted(through: write, at: now) }
      if let save = request.snapshot { server.pointee.snapshotSaved(save, at: now) }
      touch(index(of: request.group))
    }
  }

  private mutating func setFreeSpace(_ isAmple: Bool, at now: Instant) {
    hasFreeSpace = isAmple
    for index in groups.indices {
      // A leader may have to transfer leadership, even a quiescent one.
      if groups[index].server.pointee.leader == id { wake(index, at: now) }
      groups[index].server.pointee.setStorageNearlyFull(!isAmple, at: now)
      if !groups[index].isQuiescent { touch(index) }
    }
  }

  /// Stops every group, since it is unknown which writes to the shared log are durable.
  mutating func failStorage(_ error: StorageError, at now: Instant) {
    hasFailed = true
    for index in groups.indices { groups[index].server.pointee.writeFailed(at: now) }
    if effects.failure == nil { effects.failure = "the log of the groups failed: \(error)" }
  }
}

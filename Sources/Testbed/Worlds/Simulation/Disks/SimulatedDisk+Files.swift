import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel

/// File-backed disks.
extension SimulatedDisk {
  /// How a durable write on files ended.
  enum FileWriteEnd {
    case durable
    case powerLost(FileOperation)
    case failed(StorageError)
  }

  /// Executes the in-flight durable write on the files.
  mutating func write(
    on files: FileDisk, _ sequence: inout WriteSequence, _ saves: inout ContiguousArray<SnapshotSave>,
    _ counts: inout StorageCounts
  ) -> FileWriteEnd {
    do throws(StorageError) {
      let flushed = try files.write(inFlight, &contents, &counts)
      sequence = flushed.through
      if let save = flushed.snapshot { saves.append(save) }
      completeInFlight(isStaging: files.isStaging)
      isNearlyFull = files.isNearlyFull
      return .durable
    } catch {
      forgetPending()
      if let operation = files.base.powerFailedIn {
        counts.crashes[operation, default: 0] += 1
        return .powerLost(operation)
      }
      return .failed(error)
    }
  }

  /// Simulates a power loss, possibly in the middle of a log operation.
  mutating func crash(
    _ files: FileDisk, _ random: inout RandomSource, _ counts: inout StorageCounts
  ) -> DiskTail? {
    defer { resetAfterCrash() }
    let hasNothing = isIdle && !hasWork
    var tail = hasNothing || hasFailed || files.base.isOff ? nil : nextTail
    if tail == .torn {
      files.disarm()
      files.base.powerFailsAt = files.base.operations + Int(random.next(below: 12))
      var (sequence, saves) = (WriteSequence(0), ContiguousArray<SnapshotSave>())
      // The whole write may have reached the medium without being acknowledged.
      if case .durable = write(on: files, &sequence, &saves, &counts) { tail = nil }
    }
    files.losePower(&random)
    return tail
  }

  /// Reads the files at startup; returns the recovered state and any violation in it.
  mutating func start(
    from files: FileDisk, _ random: inout RandomSource, _ counts: inout StorageCounts
  ) throws(StorageError) -> (recovered: RecoveredStorage, breach: String?) {
    let (candidates, isFlipped) = ([contents] + files.unreported, files.isFlipped)
    let recovered = try files.start(&random, &counts)
    guard let found = candidates.first(where: { $0.equals(recovered) }) else {
      return (recovered, SimulatedDisk.breach(recovered, candidates))
    }
    if isFlipped { counts.flipsWithoutHarm += 1 }
    contents = found
    return (recovered, nil)
  }

  /// Checks what recovery would find if the power failed now, and describes the violation, if any.
  func look(at files: FileDisk, _ random: inout RandomSource) -> String? {
    let candidates = [contents] + files.unreported
    // Fsynced data alone must suffice for recovery.
    let survival = files.unreported.isEmpty ? MemoryFiles.Survival.none : .drawn
    do throws(StorageError) {
      let recovered = try files.afterPowerLoss(survival, &random)
      return candidates.contains { $0.equals(recovered) } ? nil : SimulatedDisk.breach(recovered, candidates)
    } catch {
      return "a start is refused: \(error)"
    }
  }

  private static func breach(_ recovered: RecoveredStorage, _ candidates: [DiskContents]) -> String {
    let state = recovered.state
    let end = state.snapshot.last.index + state.entries.count
    if let expected = candidates.first(where: { $0.hasShape(of: recovered) }) {
      let place = zip(state.entries, expected.entries).enumerated().first { $0.element.0 != $0.element.1 }?.offset
      let what = place.map { "entry at \(state.snapshot.last.index + $0 + 1)" } ?? "snapshot"
      return "a start finds another \(what) than was written"
    }
    return
      "a start finds \(state.hardState), a snapshot up to \(state.snapshot.last) and entries up to \(end); expected "
      + candidates.map {
        "\($0.hardState), a snapshot up to \($0.description.last) and entries up to \($0.base + $0.entries.count)"
      }.joined(separator: ", or ")
  }
}

extension DiskContents {
  /// Whether recovery found exactly these contents.
  func equals(_ recovered: RecoveredStorage) -> Bool {
    hasShape(of: recovered) && (try? recovered.snapshot?.joined) == snapshot
      && recovered.state.entries.elementsEqual(entries)
  }

  /// Whether at most the bytes of the snapshot and of entries differ.
  fileprivate func hasShape(of recovered: RecoveredStorage) -> Bool {
    recovered.state.hardState == hardState && recovered.state.snapshot == description
      && recovered.state.entries.count == entries.count
  }

  /// Stores the writes among requests, in order, without the snapshots.
  mutating func storeWrites(of requests: ContiguousArray<SimulatedDisk.Request>) {
    for request in requests {
      if case .write = request { store(request) }
    }
  }
}

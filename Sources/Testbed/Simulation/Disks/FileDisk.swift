import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel

/// A disk of files: the real write-ahead log, on files in memory that lose power.
///
/// The records of a ``SimulatedDisk`` are the reference model: the files must hold what was reported durable, plus at most an
/// interrupted write.
///
/// It is an object so that disks of records, of which there may be thousands, stay small.
final class FileDisk {
  typealias Log = WriteAheadLog<DefectiveFiles>

  private let identity: StorageIdentity
  private let settings: StorageSettings
  /// The log while the machine is up, and the files while it is down.
  private var log: Log?
  private var closedFiles: DefectiveFiles
  /// The states, other than the one reported durable, that recovery may find, oldest first.
  private(set) var unreported: [DiskContents] = []
  /// Snapshots that the log has taken and that are not durable yet.
  private var staged: [SnapshotSave] = []
  /// Whether a bit has flipped since the last start.
  private(set) var isFlipped = false
  /// Whether the log found only its reserve left after the last durable write.
  private(set) var isNearlyFull = false

  /// Sets the storage of a member up and opens it; a defect shows from then on.
  init(
    _ identity: StorageIdentity, bootstrap: Configuration, settings: StorageSettings, defect: StorageDefect?
  ) throws(StorageError) {
    self.identity = identity
    self.settings = settings
    var files = DefectiveFiles()
    try Log.setUp(in: &files, identity: identity, bootstrap: bootstrap, settings: settings)
    files.defect = defect
    closedFiles = files
    log = try Log.open(in: &files, identity: identity, settings: settings).log
  }

  /// The files as they are.
  var base: MemoryFiles {
    get { log?.files.base ?? closedFiles.base }
    set { if let log { log.files.base = newValue } else { closedFiles.base = newValue } }
  }

  // MARK: Writing

  /// Whether a snapshot is being written: the next durable write goes on with it.
  var isStaging: Bool { log?.isStaging ?? false }

  /// Makes requests durable as the thread that writes a real log does: all writes in one batch, then a part of the
  /// snapshot that is next. `contents` is what was reported durable.
  func write(
    _ requests: ContiguousArray<SimulatedDisk.Request>, _ contents: inout DiskContents, _ counts: inout StorageCounts
  ) throws(StorageError) -> Log.Flushed {
    guard let log else { throw .failedBefore }
    let segments = log.segmentNumbers
    for request in requests {
      switch request {
      case .write(let write): try log.append(write)
      case .snapshot(let save):
        try log.append(save)
        staged.append(save)
      }
    }
    let flushed: Log.Flushed
    do throws(StorageError) {
      flushed = try log.flush()
    } catch {
      recordUnreportedStates(of: requests, beyond: contents)
      throw error
    }
    contents.storeWrites(of: requests)
    if let save = flushed.snapshot {
      contents.store(.snapshot(save))
      staged.removeFirst()
      counts.snapshotsPlaced += 1
    }
    if isStaging { counts.snapshotsContinued += 1 }
    isNearlyFull = try !log.maintain().isAmple
    if isNearlyFull { counts.nearlyFull += 1 }
    counts.segmentsStarted += Int(log.segmentNumbers.upperBound - segments.upperBound)
    counts.segmentsRetired += Int(log.segmentNumbers.lowerBound - segments.lowerBound)
    return flushed
  }

  /// Records what recovery may find after an interrupted fsync: all its writes, and then the next snapshot.
  private func recordUnreportedStates(
    of requests: ContiguousArray<SimulatedDisk.Request>, beyond contents: DiskContents
  ) {
    var reached = contents
    reached.storeWrites(of: requests)
    unreported.append(reached)
    guard let save = staged.first else { return }
    reached.store(.snapshot(save))
    unreported.append(reached)
  }

  // MARK: Power

  /// The machine loses power, or only its process is killed: a draw.
  func losePower(_ random: inout RandomSource) {
    closedFiles = FileDisk.afterPowerLoss(log?.files ?? closedFiles, &random)
    log = nil
    staged.removeAll()
  }

  private static func afterPowerLoss(_ files: DefectiveFiles, _ random: inout RandomSource) -> DefectiveFiles {
    let survivals: [MemoryFiles.Survival] = [.none, .all, .drawn, .drawn, .drawn, .drawn]
    let survival = survivals[Int(random.next(below: UInt64(survivals.count)))]
    return DefectiveFiles(files.base.afterPowerLoss(survival, &random), defect: files.defect)
  }

  /// Reads the storage for a start. Now and then the power fails during the start as well, and it is tried again.
  func start(
    _ random: inout RandomSource, _ counts: inout StorageCounts
  ) throws(StorageError) -> RecoveredStorage {
    if random.nextBool(probability: 0.2) {
      closedFiles.base.powerFailsAt = closedFiles.base.operations + Int(random.next(below: 6))
      do throws(StorageError) {
        return try open()
      } catch {
        guard closedFiles.base.isOff else { throw error }
        counts.startsInterrupted += 1
        closedFiles = FileDisk.afterPowerLoss(closedFiles, &random)
      }
    }
    return try open()
  }

  private func open() throws(StorageError) -> RecoveredStorage {
    let (log, recovered) = try Log.open(in: &closedFiles, identity: identity, settings: settings)
    log.files.base.powerFailsAt = nil
    self.log = log
    // The log has them, and would copy them at its first write.
    closedFiles = DefectiveFiles()
    unreported.removeAll()
    isFlipped = false
    return recovered
  }

  /// What a start would find now if the power failed; the log goes on.
  func afterPowerLoss(
    _ survival: MemoryFiles.Survival, _ random: inout RandomSource
  ) throws(StorageError) -> RecoveredStorage {
    let files = log?.files ?? closedFiles
    var found = DefectiveFiles(files.base.afterPowerLoss(survival, &random), defect: files.defect)
    return try Log.open(in: &found, identity: identity, settings: settings).recovered
  }

  // MARK: Faults

  /// Makes an operation of the next durable writes fail, or leaves no room for a file to grow; nothing when that is so.
  func armFailure(_ random: inout RandomSource) {
    guard base.faults.isEmpty, base.capacity == .max else { return }
    if random.nextBool(probability: 0.25) {
      base.capacity = base.usedBytes
    } else {
      base.faults = [(at: base.operations + Int(random.next(below: 8)), fault: .failure)]
    }
  }

  /// Forgets faults that did not fire.
  func disarm() {
    base.faults = []
    base.capacity = .max
    base.powerFailsAt = nil
    base.isUnreadable = false
  }

  /// Flips one bit of a file that a start reads; false when there is none.
  func flipBit(_ random: inout RandomSource) -> Bool {
    guard base.damageAnything(&random) != nil else { return false }
    isFlipped = true
    return true
  }

  /// Loses everything; the machine is down.
  func wipe() {
    closedFiles.base = MemoryFiles()
    unreported.removeAll()
  }
}

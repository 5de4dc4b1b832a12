import Raft
import RaftKeyValue
import RaftStorage
import RaftStorageModel

/// A file-backed disk: the real write-ahead log, on in-memory files that simulate power loss.
///
/// The records of a ``SimulatedDisk`` are the reference model: the files must hold what was reported durable, plus at most an
/// interrupted write.
///
/// It is a class so that record-based disks, of which there may be thousands, stay small.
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
  /// Whether only the log's reserve was free after the last durable write.
  private(set) var isNearlyFull = false

  /// Initialises and opens a member's storage. `defect` takes effect after initialisation.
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

  /// The underlying files.
  var base: MemoryFiles {
    get { log?.files.base ?? closedFiles.base }
    set { if let log { log.files.base = newValue } else { closedFiles.base = newValue } }
  }

  // MARK: Writing

  /// Whether a snapshot is being written, which the next durable write continues.
  var isStaging: Bool { log?.isStaging ?? false }

  /// Makes requests durable like a real log's writer thread: all writes in one batch, then a part of the next snapshot.
  /// `contents` is the state that was reported durable.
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

  /// Simulates either a power loss or a process kill, chosen at random.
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

  /// Opens the storage at startup. Sometimes the power also fails during recovery, which is then retried.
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
    // The log owns the files; a second reference would trigger a copy on its first write.
    closedFiles = DefectiveFiles()
    unreported.removeAll()
    isFlipped = false
    return recovered
  }

  /// What recovery would find if the power failed now. The running log is not affected.
  func afterPowerLoss(
    _ survival: MemoryFiles.Survival, _ random: inout RandomSource
  ) throws(StorageError) -> RecoveredStorage {
    let files = log?.files ?? closedFiles
    var found = DefectiveFiles(files.base.afterPowerLoss(survival, &random), defect: files.defect)
    return try Log.open(in: &found, identity: identity, settings: settings).recovered
  }

  // MARK: Faults

  /// Makes an upcoming file operation fail, or leaves no free space. Does nothing if such a fault is already armed.
  func armFailure(_ random: inout RandomSource) {
    guard base.faults.isEmpty, base.capacity == .max else { return }
    if random.nextBool(probability: 0.25) {
      base.capacity = base.usedBytes
    } else {
      base.faults = [(at: base.operations + Int(random.next(below: 8)), fault: .failure)]
    }
  }

  /// Clears armed faults that have not fired.
  func disarm() {
    base.faults = []
    base.capacity = .max
    base.powerFailsAt = nil
    base.isUnreadable = false
  }

  /// Flips one bit of a file that recovery reads; false if there is no such file.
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

import Glibc
import Raft
import RaftNodeConfig
import RaftStorage
import RaftSystem

/// A member's log, on the kind of storage that its configuration selects.
enum OpenedLog {
  /// A killed process loses nothing that it wrote.
  case disk(WriteAheadLog<DiskFiles>)
  /// It loses its unsynced writes; for tests.
  case volatile(WriteAheadLog<VolatileFiles>)
  /// Custom storage decides what a killed process loses.
  case foreign(CustomLog)

  /// Opens and recovers a member's log in its directory; a first start `creates` it.
  static func open(
    _ configuration: NodeConfiguration, in data: String, creates: Bool
  ) throws(NodeStartError) -> (log: OpenedLog, recovered: RecoveredStorage) {
    if creates, mkdir(data, 0o755) != 0, errno != EEXIST {
      throw .configuration("data: cannot make \(data): \(SystemError.reason())")
    }
    guard creates || access(data + "/log", F_OK) == 0 || errno != ENOENT else {
      throw .noLog(data)
    }
    do throws(StorageError) {
      let disk = creates ? try DiskFiles(directory: data + "/log") : try DiskFiles(existing: data + "/log")
      switch configuration.unsynced {
      case .kept:
        let (log, recovered) = try open(disk, configuration, creates: creates)
        return (.disk(log), recovered)
      case .lost, .torn:
        var system = SystemRandomNumberGenerator()
        let files = try VolatileFiles(
          disk, draws: configuration.unsynced == .torn ? RandomSource(seed: system.next()) : nil)
        let (log, recovered) = try open(files, configuration, creates: creates)
        return (.volatile(log), recovered)
      }
    } catch {
      throw .storage(error)
    }
  }

  /// Opens and recovers a member's log on the given file system; a first start `creates` it.
  static func open<Files: FileSystem>(
    _ files: Files, _ configuration: NodeConfiguration, creates: Bool
  ) throws(StorageError) -> (log: WriteAheadLog<Files>, recovered: RecoveredStorage) {
    var settings = StorageSettings()
    settings.reserveBytes = configuration.diskReserve
    settings.zeroedBytes = 256 << 10
    let found = try WriteAheadLog.identity(in: files)
    // Storage that is recreated after a loss gets a new ID, by which peers detect the loss.
    var system = SystemRandomNumberGenerator()
    let identity = StorageIdentity(
      cluster: configuration.cluster, node: configuration.node,
      incarnation: found?.incarnation ?? UInt64.random(in: 1 ... .max, using: &system))
    if creates, found == nil {
      try WriteAheadLog.setUp(files, identity: identity, bootstrap: configuration.bootstrap, settings: settings)
    }
    return try WriteAheadLog.open(files, identity: identity, settings: settings)
  }

  /// Starts the thread that writes a log.
  static func write(
    _ log: sending OpenedLog, report: @escaping @Sendable (StorageReport) -> Void
  ) -> StorageWriter {
    switch log {
    case .disk(let log): StorageWriter(log, report: report)
    case .volatile(let log): StorageWriter(log, report: report)
    case .foreign(let log): log.startWriter(report)
    }
  }

  /// Where the member writes large snapshots; nil for volatile and custom storage, which direct writes would bypass.
  var snapshotDirectory: SnapshotDirectory? {
    switch self {
    case .disk(let log): SnapshotDirectory(log.files)
    case .volatile, .foreign: nil
    }
  }

  /// The storage ID.
  var incarnation: UInt64 {
    switch self {
    case .disk(let log): log.identity.incarnation
    case .volatile(let log): log.identity.incarnation
    case .foreign(let log): log.incarnation
    }
  }

  /// Runs a mutant, if the `Mutants` trait is enabled.
  func play(_ mutant: StorageMutant) {
    #if Mutants
      switch self {
      case .disk(let log): log.play(mutant)
      case .volatile(let log): log.play(mutant)
      case .foreign: preconditionFailure("only the built-in storage can run a mutant")
      }
    #endif
  }
}

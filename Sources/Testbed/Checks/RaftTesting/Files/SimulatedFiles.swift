import Raft
public import RaftFiles
import RaftStorage
import RaftStorageModel
import Synchronization

/// In-memory files that model power loss: each unsynced sector is independently lost or kept. A ``FilesTrial`` passes
/// them to the storage under test.
public final class SimulatedFiles: LogFiles {
  /// An open file.
  public struct File: Sendable {
    fileprivate let file: MemoryFiles.File
  }

  private let files: Mutex<MemoryFiles>

  init(_ files: MemoryFiles = MemoryFiles()) { self.files = Mutex(files) }

  /// The directory's name in error messages.
  public var path: String { "simulated" }
  /// The names of the files.
  public func list() throws -> [String] { try with { files throws(StorageError) in try files.list() } }
  /// Makes a file and opens it.
  public func create(_ name: String) throws -> File {
    try with { files throws(StorageError) in File(file: try files.create(name)) }
  }
  /// Opens a file for reading and writing.
  public func open(_ name: String) throws -> File {
    try with { files throws(StorageError) in File(file: try files.open(name, .write)) }
  }
  /// The size of a file in bytes.
  public func size(of file: File) throws -> Int {
    try with { files throws(StorageError) in try files.size(of: file.file) }
  }
  /// Reads into the buffer from an offset, and returns the number of bytes read.
  public func read(_ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int {
    try with { files throws(StorageError) in try files.read(file.file, at: offset, into: bytes) }
  }
  /// Writes at an offset, possibly only in part, and returns the number of bytes written.
  public func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws -> Int {
    try with { files throws(StorageError) in try files.write(bytes, to: file.file, at: offset) }
  }
  /// Makes a file at least this many bytes long.
  public func allocate(_ bytes: Int, for file: File) throws {
    try with { files throws(StorageError) in try files.allocate(bytes, for: file.file) }
  }
  /// Makes a file's contents durable, like fsync.
  public func synchronize(_ file: File) throws {
    try with { files throws(StorageError) in try files.synchronize(file.file) }
  }
  /// Renames a file, replacing any file with the new name.
  public func rename(_ name: String, to newName: String) throws {
    try with { files throws(StorageError) in try files.rename(name, to: newName) }
  }
  /// Removes a file.
  public func remove(_ name: String) throws { try with { files throws(StorageError) in try files.remove(name) } }
  /// Makes the directory entries durable.
  public func synchronizeDirectory() throws {
    try with { files throws(StorageError) in try files.synchronizeDirectory() }
  }
  /// Opens a file, creating it if necessary.
  public func lock(_ name: String) throws -> File {
    try with { files throws(StorageError) in File(file: try files.lock(name)) }
  }
  /// The free space in bytes.
  public func availableBytes() throws -> Int {
    try with { files throws(StorageError) in try files.availableBytes() }
  }

  private func with<Result: Sendable>(
    _ work: (inout MemoryFiles) throws(StorageError) -> Result
  ) throws(LogFilesError) -> Result {
    try files.withLock { files throws(LogFilesError) in try LogFilesError.saying { try work(&files) } }
  }

  // MARK: Power

  /// Schedules a power loss in the operation after the next `count`; only mutating operations count.
  func failPower(after count: Int) { files.withLock { $0.powerFailsAt = $0.operations + count } }

  /// In which operation the power failed; nil while it is on.
  var powerFailedIn: FileOperation? { files.withLock { $0.powerFailedIn } }

  /// The files that survive the power loss.
  func afterPowerLoss(_ survival: MemoryFiles.Survival, _ random: inout RandomSource) -> SimulatedFiles {
    SimulatedFiles(files.withLock { $0.afterPowerLoss(survival, &random) })
  }
}

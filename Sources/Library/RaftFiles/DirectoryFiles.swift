import RaftStorage

/// The files of a directory of a real disk.
public struct DirectoryFiles: LogFiles {
  /// An open file.
  public struct File: Sendable {
    fileprivate let file: OpenFile
  }

  private let disk: DiskFiles

  /// Opens a directory, which is made when it is not there; the one above it must be.
  public init(_ path: String) throws { disk = try LogFilesError.saying { try DiskFiles(directory: path) } }

  /// What messages call the directory.
  public var path: String { disk.path }
  /// The names of the files.
  public func list() throws -> [String] { try LogFilesError.saying { try disk.list() } }
  /// Makes a file and opens it.
  public func create(_ name: String) throws -> File { File(file: try LogFilesError.saying { try disk.create(name) }) }
  /// Opens a file for reading and writing.
  public func open(_ name: String) throws -> File {
    File(file: try LogFilesError.saying { try disk.open(name, .write) })
  }
  /// The bytes of a file.
  public func size(of file: File) throws -> Int { try LogFilesError.saying { try disk.size(of: file.file) } }
  /// Reads at most as many bytes as fit, from a place on, and returns how many.
  public func read(_ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int {
    try LogFilesError.saying { try disk.read(file.file, at: offset, into: bytes) }
  }
  /// Writes some of the bytes to a place, and returns how many.
  public func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws -> Int {
    try LogFilesError.saying { try disk.write(bytes, to: file.file, at: offset) }
  }
  /// Makes a file at least this many bytes long, and sets room aside for all of them.
  public func allocate(_ bytes: Int, for file: File) throws {
    try LogFilesError.saying { try disk.allocate(bytes, for: file.file) }
  }
  /// Makes durable what was written to a file.
  public func synchronize(_ file: File) throws { try LogFilesError.saying { try disk.synchronize(file.file) } }
  /// Gives a file another name, whoever had that.
  public func rename(_ name: String, to newName: String) throws {
    try LogFilesError.saying { try disk.rename(name, to: newName) }
  }
  /// Removes a file.
  public func remove(_ name: String) throws { try LogFilesError.saying { try disk.remove(name) } }
  /// Makes the names durable.
  public func synchronizeDirectory() throws { try LogFilesError.saying { try disk.synchronizeDirectory() } }
  /// Opens a file, made when it is not there, and keeps other processes from using the directory as long as it is open.
  public func lock(_ name: String) throws -> File { File(file: try LogFilesError.saying { try disk.lock(name) }) }
  /// How many more bytes the disk can take.
  public func availableBytes() throws -> Int { try LogFilesError.saying { try disk.availableBytes() } }
}

extension LogFilesError {
  /// Does something with files of the storage, whose errors become these.
  package static func saying<Result>(_ work: () throws -> Result) throws(LogFilesError) -> Result {
    do {
      return try work()
    } catch {
      switch error as? StorageError {
      case .locked: throw .locked
      case .file(let failure):
        switch failure.reason {
        case .missing: throw .missing
        case .exists: throw .exists
        case .full: throw .full
        case .locked: throw .locked
        default: throw .other(failure.reason.text)
        }
      default: throw .other("\(error)")
      }
    }
  }
}

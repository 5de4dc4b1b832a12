import RaftStorage

/// The files of a directory on disk.
public struct DirectoryFiles: LogFiles {
  /// An open file.
  public struct File: Sendable {
    fileprivate let file: OpenFile
  }

  private let disk: DiskFiles

  /// Opens a directory, creating it if necessary. Its parent must exist.
  public init(_ path: String) throws { disk = try LogFilesError.saying { try DiskFiles(directory: path) } }

  /// The directory's name in error messages.
  public var path: String { disk.path }
  /// The names of the files.
  public func list() throws -> [String] { try LogFilesError.saying { try disk.list() } }
  /// Creates and opens a file.
  public func create(_ name: String) throws -> File { File(file: try LogFilesError.saying { try disk.create(name) }) }
  /// Opens a file for reading and writing.
  public func open(_ name: String) throws -> File {
    File(file: try LogFilesError.saying { try disk.open(name, .write) })
  }
  /// The size of a file in bytes.
  public func size(of file: File) throws -> Int { try LogFilesError.saying { try disk.size(of: file.file) } }
  /// Reads into the buffer from an offset, and returns the number of bytes read.
  public func read(_ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws -> Int {
    try LogFilesError.saying { try disk.read(file.file, at: offset, into: bytes) }
  }
  /// Writes a prefix of the bytes at an offset, and returns the number of bytes written.
  public func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws -> Int {
    try LogFilesError.saying { try disk.write(bytes, to: file.file, at: offset) }
  }
  /// Extends a file to at least this size and preallocates its space.
  public func allocate(_ bytes: Int, for file: File) throws {
    try LogFilesError.saying { try disk.allocate(bytes, for: file.file) }
  }
  /// Makes a file's content durable (fsync).
  public func synchronize(_ file: File) throws { try LogFilesError.saying { try disk.synchronize(file.file) } }
  /// Atomically renames a file, replacing any file with the new name.
  public func rename(_ name: String, to newName: String) throws {
    try LogFilesError.saying { try disk.rename(name, to: newName) }
  }
  /// Removes a file.
  public func remove(_ name: String) throws { try LogFilesError.saying { try disk.remove(name) } }
  /// Makes the directory entries durable (fsync of the directory).
  public func synchronizeDirectory() throws { try LogFilesError.saying { try disk.synchronizeDirectory() } }
  /// Opens or creates a lock file, which excludes other processes from the directory while it is open.
  public func lock(_ name: String) throws -> File { File(file: try LogFilesError.saying { try disk.lock(name) }) }
  /// The free space in bytes.
  public func availableBytes() throws -> Int { try LogFilesError.saying { try disk.availableBytes() } }
}

extension LogFilesError {
  /// Runs a file operation, and converts its errors to ``LogFilesError``.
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

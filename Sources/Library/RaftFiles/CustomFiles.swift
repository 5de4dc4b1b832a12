import RaftStorage

/// Adapts a user's `LogFiles` to the file system interface of the log.
package struct CustomFiles<Base: LogFiles>: FileSystem {
  /// An open file, and its name for messages.
  package struct File: Sendable {
    fileprivate let file: Base.File
    fileprivate let name: String
  }

  private let base: Base

  /// Wraps user-provided storage.
  package init(_ base: Base) { self.base = base }

  /// The directory's path, for messages.
  package var path: String { base.path }
  /// The names of the files, sorted.
  package func list() throws(StorageError) -> [String] { try saying("list", path) { try base.list().sorted() } }
  /// Creates a file, which must not exist, and opens it for reading and writing.
  package func create(_ name: String) throws(StorageError) -> File {
    File(file: try saying("create", name) { try base.create(name) }, name: name)
  }
  /// Opens an existing file.
  package func open(_ name: String, _ access: FileAccess) throws(StorageError) -> File {
    File(file: try saying("open", name) { try base.open(name) }, name: name)
  }
  /// The file's size in bytes.
  package func size(of file: File) throws(StorageError) -> Int {
    try saying("look at", file.name) { try base.size(of: file.file) }
  }
  /// Reads into the buffer from `offset`, and returns the number of bytes read; 0 at the end of the file.
  package func read(
    _ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    let count = try saying("read", file.name) { try base.read(file.file, at: offset, into: bytes) }
    return try check(count, 0...bytes.count, "read", file)
  }
  /// Writes at `offset`, possibly partially, and returns the number of bytes written.
  package func write(_ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int) throws(StorageError) -> Int {
    guard !bytes.isEmpty else { return 0 }
    let count = try saying("write", file.name) { try base.write(bytes, to: file.file, at: offset) }
    return try check(count, 1...bytes.count, "write", file)
  }
  /// Extends a file to at least this many bytes, and preallocates space for all of them.
  package func allocate(_ bytes: Int, for file: File) throws(StorageError) {
    try saying("allocate space for", file.name) { try base.allocate(bytes, for: file.file) }
  }
  /// Makes a file's writes durable (fsync).
  package func synchronize(_ file: File) throws(StorageError) {
    try saying("synchronize", file.name) { try base.synchronize(file.file) }
  }
  /// Renames a file, replacing any file with the new name.
  package func rename(_ name: String, to newName: String) throws(StorageError) {
    try saying("rename", name) { try base.rename(name, to: newName) }
  }
  /// Removes a file.
  package func remove(_ name: String) throws(StorageError) { try saying("remove", name) { try base.remove(name) } }
  /// Makes the directory entries durable.
  package func synchronizeDirectory() throws(StorageError) {
    try saying("synchronize the directory", path) { try base.synchronizeDirectory() }
  }
  /// Opens a file, creating it if necessary, and holds a lock on it while it is open.
  package func lock(_ name: String) throws(StorageError) -> File {
    File(file: try saying("lock", name) { try base.lock(name) }, name: name)
  }
  /// The free space in bytes.
  package func availableBytes() throws(StorageError) -> Int {
    try saying("read the free space of", path) { try base.availableBytes() }
  }

  /// Validates a byte count from the custom storage. An invalid one would make the log read or skip nonexistent bytes.
  private func check(
    _ count: Int, _ expected: ClosedRange<Int>, _ operation: String, _ file: File
  ) throws(StorageError) -> Int {
    guard expected.contains(count) else {
      let reason = FileError.Reason.other(
        "found \(count) bytes, expected \(expected.lowerBound) to \(expected.upperBound)")
      throw .file(FileError(operation: operation, file: file.name, reason: reason))
    }
    return count
  }

  private func saying<Result>(
    _ operation: String, _ file: String, _ work: () throws -> Result
  ) throws(StorageError) -> Result {
    do {
      return try work()
    } catch {
      let reason: FileError.Reason =
        switch error as? LogFilesError {
        case .missing: .missing
        case .exists: .exists
        case .full: .full
        case .locked: throw .locked(path: path)
        case .other(let text): .other(text)
        case nil: .other("\(error)")
        }
      throw .file(FileError(operation: operation, file: file, reason: reason))
    }
  }
}

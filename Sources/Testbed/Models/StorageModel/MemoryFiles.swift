import Raft
import RaftStorage

/// An in-memory directory that models power loss, for tests and simulated disks.
///
/// Unsynced data is lost or kept per sector, and unsynced directory operations are lost from some point on. The result
/// depends only on the calls and the random source.
package struct MemoryFiles: FileSystem {
  /// The directory's name in error messages.
  package var path = "memory"
  /// The limit on the total size of all files, in bytes.
  package var capacity = Int.max
  /// The operation, counted from zero, in which the power fails; everything after it fails too.
  package var powerFailsAt: Int?
  /// The faults to inject, ordered by operation number.
  package var faults: [(at: Int, fault: FileFault)] = []
  /// How many operations there were.
  package private(set) var operations = 0
  /// In which operation the power failed; nil while it is on.
  package private(set) var powerFailedIn: FileOperation?
  /// Whether every read fails with an input/output error.
  package var isUnreadable = false

  var files: [MemoryFile] = []
  /// The current directory entries, the durable ones, and the states since the last directory fsync.
  var names = MemoryNames()
  var durableNames = MemoryNames()
  var pendingNames: [MemoryNames] = []

  /// An empty directory.
  package init() {}

  /// Whether the power failed.
  package var isOff: Bool { powerFailedIn != nil }
  /// The total size of all linked files, in bytes.
  package var usedBytes: Int { names.numbers.reduce(0) { $0 + files[$1].content.count } }

  /// What can go wrong with an operation.
  package enum FileFault: Hashable, Sendable {
    /// The operation fails with an I/O error. After a failed fsync, unsynced data is marked clean but is not durable.
    case failure
    /// A write takes only this many bytes.
    case shortWrite(Int)
    /// The disk is full.
    case full
  }

  /// An open file.
  package struct File: Hashable, Sendable {
    let number: Int
    let name: String
  }

  // MARK: Names

  /// The names of the files, sorted.
  package mutating func list() throws(StorageError) -> [String] {
    try check("list", path)
    return names.all
  }

  /// Creates a file, which must not exist, and opens it for reading and writing.
  package mutating func create(_ name: String) throws(StorageError) -> File {
    if try step(.create, name) == .failure { throw failure(.create, name, .system(5)) }
    guard names[name] == nil else { throw failure(.create, name, .exists) }
    files.append(MemoryFile())
    names[name] = files.count - 1
    pendingNames.append(names)
    return File(number: files.count - 1, name: name)
  }

  /// Opens an existing file.
  package mutating func open(_ name: String, _ access: FileAccess) throws(StorageError) -> File {
    try check("open", name)
    guard let number = names[name] else { throw failure("open", name, .missing) }
    return File(number: number, name: name)
  }

  /// Renames a file, replacing any file with the new name.
  package mutating func rename(_ name: String, to newName: String) throws(StorageError) {
    if try step(.rename, name) == .failure { throw failure(.rename, name, .system(5)) }
    guard let number = names[name] else { throw failure(.rename, name, .missing) }
    names[name] = nil
    names[newName] = number
    pendingNames.append(names)
  }

  /// Removes a file.
  package mutating func remove(_ name: String) throws(StorageError) {
    if try step(.remove, name) == .failure { throw failure(.remove, name, .system(5)) }
    guard names[name] != nil else { throw failure(.remove, name, .missing) }
    names[name] = nil
    pendingNames.append(names)
  }

  /// Makes the directory entries durable. An unlinked file becomes empty, even if it is open.
  package mutating func synchronizeDirectory() throws(StorageError) {
    if try step(.synchronizeDirectory, path) == .failure {
      throw failure(.synchronizeDirectory, path, .system(5))
    }
    let former = ([durableNames] + pendingNames).flatMap(\.numbers)
    durableNames = names
    pendingNames.removeAll()
    // An unlinked file cannot come back, so its memory is freed.
    let present = names.numbers
    for number in former where !present.contains(number) { files[number] = MemoryFile() }
  }

  /// Opens or creates a lock file. It is never contended, because an in-memory directory is a value.
  package mutating func lock(_ name: String) throws(StorageError) -> File {
    names[name] == nil ? try create(name) : try open(name, .write)
  }

  // MARK: Content

  /// The size of a file in bytes.
  package mutating func size(of file: File) throws(StorageError) -> Int {
    try check("look at", file.name)
    return files[file.number].content.count
  }

  /// Reads at most as many bytes as fit, starting at `offset`; none at the end of the file.
  package mutating func read(
    _ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    try check("read", file.name)
    if isUnreadable { throw failure("read", file.name, .system(5)) }
    let content = files[file.number].content
    let count = max(0, min(bytes.count, content.count - offset))
    if count > 0 { bytes.copyBytes(from: content[offset..<offset + count]) }
    return count
  }

  /// Writes at `offset`, possibly only in part, and returns the number of bytes written.
  package mutating func write(
    _ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int
  ) throws(StorageError) -> Int {
    var count = bytes.count
    do throws(StorageError) {
      switch try step(.write, file.name) {
      case nil: break
      case .failure: throw failure(.write, file.name, .system(5))
      case .full: throw failure(.write, file.name, .full)
      case .shortWrite(let limit): count = min(count, max(1, limit))
      }
    } catch {
      // On a power loss during the write, each sector may or may not reach the medium.
      if isOff { files[file.number].write(bytes, at: offset) }
      throw error
    }
    try grow(file, to: offset + count, .write)
    files[file.number].write(UnsafeRawBufferPointer(rebasing: bytes[..<count]), at: offset)
    return count
  }

  /// Extends a file to at least this many bytes, and preallocates them.
  package mutating func allocate(_ bytes: Int, for file: File) throws(StorageError) {
    switch try step(.allocate, file.name) {
    case .failure: throw failure(.allocate, file.name, .system(5))
    case .full: throw failure(.allocate, file.name, .full)
    default: break
    }
    try grow(file, to: bytes, .allocate)
  }

  /// Makes durable what was written to a file.
  package mutating func synchronize(_ file: File) throws(StorageError) {
    if try step(.synchronize, file.name) == .failure {
      files[file.number].forgetChanges()
      throw failure(.synchronize, file.name, .system(5))
    }
    files[file.number].synchronize()
  }

  /// The bytes that are still available.
  package mutating func availableBytes() throws(StorageError) -> Int {
    try check("read the free space of", path)
    return max(0, capacity - usedBytes)
  }

  private mutating func grow(_ file: File, to bytes: Int, _ operation: FileOperation) throws(StorageError) {
    let more = bytes - files[file.number].content.count
    guard more > 0 else { return }
    guard capacity == .max || usedBytes + more <= capacity else { throw failure(operation, file.name, .full) }
    files[file.number].grow(to: bytes)
  }

  // MARK: Faults

  private func check(_ operation: String, _ file: String) throws(StorageError) {
    if isOff { throw failure(operation, file, .powerLost) }
  }

  /// Counts a mutating operation, and returns the fault to inject into it, if any.
  private mutating func step(_ operation: FileOperation, _ file: String) throws(StorageError) -> FileFault? {
    try check(operation.rawValue, file)
    defer { operations += 1 }
    if powerFailsAt == operations {
      powerFailedIn = operation
      throw failure(operation, file, .powerLost)
    }
    return faults.first { $0.at == operations }?.fault
  }

  private func failure(_ operation: FileOperation, _ file: String, _ reason: FileError.Reason) -> StorageError {
    failure(operation.rawValue, file, reason)
  }

  private func failure(_ operation: String, _ file: String, _ reason: FileError.Reason) -> StorageError {
    .file(FileError(operation: operation, file: file, reason: reason))
  }
}

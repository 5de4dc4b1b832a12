import Raft

@testable import RaftStorage

/// A file system that simulates a process kill before a given operation, which fails along with all later ones.
struct CutFiles: FileSystem {
  var base: VolatileFiles
  /// The number of mutating operations left before the kill.
  var operationsLeft: Int
  private(set) var isOff = false

  init(_ base: VolatileFiles, operations: Int) {
    self.base = base
    operationsLeft = operations
  }

  private mutating func step(_ operation: String, _ file: String) throws(StorageError) {
    operationsLeft -= 1
    isOff = isOff || operationsLeft < 0
    if isOff { throw .file(FileError(operation: operation, file: file, reason: .powerLost)) }
  }

  var path: String { base.path }
  func list() throws(StorageError) -> [String] { try base.list() }
  mutating func create(_ name: String) throws(StorageError) -> VolatileFiles.File {
    try step("create", name)
    return try base.create(name)
  }
  func open(_ name: String, _ access: FileAccess) throws(StorageError) -> VolatileFiles.File {
    try base.open(name, access)
  }
  func size(of file: VolatileFiles.File) throws(StorageError) -> Int { try base.size(of: file) }
  func read(
    _ file: VolatileFiles.File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int { try base.read(file, at: offset, into: bytes) }
  mutating func write(
    _ bytes: UnsafeRawBufferPointer, to file: VolatileFiles.File, at offset: Int
  ) throws(StorageError) -> Int {
    try step("write", "\(file.number)")
    return try base.write(bytes, to: file, at: offset)
  }
  mutating func allocate(_ bytes: Int, for file: VolatileFiles.File) throws(StorageError) {
    try step("allocate space for", "\(file.number)")
    try base.allocate(bytes, for: file)
  }
  mutating func synchronize(_ file: VolatileFiles.File) throws(StorageError) {
    try step("synchronize", "\(file.number)")
    try base.synchronize(file)
  }
  mutating func rename(_ name: String, to newName: String) throws(StorageError) {
    try step("rename", name)
    try base.rename(name, to: newName)
  }
  mutating func remove(_ name: String) throws(StorageError) {
    try step("remove", name)
    try base.remove(name)
  }
  mutating func synchronizeDirectory() throws(StorageError) {
    try step("synchronize the directory", path)
    try base.synchronizeDirectory()
  }
  func lock(_ name: String) throws(StorageError) -> VolatileFiles.File { try base.lock(name) }
  func availableBytes() throws(StorageError) -> Int { try base.availableBytes() }
}

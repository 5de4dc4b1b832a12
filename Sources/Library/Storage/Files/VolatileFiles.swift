import Raft

/// A directory on disk in which killing the process loses what a power loss would.
///
/// Writes stay in process memory until ``synchronize(_:)``, and directory operations until ``synchronizeDirectory()``.
/// Killing the process thus loses what the page cache would have kept, which exposes a missing fsync. Preallocation
/// takes effect immediately.
///
/// New files live in a sibling directory, `<path>.unsynced`, until their names are durable.
package struct VolatileFiles: FileSystem {
  let disk: DiskFiles
  /// The files whose names are not durable.
  let nursery: DiskFiles
  /// Randomly selects the parts of an unsynced write that reach the disk anyway; nil for none.
  private var draws: RandomSource?
  /// The directory operations that are not durable, in order.
  private var changes: [NameChange] = []
  private var born: UInt64 = 0
  /// The writes that are not durable, by inode number.
  private var unsynced: [UInt64: UnsyncedWrites] = [:]

  /// An open file.
  package struct File: Sendable {
    let open: OpenFile
    let number: UInt64
  }

  /// Buffers the writes to a directory. With `draws`, some sectors of some writes reach the disk immediately, as the
  /// page cache may be written back at any time. Without it, none do.
  package init(_ disk: DiskFiles, draws: RandomSource? = nil) throws(StorageError) {
    self.disk = disk
    self.draws = draws
    nursery = try DiskFiles(directory: disk.path + ".unsynced")
  }

  /// The directory's path, for messages.
  package var path: String { disk.path }

  // MARK: Names

  /// The names of the files, sorted.
  package func list() throws(StorageError) -> [String] {
    var names = Set(try disk.list())
    for change in changes { change.apply(to: &names) }
    return names.sorted()
  }

  /// Creates a file, which must not exist, and opens it for reading and writing.
  package mutating func create(_ name: String) throws(StorageError) -> File {
    guard try !list().contains(name) else {
      throw .file(FileError(operation: "create", file: name, reason: .exists))
    }
    born += 1
    let hidden = "\(born)"
    let open = try nursery.create(hidden)
    changes.append(.create(name, hidden: hidden))
    return File(open: open, number: try disk.number(of: open))
  }

  /// Opens an existing file.
  package func open(_ name: String, _ access: FileAccess) throws(StorageError) -> File {
    // Trace the name back through the pending changes, newest first, to find where the file is stored.
    var wanted = name
    for change in changes.reversed() {
      switch change {
      case .create(wanted, let hidden): return try file(nursery.open(hidden, access))
      case .rename(let old, wanted): wanted = old
      case .rename(wanted, _), .remove(wanted): throw .file(FileError(operation: "open", file: name, reason: .missing))
      default: break
      }
    }
    return try file(disk.open(wanted, access))
  }

  private func file(_ open: OpenFile) throws(StorageError) -> File {
    File(open: open, number: try disk.number(of: open))
  }

  /// Renames a file, replacing any file with the new name.
  package mutating func rename(_ name: String, to newName: String) throws(StorageError) {
    try expect(name, "rename")
    changes.append(.rename(name, newName))
  }

  /// Removes a file.
  package mutating func remove(_ name: String) throws(StorageError) {
    try expect(name, "remove")
    changes.append(.remove(name))
  }

  private func expect(_ name: String, _ operation: String) throws(StorageError) {
    guard try list().contains(name) else {
      throw .file(FileError(operation: operation, file: name, reason: .missing))
    }
  }

  /// Makes the directory entries durable.
  package mutating func synchronizeDirectory() throws(StorageError) {
    for change in changes {
      switch change {
      case .create(let name, let hidden): try disk.adopt(hidden, of: nursery, as: name)
      case .rename(let name, let newName): try disk.rename(name, to: newName)
      case .remove(let name): try disk.remove(name)
      }
    }
    changes.removeAll()
    try disk.synchronizeDirectory()
  }

  /// Opens or creates a file, and locks it against other processes while it is open. Files that an earlier process left
  /// in the sibling directory count as lost, and are removed.
  package func lock(_ name: String) throws(StorageError) -> File {
    let file = try file(disk.lock(name))
    for leftover in try nursery.list() { try nursery.remove(leftover) }
    return file
  }

  /// The free space in bytes.
  package func availableBytes() throws(StorageError) -> Int { try disk.availableBytes() }

  // MARK: Content

  /// The size of a file in bytes.
  package func size(of file: File) throws(StorageError) -> Int {
    max(try disk.size(of: file.open), unsynced[file.number]?.end ?? 0)
  }

  /// Reads into the buffer from `offset`, and returns the number of bytes read: zero at the end of the file.
  package func read(
    _ file: File, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    guard let writes = unsynced[file.number] else { return try disk.read(file.open, at: offset, into: bytes) }
    let count = max(0, min(bytes.count, try size(of: file) - offset))
    guard count > 0 else { return 0 }
    let found = UnsafeMutableRawBufferPointer(rebasing: bytes[..<count])
    var disk = disk
    let durable = try disk.readAll(file.open, at: offset, into: found)
    for place in durable..<count { found[place] = 0 }
    writes.copy(to: found, from: offset)
    return count
  }

  /// Writes a prefix of the bytes at `offset`, and returns the number of bytes written.
  package mutating func write(
    _ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int
  ) throws(StorageError) -> Int {
    guard !bytes.isEmpty else { return 0 }
    unsynced[file.number, default: UnsyncedWrites(file.open)].add(bytes, at: offset)
    if draws?.nextBool(probability: 0.5) == true { try writeBack(bytes, to: file, at: offset) }
    return bytes.count
  }

  /// Emulates page cache writeback: some sectors of a write reach the disk before the fsync.
  private mutating func writeBack(
    _ bytes: UnsafeRawBufferPointer, to file: File, at offset: Int
  ) throws(StorageError) {
    var disk = disk
    for start in stride(from: 0, to: bytes.count, by: Sector.bytes) where draws!.nextBool(probability: 0.5) {
      let sector = UnsafeRawBufferPointer(rebasing: bytes[start..<min(start + Sector.bytes, bytes.count)])
      try disk.writeAll(sector, to: file.open, at: offset + start)
    }
  }

  /// Extends a file to at least this size and preallocates its space. Unwritten ranges read as zeros.
  package func allocate(_ bytes: Int, for file: File) throws(StorageError) { try disk.allocate(bytes, for: file.open) }

  /// Makes a file's content durable.
  package mutating func synchronize(_ file: File) throws(StorageError) {
    if let writes = unsynced[file.number] {
      try writes.write(to: disk)
      unsynced[file.number] = nil
    }
    try disk.synchronize(file.open)
  }
}

import Glibc

/// The files of one directory of a real file system.
package struct DiskFiles: FileSystem {
  /// The directory's path, for messages.
  package let path: String
  private let directory: OpenFile

  /// Opens a directory, which is made when it is not there; the one above it must be.
  package init(directory path: String) throws(StorageError) {
    if mkdir(path, 0o700) == 0 {
      let parent = try OpenFile(path, openat(AT_FDCWD, path + "/..", O_RDONLY | O_CLOEXEC), "open the directory above")
      guard fsync(parent.descriptor) == 0 else { throw .failed("synchronize the directory above", path) }
    } else if errno != EEXIST {
      throw .failed("create the directory", path)
    }
    try self.init(existing: path)
  }

  /// Opens a directory that is there.
  package init(existing path: String) throws(StorageError) {
    self.path = path
    directory = try OpenFile(path, openat(AT_FDCWD, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), "open the directory")
  }

  /// The names of the files, sorted.
  package func list() throws(StorageError) -> [String] {
    let copy = openat(directory.descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard copy >= 0 else { throw .failed("list", path) }
    guard let stream = fdopendir(copy) else {
      close(copy)
      throw .failed("list", path)
    }
    defer { closedir(stream) }
    var names: [String] = []
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) { bytes in
        String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
      }
      if name != "." && name != ".." { names.append(name) }
    }
    return names.sorted()
  }

  /// Makes a file, which must not be there, and opens it for reading and writing.
  package func create(_ name: String) throws(StorageError) -> OpenFile {
    try OpenFile(name, openat(directory.descriptor, name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600), "create")
  }

  /// Opens a file that is there.
  package func open(_ name: String, _ access: FileAccess) throws(StorageError) -> OpenFile {
    let flags = access == .read ? O_RDONLY : O_RDWR
    return try OpenFile(name, openat(directory.descriptor, name, flags | O_CLOEXEC), "open")
  }

  /// The bytes of a file.
  package func size(of file: OpenFile) throws(StorageError) -> Int {
    var status = stat()
    guard fstat(file.descriptor, &status) == 0 else { throw .failed("look at", file.name) }
    return Int(status.st_size)
  }

  /// Reads at most as many bytes as fit, starting at `offset`; none at the end of the file.
  package func read(
    _ file: OpenFile, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    try file.read(at: offset, into: bytes)
  }

  /// The file, which other threads may read, too, as long as it is open.
  package func onDisk(_ file: OpenFile) -> OpenFile? { file }

  /// Writes some of the bytes, starting at `offset`; how many.
  package func write(
    _ bytes: UnsafeRawBufferPointer, to file: OpenFile, at offset: Int
  ) throws(StorageError) -> Int {
    while true {
      let count = pwrite(file.descriptor, bytes.baseAddress, bytes.count, off_t(offset))
      if count > 0 { return count }
      if count == 0 { throw .file(FileError(operation: "write", file: file.name, reason: .system(EIO))) }
      if errno != EINTR { throw .failed("write", file.name) }
    }
  }

  /// Makes a file at least this many bytes long and sets room aside for all of them; what was not written reads as zeros.
  package func allocate(_ bytes: Int, for file: OpenFile) throws(StorageError) {
    let code = posix_fallocate(file.descriptor, 0, off_t(bytes))
    guard code == 0 else { throw .failed("allocate space for", file.name, code) }
  }

  /// Makes durable what was written to a file.
  package func synchronize(_ file: OpenFile) throws(StorageError) {
    // Not tried again, whatever the error: the system may have forgotten what it could not write.
    guard fdatasync(file.descriptor) == 0 else { throw .failed("synchronize", file.name) }
  }

  /// Renames a file, replacing any file with the new name.
  package func rename(_ name: String, to newName: String) throws(StorageError) {
    guard renameat(directory.descriptor, name, directory.descriptor, newName) == 0 else {
      throw .failed("rename", name)
    }
  }

  /// Removes a file.
  package func remove(_ name: String) throws(StorageError) {
    guard unlinkat(directory.descriptor, name, 0) == 0 else { throw .failed("remove", name) }
  }

  /// Makes the names durable.
  package func synchronizeDirectory() throws(StorageError) {
    guard fsync(directory.descriptor) == 0 else { throw .failed("synchronize the directory", path) }
  }

  /// Opens a file, made when it is not there, and locks it against other processes as long as it is open.
  package func lock(_ name: String) throws(StorageError) -> OpenFile {
    let descriptor = openat(directory.descriptor, name, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    let file = try OpenFile(name, descriptor, "open", isLock: true)
    guard flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 else {
      if errno == EWOULDBLOCK { throw .locked(path: path) }
      throw .failed("lock", name)
    }
    return file
  }

  /// Moves a file of another directory of the same file system here, durably in neither of them yet.
  func adopt(_ name: String, of other: DiskFiles, as newName: String) throws(StorageError) {
    guard renameat(other.directory.descriptor, name, directory.descriptor, newName) == 0 else {
      throw .failed("rename", name)
    }
  }

  /// The number of an open file in its file system, unique as long as it is open.
  func number(of file: OpenFile) throws(StorageError) -> UInt64 {
    var status = stat()
    guard fstat(file.descriptor, &status) == 0 else { throw .failed("look at", file.name) }
    return UInt64(status.st_ino)
  }

  /// The bytes that are still available.
  package func availableBytes() throws(StorageError) -> Int {
    var status = statvfs()
    guard fstatvfs(directory.descriptor, &status) == 0 else { throw .failed("read the free space of", path) }
    return Int(clamping: UInt64(status.f_bavail).multipliedReportingOverflow(by: UInt64(status.f_frsize)).partialValue)
  }
}

/// An open file, closed when its last reference is released.
package final class OpenFile: Sendable {
  let name: String
  let descriptor: Int32
  private let isLock: Bool

  init(_ name: String, _ descriptor: Int32, _ operation: String, isLock: Bool = false) throws(StorageError) {
    // All properties must have a value before an initialiser of a class may throw.
    self.name = name
    self.descriptor = descriptor
    self.isLock = isLock
    guard descriptor >= 0 else { throw .failed(operation, name) }
  }

  /// Reads at most as many bytes as fit, starting at `offset`; none at the end of the file.
  func read(at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws(StorageError) -> Int {
    while true {
      let count = pread(descriptor, bytes.baseAddress, bytes.count, off_t(offset))
      if count >= 0 { return count }
      if errno != EINTR { throw .failed("read", name) }
    }
  }

  deinit {
    guard descriptor >= 0 else { return }
    // A process that another thread starts holds copies of all descriptors until it becomes its program. Closing ours
    // would leave the lock with them for that while; giving it back does not.
    if isLock { flock(descriptor, LOCK_UN) }
    close(descriptor)
  }
}

extension StorageError {
  /// The error of the system call that just failed.
  static func failed(_ operation: String, _ file: String, _ code: Int32 = errno) -> StorageError {
    let reason: FileError.Reason =
      switch code {
      case ENOENT: .missing
      case EEXIST: .exists
      case ENOSPC, EDQUOT: .full
      default: .system(code)
      }
    return .file(FileError(operation: operation, file: file, reason: reason))
  }
}

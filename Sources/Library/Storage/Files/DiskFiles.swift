import Glibc

/// The files of one directory of a real file system.
package struct DiskFiles: FileSystem {
  /// The directory's path, for messages.
  package let path: String
  private let directory: OpenFile

  /// Opens a directory, creating it if necessary. Its parent must exist.
  package init(directory path: String) throws(StorageError) {
    if mkdir(path, 0o700) == 0 {
      let parent = try OpenFile(path, openat(AT_FDCWD, path + "/..", O_RDONLY | O_CLOEXEC), "open the directory above")
      guard fsync(parent.descriptor) == 0 else { throw .failed("synchronize the directory above", path) }
    } else if errno != EEXIST {
      throw .failed("create the directory", path)
    }
    try self.init(existing: path)
  }

  /// Opens an existing directory.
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

  /// Creates a file, which must not exist, and opens it for reading and writing.
  package func create(_ name: String) throws(StorageError) -> OpenFile {
    try OpenFile(name, openat(directory.descriptor, name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600), "create")
  }

  /// Opens an existing file.
  package func open(_ name: String, _ access: FileAccess) throws(StorageError) -> OpenFile {
    let flags = access == .read ? O_RDONLY : O_RDWR
    return try OpenFile(name, openat(directory.descriptor, name, flags | O_CLOEXEC), "open")
  }

  /// The size of a file in bytes.
  package func size(of file: OpenFile) throws(StorageError) -> Int {
    var status = stat()
    guard fstat(file.descriptor, &status) == 0 else { throw .failed("look at", file.name) }
    return Int(status.st_size)
  }

  /// Reads into the buffer from `offset`, and returns the number of bytes read: zero at the end of the file.
  package func read(
    _ file: OpenFile, at offset: Int, into bytes: UnsafeMutableRawBufferPointer
  ) throws(StorageError) -> Int {
    try file.read(at: offset, into: bytes)
  }

  /// The file itself, which other threads may also read while it is open.
  package func onDisk(_ file: OpenFile) -> OpenFile? { file }

  /// Writes a prefix of the bytes at `offset`, and returns the number of bytes written.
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

  /// Extends a file to at least this size and preallocates its space. Unwritten ranges read as zeros.
  package func allocate(_ bytes: Int, for file: OpenFile) throws(StorageError) {
    let code = posix_fallocate(file.descriptor, 0, off_t(bytes))
    guard code == 0 else { throw .failed("allocate space for", file.name, code) }
  }

  /// Makes a file's content durable (`fdatasync`).
  package func synchronize(_ file: OpenFile) throws(StorageError) {
    // Never retried: after an error, the kernel may have dropped the dirty pages that it could not write.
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

  /// Makes the directory entries durable (fsync of the directory).
  package func synchronizeDirectory() throws(StorageError) {
    guard fsync(directory.descriptor) == 0 else { throw .failed("synchronize the directory", path) }
  }

  /// Opens or creates a file, and locks it against other processes while it is open.
  package func lock(_ name: String) throws(StorageError) -> OpenFile {
    let descriptor = openat(directory.descriptor, name, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    let file = try OpenFile(name, descriptor, "open", isLock: true)
    guard flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 else {
      if errno == EWOULDBLOCK { throw .locked(path: path) }
      throw .failed("lock", name)
    }
    return file
  }

  /// Moves a file here from another directory on the same file system. Neither directory is fsynced.
  func adopt(_ name: String, of other: DiskFiles, as newName: String) throws(StorageError) {
    guard renameat(other.directory.descriptor, name, directory.descriptor, newName) == 0 else {
      throw .failed("rename", name)
    }
  }

  /// The inode number of an open file, which is unique while it is open.
  func number(of file: OpenFile) throws(StorageError) -> UInt64 {
    var status = stat()
    guard fstat(file.descriptor, &status) == 0 else { throw .failed("look at", file.name) }
    return UInt64(status.st_ino)
  }

  /// The free space in bytes.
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

  /// The number of the file's inode, and its generation, which differs when the number is reused. That is zero on file systems
  /// without generations.
  package func inode() throws(StorageError) -> (number: UInt64, generation: UInt64) {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw .failed("look at", name) }
    let getVersion: UInt = 0x8008_7601  // FS_IOC_GETVERSION, which Swift does not import.
    var generation: UInt64 = 0
    _ = ioctl(descriptor, getVersion, &generation)
    return (UInt64(status.st_ino), generation)
  }

  /// Reads into the buffer from `offset`, and returns the number of bytes read: zero at the end of the file.
  func read(at offset: Int, into bytes: UnsafeMutableRawBufferPointer) throws(StorageError) -> Int {
    while true {
      let count = pread(descriptor, bytes.baseAddress, bytes.count, off_t(offset))
      if count >= 0 { return count }
      if errno != EINTR { throw .failed("read", name) }
    }
  }

  deinit {
    guard descriptor >= 0 else { return }
    // A child process spawned by another thread holds copies of all descriptors until it calls exec. Closing ours would
    // leave the lock held until then; an explicit unlock does not.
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

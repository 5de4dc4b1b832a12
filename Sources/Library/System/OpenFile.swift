import Glibc

/// An error type that can describe a failed system call on a file.
package protocol FileFailure: Error {
  static func system(operation: String, path: String, code: Int32) -> Self
}

/// Owns a file descriptor, and reports failures with the file's path in the caller's error type.
package final class OpenFile<Failure: FileFailure> {
  package let path: String
  private var descriptor: Int32

  /// Takes ownership of an open descriptor.
  package init(descriptor: Int32, path: String) {
    self.path = path
    self.descriptor = descriptor
  }

  deinit { if descriptor >= 0 { Glibc.close(descriptor) } }

  /// Opens a file or directory for reading.
  package static func open(_ path: String) throws(Failure) -> OpenFile {
    let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw Failure.system(operation: "open", path: path, code: errno) }
    return OpenFile(descriptor: descriptor, path: path)
  }

  /// Creates a file for writing; fails if it exists.
  package static func create(_ path: String) throws(Failure) -> OpenFile {
    let descriptor = Glibc.open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw Failure.system(operation: "create", path: path, code: errno) }
    return OpenFile(descriptor: descriptor, path: path)
  }

  /// Returns the number of bytes read, which is 0 at the end of the file.
  package func readSome(into bytes: UnsafeMutableRawBufferPointer) throws(Failure) -> Int {
    do { return try Descriptor.readSome(descriptor, into: bytes) } catch { throw failure("read", error.code) }
  }

  package func writeAll(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
    do { try Descriptor.writeAll(descriptor, bytes) } catch { throw failure("write", error.code) }
  }

  /// Acquires an exclusive `flock` until the file is closed; false if another process holds it.
  package func tryLock() throws(Failure) -> Bool {
    if flock(descriptor, LOCK_EX | LOCK_NB) == 0 { return true }
    guard errno == EWOULDBLOCK else { throw failure("lock", errno) }
    return false
  }

  /// Closes the file now. Unlike `deinit`, this reports delayed write errors.
  package func close() throws(Failure) {
    defer { descriptor = -1 }
    guard Glibc.close(descriptor) == 0 || errno == EINTR else { throw failure("close", errno) }
  }

  private func failure(_ operation: String, _ code: Int32) -> Failure {
    Failure.system(operation: operation, path: path, code: code)
  }
}

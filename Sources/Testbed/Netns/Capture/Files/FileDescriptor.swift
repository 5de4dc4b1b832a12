import RaftBase

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#endif

/// An open file that closes itself.
final class FileDescriptor {
  let path: String
  private let number: Int32

  /// Opens a file for reading.
  init(reading path: String) throws(CaptureError) {
    self.path = path
    number = open(path, O_RDONLY | O_CLOEXEC)
    if number < 0 { throw .system(operation: "open", path: path, code: errno) }
  }

  /// Creates a file that must not exist yet.
  init(creating path: String) throws(CaptureError) {
    self.path = path
    number = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o644)
    if number < 0 { throw .system(operation: "create", path: path, code: errno) }
  }

  deinit { if number >= 0 { _ = close(number) } }

  /// Reads at most as many bytes as fit; 0 at the end of the file.
  func readSome(into bytes: UnsafeMutableRawBufferPointer) throws(CaptureError) -> Int {
    do { return try Descriptor.readSome(number, into: bytes) } catch { throw failure(error) }
  }

  /// Writes all the bytes.
  func writeAll(_ bytes: UnsafeRawBufferPointer) throws(CaptureError) {
    do { try Descriptor.writeAll(number, bytes) } catch { throw failure(error) }
  }

  private func failure(_ error: SystemError) -> CaptureError {
    .system(operation: error.subject, path: path, code: error.code)
  }
}

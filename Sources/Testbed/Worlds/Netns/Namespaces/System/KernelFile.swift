import Glibc

/// Kernel pseudo-files, which are read or written in a single system call.
enum KernelFile {
  /// The text of a file of at most 4096 bytes; nil when it cannot be read.
  static func read(_ path: String) -> String? {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return nil }
    defer { close(file) }
    var count = 0
    let text = String(unsafeUninitializedCapacity: 4_096) { buffer in
      count = Glibc.read(file, buffer.baseAddress!, buffer.count)
      return max(0, count)
    }
    return count >= 0 ? text : nil
  }

  /// Writes a value; returns `errno`, or 0 on success.
  static func write(_ value: String, to path: String) -> Int32 {
    let file = open(path, O_WRONLY | O_CLOEXEC)
    guard file >= 0 else { return errno }
    defer { close(file) }
    var value = value
    let written = value.withUTF8 { Glibc.write(file, $0.baseAddress, $0.count) }
    return written < 0 ? errno : 0
  }
}

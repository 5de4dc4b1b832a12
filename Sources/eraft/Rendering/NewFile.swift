import Foundation
import RaftBase

/// Writes files that must not exist yet.
enum NewFile {
  /// Writes text to a file that is created with `mode`, so that a secret is never readable by others.
  ///
  /// Throws ``CommandProblem`` if the file exists or cannot be created. A partially written file is removed.
  static func write(_ text: String, to path: String, mode: mode_t = 0o644) throws {
    let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else {
      throw CommandProblem(
        text: "\(path): cannot be created: \(SystemError.reason())", code: .unusable)
    }
    let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    do {
      try file.write(contentsOf: Data(text.utf8))
      try file.synchronize()
    } catch {
      unlink(path)
      throw error
    }
  }
}

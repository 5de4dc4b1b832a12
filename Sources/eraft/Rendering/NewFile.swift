import Foundation
import RaftBase

/// Writes files that must not be there yet.
enum NewFile {
  /// Writes a text; with `mode` from the start, so that a secret is at no time readable by others.
  ///
  /// Throws ``CommandProblem`` when the file is there or cannot be made. A file that cannot be written whole is removed.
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

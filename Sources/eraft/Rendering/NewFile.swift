import Foundation
import RaftBase

/// Writes files that must not exist yet.
enum NewFile {
  /// Writes text to a file that is created with `mode`, so that a secret is never readable by others.
  ///
  /// Throws ``CommandProblem`` if the file exists or cannot be created. It gets its name only when it is complete.
  static func write(_ text: String, to path: String, mode: mode_t = 0o644) throws {
    func problem() -> CommandProblem {
      CommandProblem(text: "\(path): cannot be created: \(SystemError.reason())", code: .unusable)
    }
    let directory = path[..<(path.lastIndex(of: "/").map(path.index(after:)) ?? path.startIndex)]
    let partial = "\(directory).eraft-\(UUID().uuidString)"
    let descriptor = open(partial, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw problem() }
    defer {
      close(descriptor)
      unlink(partial)
    }
    // Otherwise a limit on the size of files would kill the process instead of failing the write.
    signal(SIGXFSZ, SIG_IGN)
    var rest = ArraySlice(text.utf8)
    while !rest.isEmpty {
      let written = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      guard written >= 0 || errno == EINTR else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
      rest = rest.dropFirst(max(0, written))
    }
    guard fsync(descriptor) == 0 else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
    if link(partial, path) == 0 { return }
    // Some file systems have no hard links.
    guard errno != EEXIST, rename(partial, path) == 0 else { throw problem() }
  }
}

import Foundation
import Glibc
import RaftBase

/// A directory that is deleted on request or when this process exits, even by a crash: a shell waits for EOF on a pipe
/// that this process holds, and then deletes what is left.
final class GuardedDirectory {
  let path: String
  private var cleaner: PipedProcess?

  /// Whether it has been removed.
  var isRemoved: Bool { cleaner == nil }

  /// Takes ownership of a directory that was created for this purpose.
  init(guarding path: String) throws {
    self.path = path
    let script = """
      read line
      for attempt in 1 2 3 4 5 6 7 8 9 10; do
        [ -e "$0" ] || exit 0
        rm -rf -- "$0" && exit 0
        sleep 0.2
      done
      """
    do {
      cleaner = try PipedProcess(["/bin/sh", "-c", script, path], errors: .file("/dev/null"))
    } catch {
      try? FileManager.default.removeItem(atPath: path)
      throw error
    }
  }

  /// Creates a directory with a short path that only its owner can access.
  static func temporary() throws -> GuardedDirectory {
    var template = Array("/tmp/eraft-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { throw SystemError("no directory can be made in /tmp") }
    return try GuardedDirectory(
      guarding: String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self))
  }

  /// Removes the directory recursively.
  func remove() {
    guard let cleaner else { return }
    try? FileManager.default.removeItem(atPath: path)
    cleaner.finish(within: nil)
    self.cleaner = nil
  }

  deinit { remove() }
}

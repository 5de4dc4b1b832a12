import Foundation
import Glibc
import RaftBase

/// A directory that goes when it is removed or this process ends, however that ends: a shell waits at the end of a pipe that
/// this process holds, and removes what is left.
final class GuardedDirectory {
  let path: String
  private var cleaner: PipedProcess?

  /// Whether it has been removed.
  var isRemoved: Bool { cleaner == nil }

  /// Takes over a directory that was made for this.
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

  /// Makes one with a short path, which only its owner may enter.
  static func temporary() throws -> GuardedDirectory {
    var template = Array("/tmp/eraft-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { throw SystemError("no directory can be made in /tmp") }
    return try GuardedDirectory(
      guarding: String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self))
  }

  /// Removes it with all that is in it.
  func remove() {
    guard let cleaner else { return }
    try? FileManager.default.removeItem(atPath: path)
    cleaner.finish(within: nil)
    self.cleaner = nil
  }

  deinit { remove() }
}

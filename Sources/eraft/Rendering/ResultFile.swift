import Foundation
import RaftSweeps
import RaftTraces

/// Writes a result that is a single file.
enum ResultFile {
  /// Keeps an earlier file with other content, and says where.
  static func write(_ bytes: some Sequence<UInt8>, to path: String) throws {
    var facts = stat()
    if stat(path, &facts) == 0, facts.st_mode & S_IFMT != S_IFREG {
      // A pipe or a device, such as /dev/null, has nothing to keep, and must not be replaced.
      let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
      return try file.write(contentsOf: Array(bytes))
    }
    let isLink = lstat(path, &facts) == 0 && facts.st_mode & S_IFMT == S_IFLNK
    let target = isLink ? URL(fileURLWithPath: path).resolvingSymlinksInPath().path : path
    guard let kept = try ResultFolder.write(Array(bytes), to: target) else { return }
    StandardError.write(Render.printable(KeptResults.note(on: path, keptAs: kept)) + "\n")
  }
}

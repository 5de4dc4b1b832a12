import Glibc
import RaftBase

/// Operations on a file, or on a directory with all that it contains. None follows a symbolic link in it.
extension POSIX {
  private static let blockSize = 1 << 16

  static func removeTree(_ path: String) throws(TraceError) {
    guard isDirectory(path) else { return try removeFile(path) }
    for name in try names(in: path) { try removeTree("\(path)/\(name)") }
    guard rmdir(path) == 0 else { throw failure("remove", path) }
  }

  /// Gives `target` the files of `source` that it lacks: as hard links, or as copies on a file system without them.
  static func linkMissing(from source: String, to target: String) throws(TraceError) {
    if isDirectory(source) {
      try makeDirectories(target)
      for name in try names(in: source) { try linkMissing(from: "\(source)/\(name)", to: "\(target)/\(name)") }
    } else if !exists(target) {
      try makeDirectories(parent(of: target))
      // The guardian of a killed run may still be removing its processes' files.
      if link(source, target) != 0, errno != ENOENT { try copy(source, to: target) }
    }
  }

  /// Whether every file of `source` that `target` has too has the same bytes there.
  static func agree(_ source: String, _ target: String) throws(TraceError) -> Bool {
    var one = stat()
    var other = stat()
    guard lstat(source, &one) == 0 else { throw failure("read", source) }
    guard lstat(target, &other) == 0 else { return errno == ENOENT }
    if isDirectory(source) {
      for name in try names(in: source) where try !agree("\(source)/\(name)", "\(target)/\(name)") { return false }
      return true
    }
    if one.st_ino == other.st_ino, one.st_dev == other.st_dev { return true }
    guard isFile(source), isFile(target), one.st_size == other.st_size else { return false }
    let first = try OpenFile<TraceError>.open(source)
    let second = try OpenFile<TraceError>.open(target)
    while true {
      let block = try nextBlock(of: first)
      guard try block == nextBlock(of: second) else { return false }
      if block.isEmpty { return true }
    }
  }

  private static func copy(_ source: String, to target: String) throws(TraceError) {
    let input = try OpenFile<TraceError>.open(source)
    let output = try OpenFile<TraceError>.create(target)
    while case let block = try nextBlock(of: input), !block.isEmpty {
      try block.withUnsafeBufferPointer { (bytes) throws(TraceError) in
        try output.writeAll(UnsafeRawBufferPointer(bytes))
      }
    }
    try output.close()
  }

  private static func nextBlock(of file: OpenFile<TraceError>) throws(TraceError) -> [UInt8] {
    var block = [UInt8](repeating: 0, count: blockSize)
    let count = try block.withUnsafeMutableBufferPointer { (bytes) throws(TraceError) in
      try file.readSome(into: UnsafeMutableRawBufferPointer(bytes))
    }
    block.removeLast(blockSize - count)
    return block
  }
}

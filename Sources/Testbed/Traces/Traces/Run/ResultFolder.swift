import Glibc
import RaftBase

/// A short, exclusive change to a folder of results. `result_folder.py` follows the same convention.
///
/// Nothing is overwritten. What a new result displaces is first linked into `.previous/N/`, which gets its name only when it is
/// whole, so a command that is killed at any moment leaves a whole copy. That copy is deleted only once the same bytes have been
/// made again.
package final class ResultFolder {
  /// Hidden, so that globs such as `runs/*` do not mix kept results with current ones.
  private static let previous = ".previous"
  /// The lock, and whatever is not whole yet. The next writer removes what a killed one left there.
  private static let draftName = ".eraft-draft"
  private static let lockName = "lock"

  package let path: String
  private let lock: OpenFile<TraceError>
  private var draft: String { "\(path)/\(Self.draftName)" }
  private var scratch: String { "\(draft)/scratch" }

  /// Creates the folder if necessary, and waits for other writers. The caller must call ``close()``.
  package init(_ path: String) throws(TraceError) {
    self.path = path
    try POSIX.makeDirectories(path)
    lock = try Self.awaitLock(in: "\(path)/\(Self.draftName)")
  }

  package func close() {
    // Errors only leave a draft behind, which the next writer removes.
    for name in (try? POSIX.names(in: draft)) ?? [] where name != Self.lockName {
      try? POSIX.removeTree("\(draft)/\(name)")
    }
    unlink(lock.path)
    try? lock.close()
    POSIX.removeEmptyDirectory(draft)
  }

  /// Writes a file, and returns where its earlier content is kept, if that was different.
  package static func write(_ bytes: [UInt8], to file: String) throws(TraceError) -> String? {
    let folder = try ResultFolder(POSIX.parent(of: file))
    defer { folder.close() }
    let name = String(file.split(separator: "/").last ?? "")
    if POSIX.isDirectory(file) { throw .system(operation: "write", path: file, code: EISDIR) }
    let kept = try folder.keep([name])
    try folder.put(bytes, as: name)
    guard let kept, try !folder.discardIfRepeated(kept, marker: name) else { return nil }
    return "\(kept)/\(name)"
  }

  /// The paths of the results that are kept in a folder, oldest first.
  package static func kept(in path: String) throws(TraceError) -> [String] {
    try numbers(in: path).map { "\(path)/\(previous)/\($0)" }
  }

  /// Whether the folder has nothing but this convention's own entries.
  var isEmpty: Bool {
    get throws(TraceError) { try POSIX.names(in: path).allSatisfy { $0 == Self.draftName || $0 == Self.previous } }
  }

  /// Links those of the files and directories that exist into a new `.previous/N/`, and returns its path; nil if none exists.
  package func keep(_ names: [String]) throws(TraceError) -> String? {
    let present = names.filter { POSIX.exists("\(path)/\($0)") }
    guard !present.isEmpty else { return nil }
    try POSIX.removeTree(scratch)
    for name in present { try POSIX.linkMissing(from: "\(path)/\(name)", to: "\(scratch)/\(name)") }
    let kept = "\(path)/\(Self.previous)/\((try Self.numbers(in: path).last ?? 0) + 1)"
    try POSIX.makeDirectories(POSIX.parent(of: kept))
    try POSIX.move(scratch, to: kept)
    return kept
  }

  /// Removes entries in their order, and the subdirectories that this empties. They must be kept, or be no results.
  package func remove(_ names: [String]) throws(TraceError) {
    for name in names where POSIX.exists("\(path)/\(name)") {
      try discard("\(path)/\(name)")
      var parent = POSIX.parent(of: name)
      while parent != ".", rmdir("\(path)/\(parent)") == 0 { parent = POSIX.parent(of: parent) }
    }
  }

  /// Keeps entries and removes them.
  @discardableResult
  package func setAside(_ names: [String]) throws(TraceError) -> String? {
    let kept = try keep(names)
    try remove(names)
    return kept
  }

  /// Creates or replaces a file atomically. An earlier one must be kept, or be no result.
  package func put(_ bytes: [UInt8], as name: String) throws(TraceError) {
    try POSIX.removeTree(scratch)
    let file = try OpenFile<TraceError>.create(scratch)
    try bytes.withUnsafeBufferPointer { (bytes) throws(TraceError) in try file.writeAll(UnsafeRawBufferPointer(bytes)) }
    try file.close()
    try POSIX.move(scratch, to: "\(path)/\(name)")
  }

  /// Deletes a kept result if the folder has its `marker` again, and none of its files with other bytes. The files that were not
  /// made again, such as figures, return to the folder, since they describe the same data.
  @discardableResult
  package func discardIfRepeated(_ kept: String, marker: String) throws(TraceError) -> Bool {
    guard POSIX.exists("\(path)/\(marker)"), POSIX.exists("\(kept)/\(marker)"),
      try POSIX.agree("\(kept)/\(marker)", "\(path)/\(marker)"), try POSIX.agree(kept, path)
    else { return false }
    try POSIX.linkMissing(from: kept, to: path)
    try discard(kept: kept)
    return true
  }

  /// Puts a kept result back. Its `marker` comes last, and replaces that of the attempt which displaced it.
  func restore(_ kept: String, marker: String) throws(TraceError) {
    try POSIX.linkMissing(from: kept, to: path)
    try POSIX.removeTree(scratch)
    try POSIX.linkMissing(from: "\(kept)/\(marker)", to: scratch)
    try POSIX.move(scratch, to: "\(path)/\(marker)")
    try discardIfRepeated(kept, marker: marker)
  }

  private func discard(kept: String) throws(TraceError) {
    try discard(kept)
    POSIX.removeEmptyDirectory(POSIX.parent(of: kept))
  }

  /// A directory is renamed first, so that no reader sees half of it.
  private func discard(_ entry: String) throws(TraceError) {
    guard POSIX.isDirectory(entry) else { return try POSIX.removeFile(entry) }
    try POSIX.removeTree(scratch)
    try POSIX.move(entry, to: scratch)
    try POSIX.removeTree(scratch)
  }

  private static func numbers(in path: String) throws(TraceError) -> [Int] {
    try POSIX.names(in: "\(path)/\(previous)").compactMap { Int($0) }.sorted()
  }

  /// The lock is a file that is open for writing, because NFS grants no other.
  private static func awaitLock(in draft: String) throws(TraceError) -> OpenFile<TraceError> {
    let path = "\(draft)/\(lockName)"
    while true {
      _ = try POSIX.makeDirectory(draft)
      let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
      if descriptor < 0, errno == ENOENT { continue }
      guard descriptor >= 0 else { throw POSIX.failure("create", path) }
      let file = OpenFile<TraceError>(descriptor: descriptor, path: path)
      // Some cluster file systems have no locks, which must not prevent a sweep.
      while flock(descriptor, LOCK_EX) != 0, errno == EINTR {}
      // The writer before this one removes the file when it is done.
      var held = stat()
      var named = stat()
      if fstat(descriptor, &held) == 0, stat(path, &named) == 0, held.st_ino == named.st_ino { return file }
    }
  }
}

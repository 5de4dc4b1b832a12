import Glibc
import RaftBase

extension TraceError: FileFailure {}

/// System calls on the paths of a run directory, with typed errors.
enum POSIX {
  /// The error of the system call that just failed.
  static func failure(_ operation: String, _ path: String) -> TraceError {
    .system(operation: operation, path: path, code: errno)
  }

  /// Creates a directory; false if the path already exists.
  static func makeDirectory(_ path: String) throws(TraceError) -> Bool {
    if mkdir(path, 0o755) == 0 { return true }
    guard errno == EEXIST else { throw failure("create the directory", path) }
    return false
  }

  /// Removes a directory if it is empty; ignores errors.
  static func removeEmptyDirectory(_ path: String) { _ = rmdir(path) }

  /// Removes a file; a missing file is not an error.
  static func removeFile(_ path: String) throws(TraceError) {
    guard unlink(path) == 0 || errno == ENOENT else { throw failure("remove", path) }
  }

  /// Renames a file, replacing any existing target.
  static func move(_ source: String, to target: String) throws(TraceError) {
    guard rename(source, target) == 0 else { throw failure("replace", target) }
  }

  /// Whether the path is a regular file.
  static func isFile(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
  }

  /// The names in a directory, without hidden ones; none if it cannot be read.
  static func names(in path: String) -> [String] {
    guard let directory = opendir(path) else { return [] }
    defer { closedir(directory) }
    var names: [String] = []
    while let entry = readdir(directory) {
      let name = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
      names.append(String(cString: name))
    }
    return names.filter { !$0.hasPrefix(".") }
  }

  static func isEmptyDirectory(_ path: String) throws(TraceError) -> Bool {
    guard let directory = opendir(path) else { throw failure("open the directory", path) }
    defer { closedir(directory) }
    var count = 0
    while readdir(directory) != nil { count += 1 }
    return count <= 2
  }

  /// The operating system and the CPU architecture, such as `Linux` and `x86_64`.
  static func system() -> (name: String, machine: String) {
    var facts = utsname()
    guard uname(&facts) == 0 else { return ("unknown", "unknown") }
    func text<Characters>(_ characters: Characters) -> String {
      withUnsafeBytes(of: characters) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }
    return (text(facts.sysname), text(facts.machine))
  }
}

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
    if mkdir(path, 0o777) == 0 { return true }
    guard errno == EEXIST else { throw failure("create the directory", path) }
    return false
  }

  /// Creates a directory and its parents, and returns those that were new, outermost first. On failure none is left.
  @discardableResult
  static func makeDirectories(_ path: String) throws(TraceError) -> [String] {
    guard !exists(path) else { return [] }
    let made = parent(of: path) == path ? [] : try makeDirectories(parent(of: path))
    do {
      return try makeDirectory(path) ? made + [path] : made
    } catch {
      made.reversed().forEach(removeEmptyDirectory)
      throw error
    }
  }

  /// The path without its last part; `.` for a plain name.
  static func parent(of path: String) -> String {
    let parent = path.split(separator: "/").dropLast().joined(separator: "/")
    return path.hasPrefix("/") ? "/\(parent)" : parent.isEmpty ? "." : parent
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

  static func exists(_ path: String) -> Bool { kind(of: path) != nil }

  /// Whether the path is a regular file.
  static func isFile(_ path: String) -> Bool { kind(of: path) == S_IFREG }

  static func isDirectory(_ path: String) -> Bool { kind(of: path) == S_IFDIR }

  private static func kind(of path: String) -> mode_t? {
    var status = stat()
    return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
  }

  /// The names in a directory; none if there is no such directory.
  static func names(in path: String) throws(TraceError) -> [String] {
    guard let directory = opendir(path) else {
      if errno == ENOENT || errno == ENOTDIR { return [] }
      throw failure("open the directory", path)
    }
    defer { closedir(directory) }
    var names: [String] = []
    while let entry = readdir(directory) {
      let name = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
      names.append(String(cString: name))
    }
    return names.filter { $0 != "." && $0 != ".." }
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

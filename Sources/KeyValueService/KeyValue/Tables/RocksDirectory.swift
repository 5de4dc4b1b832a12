#if RocksDB
  #if canImport(Musl)
    import Musl
  #else
    import Glibc
  #endif
  import Synchronization

  /// A directory of databases, one for each table that is in use.
  ///
  /// Only a node's log and snapshots are persistent. An entry is applied once a quorum has it, and that quorum need not
  /// include this node's disk, so a database that survived a crash might hold writes that are missing from the log.
  /// Therefore no database outlives its table: the directory is cleared when it is opened, databases have no
  /// write-ahead log, and a starting node rebuilds one from its snapshot and its log.
  package final class RocksDirectory: Hashable, Sendable {
    let path: String

    private static let prefix = "keys-"
    /// Shared by all directories, because a database that is about to close may be in a directory that has been
    /// reopened.
    private static let numbers = Atomic<UInt64>(0)

    init(_ path: String) throws(StateFailure) {
      self.path = path
      guard mkdir(path, 0o755) == 0 || errno == EEXIST else { throw RocksDirectory.failure(path, errno) }
      for name in try RocksDirectory.names(in: path) where name.hasPrefix(RocksDirectory.prefix) {
        try RocksDirectory.remove("\(path)/\(name)")
      }
    }

    /// A path for a new database.
    func nextPath() -> String {
      "\(path)/\(RocksDirectory.prefix)\(getpid())-\(RocksDirectory.numbers.add(1, ordering: .relaxed).newValue)"
    }

    /// Removes a directory of files.
    static func remove(_ path: String) throws(StateFailure) {
      for name in try names(in: path) {
        guard unlink("\(path)/\(name)") == 0 || errno == ENOENT else { throw failure("\(path)/\(name)", errno) }
      }
      guard rmdir(path) == 0 || errno == ENOENT else { throw failure(path, errno) }
    }

    private static func names(in path: String) throws(StateFailure) -> [String] {
      guard let stream = opendir(path) else {
        if errno == ENOENT { return [] }
        throw failure(path, errno)
      }
      defer { closedir(stream) }
      var names: [String] = []
      while let entry = readdir(stream) {
        let name = withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        if name != "." && name != ".." { names.append(name) }
      }
      return names
    }

    private static func failure(_ path: String, _ code: Int32) -> StateFailure {
      StateFailure("\(path): \(String(cString: strerror(code)).lowercased())")
    }

    package static func == (left: RocksDirectory, right: RocksDirectory) -> Bool { left === right }

    package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
  }
#endif

#if RocksDB
  #if canImport(Musl)
    import Musl
  #else
    import Glibc
  #endif
  import Synchronization

  /// A directory of databases, one for each table that is in use.
  ///
  /// What lasts of a node is its log and its snapshots. An entry is applied once a quorum has it, and this node's own
  /// disk need not be in that quorum: a database that outlived a crash might hold writes that the log lacks. So no
  /// database outlives its table: the directory is cleared when it is opened, databases have no log of their own, and a
  /// node that starts fills a new one from its snapshot and its log.
  package final class RocksDirectory: Hashable, Sendable {
    let path: String

    private static let prefix = "keys-"
    /// Counted over all directories: a database that is about to close may be in a directory that is opened anew.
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

    /// Whether both are the same object.
    package static func == (left: RocksDirectory, right: RocksDirectory) -> Bool { left === right }

    /// Hashes the object's identity.
    package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
  }
#endif

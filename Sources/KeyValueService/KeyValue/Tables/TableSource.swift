/// The storage backends for a store's keys.
package enum TableKind: String, Hashable, Sendable, CaseIterable {
  /// A dictionary in memory.
  case memory
  /// RocksDB, for data sets that do not fit in memory.
  case rocksDB = "rocksdb"

  /// The backends in this build. RocksDB requires the package trait of the same name.
  package static var available: [TableKind] {
    #if RocksDB
      allCases
    #else
      [.memory]
    #endif
  }
}

/// Where the tables of new stores come from.
package enum TableSource: Hashable, Sendable {
  /// Each is a dictionary in memory.
  case memory
  #if RocksDB
    /// Each is a database in a directory.
    case rocksDB(RocksDirectory)
  #endif

  /// Whether the tables may become unreadable or unwritable: those in memory never do.
  package var mayFail: Bool { self != .memory }

  /// Creates a source for a backend. On-disk tables are kept in `directory`, which is created if missing, and cleared
  /// of leftovers from earlier processes.
  ///
  /// Throws if this build does not support the kind, or the directory is unusable.
  package init(_ kind: TableKind, in directory: @autoclosure () -> String) throws(StateFailure) {
    switch kind {
    case .memory: self = .memory
    case .rocksDB:
      #if RocksDB
        self = .rocksDB(try RocksDirectory(directory()))
      #else
        throw StateFailure("this build has no RocksDB: it was built without the package trait RocksDB")
      #endif
    }
  }
}

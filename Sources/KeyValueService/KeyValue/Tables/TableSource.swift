/// What can keep the keys of a store.
package enum TableKind: String, Hashable, Sendable, CaseIterable {
  /// A dictionary in memory.
  case memory
  /// RocksDB, for keys that are too many for memory.
  case rocksDB = "rocksdb"

  /// The kinds that this build has: RocksDB is there with the package trait of its name.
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

  /// A source of tables of a kind; those on disk are kept in `directory`, which is made when it is not there and
  /// cleared of what earlier processes left in it.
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

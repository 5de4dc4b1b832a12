#if RocksDB
  import Synchronization

  /// A database state that one or more tables share. It is the live state until one of them diverges from it.
  final class RocksVersion: Sendable {
    let database: RocksDatabase
    /// Nil while this is the live state. The lock is held while reading a key or creating an iterator, because another
    /// thread may write to a copy of the table concurrently.
    private let snapshot = Mutex<RocksSnapshot?>(nil)

    init(_ database: RocksDatabase) { self.database = database }

    deinit { snapshot.withLock { if let snapshot = $0 { database.release(snapshot) } } }

    var isLive: Bool { snapshot.withLock { $0 == nil } }

    func withBytes<Result: Sendable>(of key: Key, _ look: (UnsafeRawBufferPointer) -> Result) -> Result? {
      snapshot.withLock { database.withBytes(of: key, in: $0, look) }
    }

    /// Iterates over the entries. The closure may look up other keys: the lock is held only while the iterator is
    /// created.
    func walk(after key: Key?, while visit: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool) {
      guard let iterator = snapshot.withLock({ database.iterator(in: $0) }) else { return }
      database.walk(iterator, after: key, while: visit)
    }

    func walk(
      _ range: RecordRange, backwards: Bool, while visit: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) {
      guard let iterator = snapshot.withLock({ database.iterator(in: $0) }) else { return }
      database.walk(iterator, range, backwards: backwards, while: visit)
    }

    /// Pins this version to a snapshot, so that a new version can take over the live state; false if it is already
    /// pinned.
    func leave() -> Bool {
      snapshot.withLock { snapshot in
        guard snapshot == nil else { return false }
        snapshot = database.snapshot()
        return true
      }
    }

    /// A new database with the same contents.
    func copied() -> RocksVersion {
      let copy = RocksDatabase(in: database.directory)
      walk(after: nil) { key, value in
        copy.put(Key(Array(key)), Array(value))
        return true
      }
      if let failure = database.failure { copy.fail("\(failure)") }
      return RocksVersion(copy)
    }
  }
#endif

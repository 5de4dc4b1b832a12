#if RocksDB
  import Synchronization

  /// A state of a database that one table or several see: the live one, until one of them leaves it behind.
  final class RocksVersion: Sendable {
    let database: RocksDatabase
    /// Nil while the state is the live one. The lock is held while a key is read and while an iterator is made: another
    /// thread may have a copy of the table that is written to meanwhile.
    private let snapshot = Mutex<RocksSnapshot?>(nil)

    init(_ database: RocksDatabase) { self.database = database }

    deinit { snapshot.withLock { if let snapshot = $0 { database.release(snapshot) } } }

    var isLive: Bool { snapshot.withLock { $0 == nil } }

    func withBytes<Result: Sendable>(of key: Key, _ look: (UnsafeRawBufferPointer) -> Result) -> Result? {
      snapshot.withLock { database.withBytes(of: key, in: $0, look) }
    }

    /// Goes through the entries. A closure may look up others: the lock is held only until the iterator has its state.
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

    /// Leaves the live state to a new version; false when that was done before.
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

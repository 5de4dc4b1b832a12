#if RocksDB
  import CRocksDB
  import Raft
  import Synchronization

  /// A RocksDB database, accessed through the C API. It is deleted when the last table that uses it is released.
  ///
  /// The first error is sticky: after it, writes are dropped and reads return nothing. RocksDB is thread-safe, and
  /// everything here except that error is immutable, hence `@unchecked Sendable`.
  final class RocksDatabase: @unchecked Sendable {
    /// The directory that contains the database, retained for the database's lifetime.
    let directory: RocksDirectory
    private let path: String
    private let handle: OpaquePointer?
    private let live = rocksdb_readoptions_create()
    private let writing = rocksdb_writeoptions_create()
    private let firstFailure = Mutex<StateFailure?>(nil)

    /// The size of the block cache in bytes.
    private static let cacheBytes = 64 << 20
    /// The limit on open files per database, which leaves file descriptors for connections.
    private static let openFiles: Int32 = 32

    init(in directory: RocksDirectory) {
      self.directory = directory
      path = directory.nextPath()
      let options = RocksDatabase.options()
      defer { rocksdb_options_destroy(options) }
      // The data need not be durable.
      rocksdb_writeoptions_disable_WAL(writing, 1)
      var error: UnsafeMutablePointer<CChar>?
      handle = rocksdb_open(options, path, &error)
      recordError(error)
    }

    deinit {
      if let handle { rocksdb_close(handle) }
      rocksdb_readoptions_destroy(live)
      rocksdb_writeoptions_destroy(writing)
      // Leftovers are deleted when the directory is next opened.
      try? RocksDirectory.remove(path)
    }

    private static func options() -> OpaquePointer? {
      let options = rocksdb_options_create()
      rocksdb_options_set_create_if_missing(options, 1)
      rocksdb_options_set_error_if_exists(options, 1)
      rocksdb_options_set_max_open_files(options, openFiles)
      // Write only errors to RocksDB's info log, in the database's directory.
      rocksdb_options_set_info_log_level(options, 3)
      // Closing would flush memtables to files that are then deleted. The C API has no setter for this option.
      var error: UnsafeMutablePointer<CChar>?
      rocksdb_get_options_from_string(options, "avoid_flush_during_shutdown=true", options, &error)
      if let error { rocksdb_free(error) }
      let blocks = rocksdb_block_based_options_create()
      let cache = rocksdb_cache_create_lru(cacheBytes)
      rocksdb_block_based_options_set_block_cache(blocks, cache)
      rocksdb_block_based_options_set_filter_policy(blocks, rocksdb_filterpolicy_create_bloom_full(10))
      rocksdb_options_set_block_based_table_factory(options, blocks)
      rocksdb_cache_destroy(cache)
      rocksdb_block_based_options_destroy(blocks)
      return options
    }

    var failure: StateFailure? { firstFailure.withLock { $0 } }

    /// Records and frees a RocksDB error message. Returns true if there was no error.
    @discardableResult
    private func recordError(_ error: UnsafeMutablePointer<CChar>?) -> Bool {
      guard let error else { return true }
      fail(String(cString: error))
      rocksdb_free(error)
      return false
    }

    /// Records a failure, which invalidates all further reads.
    func fail(_ message: String) {
      firstFailure.withLock { if $0 == nil { $0 = StateFailure("RocksDB in \(path): \(message)") } }
    }

    /// Calls a closure with the bytes stored under a key, in the live state or in a snapshot.
    func withBytes<Result: Sendable>(
      of key: Key, in snapshot: RocksSnapshot?, _ look: (UnsafeRawBufferPointer) -> Result
    ) -> Result? {
      guard let handle, failure == nil else { return nil }
      var error: UnsafeMutablePointer<CChar>?
      let found = key.withBytes {
        rocksdb_get_pinned(handle, snapshot?.reading ?? live, $0.baseAddress, $0.count, &error)
      }
      guard recordError(error), let found else { return nil }
      defer { rocksdb_pinnableslice_destroy(found) }
      var count = 0
      let start = rocksdb_pinnableslice_value(found, &count)
      return look(UnsafeRawBufferPointer(start: start, count: count))
    }

    func put(_ key: Key, _ bytes: [UInt8]) {
      guard let handle, failure == nil else { return }
      var error: UnsafeMutablePointer<CChar>?
      key.withBytes { key in
        bytes.withUnsafeBytes {
          rocksdb_put(handle, writing, key.baseAddress, key.count, $0.baseAddress, $0.count, &error)
        }
      }
      recordError(error)
    }

    func delete(_ key: Key) {
      guard let handle, failure == nil else { return }
      var error: UnsafeMutablePointer<CChar>?
      key.withBytes { rocksdb_delete(handle, writing, $0.baseAddress, $0.count, &error) }
      recordError(error)
    }

    /// An iterator over the current state or a snapshot, unaffected by later writes; nil if there is no database.
    func iterator(in snapshot: RocksSnapshot?) -> RocksIterator? {
      guard let handle, failure == nil else { return nil }
      return RocksIterator(pointer: rocksdb_create_iterator(handle, snapshot?.reading ?? live))
    }

    /// Visits the entries after a key, or all entries, in order, until the closure returns false.
    func walk(
      _ entries: borrowing RocksIterator, after key: Key?,
      while visit: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) {
      let iterator = entries.pointer
      if let key {
        // In bytewise order, a key's successor is the key followed by a zero byte.
        (key.bytes + [0]).withUnsafeBytes { rocksdb_iter_seek(iterator, $0.baseAddress, $0.count) }
      } else {
        rocksdb_iter_seek_to_first(iterator)
      }
      while rocksdb_iter_valid(iterator) != 0, RocksDatabase.look(at: iterator, visit) { rocksdb_iter_next(iterator) }
      recordIteratorError(of: iterator)
    }

    /// Visits a range of records, forwards or backwards, until the closure returns false.
    func walk(
      _ entries: borrowing RocksIterator, _ range: RecordRange, backwards: Bool,
      while visit: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) {
      func visitWithin(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool {
        let name = RecordName(Array(name))
        return range.lower <= name && name < range.upper && name.bytes.withUnsafeBytes { visit($0, value) }
      }
      guard range.lower < range.upper else { return }
      let iterator = entries.pointer
      (backwards ? range.upper : range.lower).bytes.withUnsafeBytes {
        rocksdb_iter_seek(iterator, $0.baseAddress, $0.count)
      }
      if backwards {
        // The range's last record is the one before its upper bound, or else the last in the database.
        if rocksdb_iter_valid(iterator) != 0 {
          rocksdb_iter_prev(iterator)
        } else {
          rocksdb_iter_seek_to_last(iterator)
        }
      }
      while rocksdb_iter_valid(iterator) != 0, RocksDatabase.look(at: iterator, visitWithin) {
        if backwards { rocksdb_iter_prev(iterator) } else { rocksdb_iter_next(iterator) }
      }
      recordIteratorError(of: iterator)
    }

    private func recordIteratorError(of iterator: OpaquePointer?) {
      var error: UnsafeMutablePointer<CChar>?
      rocksdb_iter_get_error(iterator, &error)
      recordError(error)
    }

    private static func look(
      at iterator: OpaquePointer?, _ visit: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) -> Bool {
      var (keyCount, valueCount) = (0, 0)
      let key = rocksdb_iter_key(iterator, &keyCount)
      let value = rocksdb_iter_value(iterator, &valueCount)
      return visit(
        UnsafeRawBufferPointer(start: key, count: keyCount), UnsafeRawBufferPointer(start: value, count: valueCount))
    }

    /// A snapshot of the current state; nil if there is no database.
    func snapshot() -> RocksSnapshot? { handle.map { RocksSnapshot(of: $0) } }

    /// Releases a snapshot.
    func release(_ snapshot: RocksSnapshot) {
      if let handle { snapshot.release(of: handle) }
    }
  }

  /// An iterator, which must not outlive its database.
  struct RocksIterator: ~Copyable, @unchecked Sendable {
    fileprivate let pointer: OpaquePointer?

    deinit { rocksdb_iter_destroy(pointer) }
  }

  /// A state of a database that later writes do not change.
  struct RocksSnapshot: @unchecked Sendable {
    fileprivate let reading = rocksdb_readoptions_create()
    private let snapshot: OpaquePointer?

    fileprivate init(of database: OpaquePointer) {
      snapshot = rocksdb_create_snapshot(database)
      rocksdb_readoptions_set_snapshot(reading, snapshot)
    }

    fileprivate func release(of database: OpaquePointer) {
      rocksdb_readoptions_destroy(reading)
      rocksdb_release_snapshot(database, snapshot)
    }
  }
#endif

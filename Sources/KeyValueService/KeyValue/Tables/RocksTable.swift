#if RocksDB
  /// A key table in RocksDB. Each key maps to its entry's hash (8 bytes, little-endian) followed by its value.
  ///
  /// A copy is free until one of the two tables is written to. That one keeps the live database, and the other gets a
  /// snapshot from just before the write. Writing to a table that is on a snapshot first copies it, entry by entry,
  /// into its own database. That is correct, but a server never does it.
  struct RocksTable: KeyTable {
    private var version: RocksVersion
    private(set) var count = 0

    private static let hashBytes = MemoryLayout<UInt64>.size

    init(in directory: RocksDirectory) { version = RocksVersion(RocksDatabase(in: directory)) }

    var failure: StateFailure? { version.database.failure }

    func value(of key: Key) -> Value? { version.withBytes(of: key, RocksTable.value) }

    func length(of key: Key) -> Int? { version.withBytes(of: key) { $0.count - RocksTable.hashBytes } }

    mutating func set(_ key: Key, _ value: Value, hash: UInt64) -> UInt64? {
      becomeLive()
      let old = version.withBytes(of: key, RocksTable.hash)
      if old == nil { count += 1 }
      put(key, value, hash)
      return old
    }

    mutating func append(_ bytes: [UInt8], to key: Key, upTo limit: Int) -> TableAppend {
      becomeLive()
      let found = version.withBytes(of: key) { (hash: RocksTable.hash($0), value: RocksTable.value($0)) }
      guard let (old, value) = found else { return .absent }
      let (length, overflow) = value.count.addingReportingOverflow(bytes.count)
      guard !overflow, length <= limit else { return .tooLong }
      let longer = value + bytes
      let new = Store.entryHash(key, longer)
      put(key, longer, new)
      return .appended(length: length, old: old, new: new)
    }

    mutating func remove(_ key: Key) -> UInt64? {
      becomeLive()
      guard let old = version.withBytes(of: key, RocksTable.hash) else { return nil }
      version.database.delete(key)
      count -= 1
      return old
    }

    func sortedKeys(where isWanted: (Key) -> Bool) -> [Key] {
      var keys: [Key] = []
      version.walk(after: nil) { bytes, _ in
        let key = Key(Array(bytes))
        if isWanted(key) { keys.append(key) }
        return true
      }
      return keys
    }

    func inOrder() -> Entries { Entries(version: version) }

    /// Iterates over a range of records, forwards or backwards, while the closure returns true. Values are loaded on
    /// demand.
    func walk(_ range: RecordRange, backwards: Bool, while visit: (RecordName, () -> Value) -> Bool) {
      version.walk(range, backwards: backwards) { name, value in
        visit(RecordName(Array(name))) { RocksTable.value(value) }
      }
    }

    private func put(_ key: Key, _ value: Value, _ hash: UInt64) {
      var bytes: [UInt8] = []
      bytes.reserveCapacity(RocksTable.hashBytes + value.count)
      withUnsafeBytes(of: hash.littleEndian) { bytes.append(contentsOf: $0) }
      bytes.append(contentsOf: value)
      version.database.put(key, bytes)
    }

    private static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
      UInt64(littleEndian: bytes.loadUnaligned(as: UInt64.self))
    }

    private static func value(_ bytes: UnsafeRawBufferPointer) -> Value { Value(bytes.dropFirst(hashBytes)) }

    /// Ensures that this table, and no other, has the live state of its database.
    private mutating func becomeLive() {
      let isAlone = isKnownUniquelyReferenced(&version)
      if isAlone, version.isLive { return }
      version = version.leave() ? RocksVersion(version.database) : version.copied()
    }

    /// An iterator over a point-in-time view of the entries, fetched in batches.
    struct Entries: IteratorProtocol, Sendable {
      /// The approximate size of a batch in bytes.
      private static let runBytes = 256 << 10

      private let version: RocksVersion
      private var run: [(key: Key, value: Value)] = []
      private var position = 0
      private var last: Key?

      fileprivate init(version: RocksVersion) { self.version = version }

      mutating func next() -> (key: Key, value: Value)? {
        if position == run.count { fetch() }
        guard position < run.count else { return nil }
        defer { position += 1 }
        return run[position]
      }

      private mutating func fetch() {
        var (entries, bytes): ([(key: Key, value: Value)], Int) = ([], 0)
        version.walk(after: last) { key, value in
          entries.append((Key(Array(key)), RocksTable.value(value)))
          bytes += key.count + value.count
          return bytes < Entries.runBytes
        }
        run = entries
        position = 0
        last = entries.last?.key ?? last
      }
    }
  }
#endif

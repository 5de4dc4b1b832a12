#if RocksDB
  /// A store's table, in memory or in RocksDB.
  ///
  /// It is not a type parameter of ``Store``: servers in other modules hold stores, and the package is built without
  /// cross-module specialisation, so every call on a generic store would go through a witness table. Nor is it an enum,
  /// whose payload cannot be mutated in place. A build without RocksDB uses the in-memory table directly.
  struct Table: KeyTable {
    private(set) var memory = MemoryTable()
    /// Used instead of `memory` if set.
    private(set) var rocks: RocksTable?

    init(_ source: TableSource) {
      if case .rocksDB(let directory) = source { rocks = RocksTable(in: directory) }
    }

    var count: Int { rocks?.count ?? memory.count }
    /// The bytes of the keys and values that are in memory.
    var byteCount: Int { memory.byteCount }
    var failure: StateFailure? { rocks?.failure }

    func value(of key: Key) -> Value? {
      if let rocks { rocks.value(of: key) } else { memory.value(of: key) }
    }

    func length(of key: Key) -> Int? {
      if let rocks { rocks.length(of: key) } else { memory.length(of: key) }
    }

    func prefetch(_ key: Key) { if rocks == nil { memory.prefetch(key) } }
    func prefetch(_ entries: ContiguousArray<KeyedValue>) { if rocks == nil { memory.prefetch(entries) } }

    mutating func set(_ key: Key, _ value: Value, hash: UInt64) -> UInt64? {
      rocks == nil ? memory.set(key, value, hash: hash) : rocks!.set(key, value, hash: hash)
    }

    mutating func append(_ bytes: [UInt8], to key: Key, upTo limit: Int) -> TableAppend {
      rocks == nil ? memory.append(bytes, to: key, upTo: limit) : rocks!.append(bytes, to: key, upTo: limit)
    }

    mutating func remove(_ key: Key) -> UInt64? { rocks == nil ? memory.remove(key) : rocks!.remove(key) }

    func sortedKeys(where isWanted: (Key) -> Bool) -> [Key] {
      rocks?.sortedKeys(where: isWanted) ?? memory.sortedKeys(where: isWanted)
    }

    func inOrder() -> Entries { rocks.map { .rocks($0.inOrder()) } ?? .memory(memory.inOrder()) }

    /// An iterator over a point-in-time view of either kind of table.
    enum Entries: IteratorProtocol, Sendable {
      case memory(MemoryTable.Entries)
      case rocks(RocksTable.Entries)

      mutating func next() -> (key: Key, value: Value)? {
        switch self {
        case .memory(var entries):
          defer { self = .memory(entries) }
          return entries.next()
        case .rocks(var entries):
          defer { self = .rocks(entries) }
          return entries.next()
        }
      }
    }
  }
#else
  /// The table of a store.
  typealias Table = MemoryTable

  extension MemoryTable {
    init(_ source: TableSource) {}
  }
#endif

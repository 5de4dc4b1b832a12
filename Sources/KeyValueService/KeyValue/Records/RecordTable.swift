#if RocksDB
  /// The table of a store's records: in memory, or in a database separate from that of the strings.
  struct RecordTable: Sendable {
    private var memory = SortedTable()
    /// If set, used instead of `memory`.
    private var rocks: RocksTable?

    init(_ source: TableSource) {
      if case .rocksDB(let directory) = source { rocks = RocksTable(in: directory) }
    }

    var count: Int { rocks?.count ?? memory.count }
    var failure: StateFailure? { rocks?.failure }

    func value(of name: RecordName) -> [UInt8]? {
      if let rocks { rocks.value(of: Key(name.bytes)) } else { memory.value(of: name) }
    }

    mutating func set(_ name: RecordName, _ value: [UInt8], hash: UInt64) -> UInt64? {
      rocks == nil ? memory.set(name, value, hash: hash) : rocks!.set(Key(name.bytes), value, hash: hash)
    }

    mutating func remove(_ name: RecordName) -> UInt64? {
      rocks == nil ? memory.remove(name) : rocks!.remove(Key(name.bytes))
    }

    func count(in range: RecordRange) -> Int {
      guard let rocks else { return memory.count(in: range) }
      var count = 0
      rocks.walk(range, backwards: false) { _, _ in
        count += 1
        return true
      }
      return count
    }

    func walk(
      _ range: RecordRange, backwards: Bool = false, skipping skipped: Int = 0,
      while visit: (RecordName, [UInt8]) -> Bool
    ) {
      guard let rocks else { return memory.walk(range, backwards: backwards, skipping: skipped, while: visit) }
      var left = skipped
      rocks.walk(range, backwards: backwards) { name, value in
        if left == 0 { return visit(name, value()) }
        left -= 1
        return true
      }
    }

    func inOrder() -> Entries { rocks.map { .rocks($0.inOrder()) } ?? .memory(memory.inOrder()) }

    /// An iterator over a point-in-time view of the records, for either backend.
    enum Entries: IteratorProtocol, Sendable {
      case memory(SortedTable.Entries)
      case rocks(RocksTable.Entries)

      mutating func next() -> (name: RecordName, value: [UInt8])? {
        switch self {
        case .memory(var entries):
          defer { self = .memory(entries) }
          return entries.next()
        case .rocks(var entries):
          defer { self = .rocks(entries) }
          return entries.next().map { (RecordName($0.key.bytes), $0.value) }
        }
      }
    }
  }
#else
  /// The table of a store's records.
  typealias RecordTable = SortedTable

  extension SortedTable {
    init(_ source: TableSource) {}

    var failure: StateFailure? { nil }
  }
#endif

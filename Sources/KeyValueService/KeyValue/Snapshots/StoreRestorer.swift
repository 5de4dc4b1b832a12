/// Restores a store's frames of a snapshot; see ``StoreFrame``.
package struct StoreRestorer: SectionRestorer {
  private static let entriesAtOnce = 64
  /// An entry with a longer value is inserted immediately, so that buffered entries take at most 1 MiB.
  private static let longestWaitingValue = 16 << 10

  private let version: UInt8
  private var keysLeft: UInt64 = 0
  private var recordsLeft: UInt64 = 0
  private var lastKey: Key?
  private var lastRecord: RecordName?
  /// Entries buffered for insertion.
  private(set) var entries: ContiguousArray<KeyedValue> = []
  private var shardBytes: [UInt8] = []
  private var machine = MachineSectionReader()

  package init(version: UInt8, _ setup: StoreSetup) throws(SnapshotError) {
    guard version != SnapshotFormat.versionWithMachine || setup.machine != nil else { throw .noStateMachine }
    self.version = version
  }

  /// With records, a frame may have a member in place of the key, or the reply to a transaction.
  package var extraFrameBytes: Int {
    version > SnapshotFormat.version ? Records.longestMember + 2 * Store.fullReply + Store.largestReply : 0
  }

  package var awaitsFramesBeforeSessions: Bool { keysLeft > 0 || recordsLeft > 0 }
  package var isComplete: Bool { !awaitsFramesBeforeSessions && !machine.isWithinPart }

  package mutating func begin(_ header: SnapshotHeader, at offset: Int, in store: inout Store) throws(SnapshotError) {
    guard
      version == SnapshotFormat.versionWithMachine
        || (header.records != nil) == (version == SnapshotFormat.versionWithRecords)
    else { throw .wrongOrder(offset: offset) }
    keysLeft = header.entries
    guard let records = header.records else { return }
    recordsLeft = records.count
    store.records = Records(in: store.tables)
    store.records!.advance(to: records.clock)
  }

  package mutating func restore(_ frame: SnapshotFrame, into store: inout Store) throws(SnapshotError) {
    let (wrongOrder, wrongCount): (SnapshotError, SnapshotError) = (
      .wrongOrder(offset: frame.offset), .wrongCount(offset: frame.offset)
    )
    let isTrailing = frame.followsSessions && !awaitsFramesBeforeSessions
    switch StoreFrame(rawValue: frame.kind) {
    case .entry:
      let (key, value) = try frame.decode { (reader) throws(CodingError) in (try reader.key(), try reader.bytes()) }
      guard keysLeft > 0 else { throw wrongCount }
      keysLeft -= 1
      if let lastKey, key <= lastKey { throw wrongOrder }
      guard store.fits(key, value.count) else {
        throw .frameTooLong(UInt64(key.count + value.count), offset: frame.offset)
      }
      lastKey = key
      add(key, value, to: &store)
    case .record:
      let (name, value) = try frame.decode { (reader) throws(CodingError) in
        (RecordName(try reader.bytes()), try reader.bytes())
      }
      guard keysLeft == 0, recordsLeft > 0 else { throw wrongCount }
      recordsLeft -= 1
      if let lastRecord, name <= lastRecord { throw wrongOrder }
      lastRecord = name
      store.records!.set(name, value)
    case .removed:
      let key = try frame.decode { (reader) throws(CodingError) in try reader.key() }
      guard keysLeft == 0, store.sessionCount == 0, store.prepared != nil, store.remove(key) else { throw wrongOrder }
    case .shard:
      shardBytes += try frame.decode { (reader) throws(CodingError) in try reader.bytes() }
      guard isTrailing, !machine.isWithinPart else { throw wrongOrder }
    case nil:
      guard frame.kind == MachineSection.frameKind else { throw frame.unknownKind }
      guard isTrailing, version == SnapshotFormat.versionWithMachine else { throw wrongOrder }
      try machine.restore(frame, into: &store.machine!)
    }
  }

  package mutating func finish(_ store: inout Store, at offset: Int) throws(SnapshotError) {
    guard !shardBytes.isEmpty else { return }
    do {
      store.shard = try Shard(decoding: shardBytes)
    } catch {
      throw .malformed(error, offset: offset)
    }
  }

  /// Inserts entries in batches: their slots are scattered over a large table, and are prefetched concurrently.
  private mutating func add(_ key: Key, _ value: Value, to store: inout Store) {
    entries.append(KeyedValue(key, value))
    let isLong = value.count > StoreRestorer.longestWaitingValue
    guard isLong || entries.count == StoreRestorer.entriesAtOnce || keysLeft == 0 else { return }
    store.table.prefetch(entries)
    for entry in entries { store.set(entry.key, entry.value) }
    entries.removeAll(keepingCapacity: true)
  }
}

extension SnapshotRestorer {
  /// Begins to restore a store that was created with these arguments.
  package init(
    limits: StoreLimits = StoreLimits(), in tables: TableSource = .memory, prepared: PreparedKeys? = nil,
    machine: InitialMachine? = nil
  ) {
    self.init(StoreSetup(limits: limits, tables: tables, prepared: prepared, machine: machine))
  }
}

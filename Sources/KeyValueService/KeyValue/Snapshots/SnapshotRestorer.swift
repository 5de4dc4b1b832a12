import Raft

/// Builds a store from the chunks of a snapshot, cut anywhere. It believes nothing that it has not checked.
///
/// The store it builds is a new one: the caller's own state stays as it is until ``finish()`` has succeeded. After
/// an error the restorer repeats that error. It holds at most a few frames, one chunk and a MiB of values beside the new store.
package struct SnapshotRestorer: Sendable {
  private enum Stage: Sendable {
    case preamble
    case header
    case contents
    case finished
  }

  private static let entriesAtOnce = 64
  /// An entry with a longer value is set at once, so that those that wait take little memory.
  private static let longestWaitingValue = 16 << 10

  private let limits: StoreLimits
  private let tables: TableSource
  private let prepared: PreparedKeys?
  private let machine: InitialMachine?
  private var stage = Stage.preamble
  private var store: Store
  /// The version of the snapshot's format.
  private var version = SnapshotFormat.version
  private var keysLeft: UInt64 = 0
  private var recordsLeft: UInt64 = 0
  private var lastRecord: RecordName?
  private var sessionsLeft: UInt64 = 0
  private var lastKey: Key?
  /// Entries that are about to be set.
  private(set) var entries: ContiguousArray<KeyedValue> = []
  private var lastUse = LogIndex.zero
  private var shardBytes: [UInt8] = []
  /// What came of a part of the state machine's snapshot; nil before the first piece of one.
  private var machinePart: [UInt8]?
  private var checksum = StableHash(seed: SnapshotFormat.checksumSeed)
  private var failure: SnapshotError?
  private var pending: [UInt8] = []
  /// How many bytes of `pending` are used up, and how many went before them.
  private var start = 0
  private var offset = 0

  /// Begins to restore a store with these limits, whose keys are in a table of a source; the `prepared` ones are those of
  /// the store that the snapshot is of, and so is the state machine that it is to host.
  package init(
    limits: StoreLimits = StoreLimits(), in tables: TableSource = .memory, prepared: PreparedKeys? = nil,
    machine: InitialMachine? = nil
  ) {
    self.limits = limits
    self.tables = tables
    self.prepared = prepared
    self.machine = machine
    // Stands there until the header has come.
    store = Store(limits: limits)
  }

  /// Takes the next bytes of the snapshot.
  package mutating func consume(_ chunk: [UInt8]) throws(SnapshotError) {
    if let failure { throw failure }
    pending.append(contentsOf: chunk)
    do {
      while try step() {}
    } catch {
      failure = error
      pending = []
      throw error
    }
    pending.removeFirst(start)
    offset += start
    start = 0
  }

  /// The restored store, once the whole snapshot was taken in and found intact.
  package func finish() throws(SnapshotError) -> Store {
    if let failure { throw failure }
    guard case .finished = stage else { throw .incomplete(bytes: offset + pending.count) }
    return store
  }

  /// Uses up the next part of the pending bytes; false when more bytes are needed.
  private mutating func step() throws(SnapshotError) -> Bool {
    switch stage {
    case .preamble:
      return try takePreamble()
    case .finished:
      if start < pending.count { throw .trailingBytes(offset: offset + start) }
      return false
    case .header, .contents:
      guard let range = try nextFrame() else { return false }
      let position = offset + start
      let frame: SnapshotFrame
      do {
        frame = try SnapshotFrame(decoding: pending, in: range)
      } catch {
        throw .malformed(error, offset: position)
      }
      try take(frame, at: position)
      checksum.combine(SnapshotFormat.frameHash(pending, in: range))
      start = range.upperBound
      return true
    }
  }

  private mutating func takePreamble() throws(SnapshotError) -> Bool {
    let magic = SnapshotFormat.magic
    guard zip(pending, magic).allSatisfy(==) else { throw .notASnapshot }
    guard pending.count > magic.count else { return false }
    let version = pending[magic.count]
    guard (SnapshotFormat.version...SnapshotFormat.versionWithMachine).contains(version) else {
      throw .unknownVersion(version)
    }
    guard version != SnapshotFormat.versionWithMachine || machine != nil else { throw .noStateMachine }
    self.version = version
    start = magic.count + 1
    stage = .header
    return true
  }

  /// Where the next frame's bytes are; nil when they are not all there.
  private func nextFrame() throws(SnapshotError) -> Range<Int>? {
    var reader = ByteReader(pending, in: start..<pending.count)
    let length: UInt64
    do {
      length = try reader.varint()
    } catch .truncated {
      return nil
    } catch {
      throw .malformed(error, offset: offset + start)
    }
    guard length <= SnapshotFormat.largestFrame(limits, hasRecords: version > SnapshotFormat.version) else {
      throw .frameTooLong(length, offset: offset + start)
    }
    guard UInt64(reader.remaining) >= length else { return nil }
    let first = start + reader.offset
    return first..<first + Int(length)
  }

  private func restoredShard(at position: Int) throws(SnapshotError) -> Shard {
    do {
      return try Shard(decoding: shardBytes)
    } catch {
      throw .malformed(error, offset: position)
    }
  }

  /// Takes a piece of a part for the state machine, which is given the part once all of it is there.
  private mutating func restoreMachine(_ piece: [UInt8], isLast: Bool) throws(SnapshotError) {
    var part = machinePart ?? []
    machinePart = nil
    part.append(contentsOf: piece)
    guard isLast else {
      machinePart = part
      return
    }
    do {
      try store.machine!.value.restore(part)
    } catch {
      throw .refused("\(error)")
    }
  }

  /// Sets many entries together: their places lie all over a large table, and are fetched side by side.
  private mutating func add(_ key: Key, _ value: Value) {
    entries.append(KeyedValue(key, value))
    let isLong = value.count > SnapshotRestorer.longestWaitingValue
    guard isLong || entries.count == SnapshotRestorer.entriesAtOnce || keysLeft == 0 else { return }
    store.table.prefetch(entries)
    for entry in entries { store.set(entry.key, entry.value) }
    entries.removeAll(keepingCapacity: true)
  }

  private mutating func take(_ frame: SnapshotFrame, at position: Int) throws(SnapshotError) {
    switch (stage, frame) {
    case (.header, .header(let header)):
      guard header.limits == limits else { throw .otherLimits(header.limits) }
      guard
        version == SnapshotFormat.versionWithMachine
          || (header.records != nil) == (version == SnapshotFormat.versionWithRecords)
      else { throw .wrongOrder(offset: position) }
      keysLeft = header.keys
      sessionsLeft = header.sessions
      store = Store(
        limits: limits, appliedIndex: header.appliedIndex, watermark: header.watermark, in: tables, prepared: prepared,
        machine: machine)
      if let records = header.records {
        recordsLeft = records.count
        store.records = Records(in: tables)
        store.records!.advance(to: records.clock)
      }
      stage = .contents
    case (.contents, .entry(let key, let value)):
      guard keysLeft > 0 else { throw .wrongCount(offset: position) }
      keysLeft -= 1
      if let lastKey, key <= lastKey { throw .wrongOrder(offset: position) }
      guard key.count <= limits.keyBytes, value.count <= limits.valueBytes else {
        throw .frameTooLong(UInt64(key.count + value.count), offset: position)
      }
      lastKey = key
      add(key, value)
    case (.contents, .record(let name, let value)):
      guard keysLeft == 0, recordsLeft > 0 else { throw .wrongCount(offset: position) }
      recordsLeft -= 1
      if let lastRecord, name <= lastRecord { throw .wrongOrder(offset: position) }
      lastRecord = name
      store.records!.set(name, value)
    case (.contents, .removed(let key)):
      guard keysLeft == 0, store.sessionCount == 0, prepared != nil, store.remove(key) else {
        throw .wrongOrder(offset: position)
      }
    case (.contents, .session(let session)):
      guard keysLeft == 0, recordsLeft == 0, sessionsLeft > 0, store.sessionCount < limits.sessions else {
        throw .wrongCount(offset: position)
      }
      sessionsLeft -= 1
      guard
        session.lastUse >= lastUse, session.lastUse <= store.appliedIndex, session.client != .sessionless,
        store.sessions.session(of: session.client) == nil
      else {
        throw .wrongOrder(offset: position)
      }
      lastUse = session.lastUse
      store.sessions.remember(session.client, session.sequence, session.result, at: session.lastUse)
    case (.contents, .shard(let piece)):
      guard keysLeft == 0, recordsLeft == 0, sessionsLeft == 0, machinePart == nil else {
        throw .wrongOrder(offset: position)
      }
      shardBytes.append(contentsOf: piece)
    case (.contents, .machine(let piece, let isLast)):
      guard keysLeft == 0, recordsLeft == 0, sessionsLeft == 0, version == SnapshotFormat.versionWithMachine else {
        throw .wrongOrder(offset: position)
      }
      try restoreMachine(piece, isLast: isLast)
    case (.contents, .trailer(let expected)):
      guard keysLeft == 0, recordsLeft == 0, sessionsLeft == 0, machinePart == nil else {
        throw .wrongCount(offset: position)
      }
      guard expected == checksum.value else { throw .checksumMismatch }
      if !shardBytes.isEmpty { store.shard = try restoredShard(at: position) }
      stage = .finished
    default:
      throw .wrongOrder(offset: position)
    }
  }
}

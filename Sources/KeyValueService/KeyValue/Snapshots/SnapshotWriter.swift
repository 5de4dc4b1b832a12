import Raft

/// Turns a store's state of one moment into bytes, chunk by chunk, while the store itself moves on.
///
/// All chunks but the last have the same size. The bytes are a function of the state: replicas at one position of
/// the log give the same bytes.
package struct SnapshotWriter: Sequence, IteratorProtocol, Sendable {
  private enum Stage: Sendable {
    case header
    case entries(Table.Entries)
    case records(RecordTable.Entries)
    case removed([Key], next: Int)
    case sessions(after: Int32?)
    case shard([UInt8], next: Int)
    case machine(MachineParts)
    case machinePart([UInt8], next: Int, then: MachineParts)
    case trailer
    case finished
  }

  private let store: Store
  private let chunkBytes: Int
  private var stage = Stage.header
  private var checksum = StableHash(seed: SnapshotFormat.checksumSeed)
  /// Bytes made but not handed out yet begin at `start`; never more than a chunk and a frame.
  private var pending = ByteWriter(capacity: 0)
  private var start = 0

  /// Begins a snapshot in chunks of a size in bytes, which is at least 1.
  init(_ store: Store, chunkBytes: Int) {
    self.store = store
    self.chunkBytes = Swift.max(1, chunkBytes)
  }

  /// The next chunk, never empty; nil after the last one.
  package mutating func next() -> [UInt8]? {
    if pending.result.count - start < chunkBytes {
      pending.removeFirst(start)
      start = 0
      while pending.result.count < chunkBytes, makeFrame() {}
    }
    let end = Swift.min(start + chunkBytes, pending.result.count)
    guard start < end else { return nil }
    defer { start = end }
    return Array(pending.result[start..<end])
  }

  /// Makes the next frame; false when there is none left.
  private mutating func makeFrame() -> Bool {
    switch stage {
    case .header:
      for byte in SnapshotFormat.magic { pending.byte(byte) }
      pending.byte(SnapshotFormat.version(for: store))
      add(
        .header(
          SnapshotFrame.Header(
            limits: store.limits, appliedIndex: store.appliedIndex, watermark: store.sessions.watermark,
            keys: UInt64(store.table.count), sessions: UInt64(store.sessions.count),
            records: store.records.map { SnapshotFrame.RecordCount(count: UInt64($0.count), clock: $0.clock) })))
      stage = .entries(store.table.inOrder())
    case .entries(var entries):
      // As many as the chunk still takes: each time the stage is taken out and put back, which costs more than an entry.
      repeat {
        guard let entry = entries.next() else {
          stage = .removed(store.prepared?.removed.sorted() ?? [], next: 0)
          return true
        }
        add(entry.key, entry.value)
      } while pending.result.count < chunkBytes
      stage = .entries(entries)
    case .removed(let keys, let next) where next < keys.count:
      add(.removed(keys[next]))
      stage = .removed(keys, next: next + 1)
    case .removed:
      stage = store.records.map { .records($0.inOrder()) } ?? .sessions(after: nil)
    case .records(var records):
      if let record = records.next() {
        add(.record(record.name, record.value))
        stage = .records(records)
      } else {
        stage = .sessions(after: nil)
      }
    case .sessions(let slot):
      if let (next, session) = store.sessions.next(after: slot) {
        add(.session(session))
        stage = .sessions(after: next)
      } else {
        stage = .shard(store.shard?.encoded() ?? [], next: 0)
      }
    case .shard(let bytes, let next) where next < bytes.count:
      let end = Swift.min(next + SnapshotFormat.pieceBytes(store.limits), bytes.count)
      add(.shard(Array(bytes[next..<end])))
      stage = .shard(bytes, next: end)
    case .shard:
      stage = store.machine.map { .machine(MachineParts($0.value)) } ?? .trailer
    case .machine(var parts):
      stage = parts.next().map { .machinePart($0, next: 0, then: parts) } ?? .trailer
    case .machinePart(let part, let next, let rest):
      let end = Swift.min(next + SnapshotFormat.pieceBytes(store.limits), part.count)
      add(.machine(Array(part[next..<end]), isLast: end == part.count))
      stage = end == part.count ? .machine(rest) : .machinePart(part, next: end, then: rest)
    case .trailer:
      add(.trailer(checksum: checksum.value))
      stage = .finished
    case .finished:
      return false
    }
    return true
  }

  private mutating func add(_ frame: SnapshotFrame) {
    let bytes = frame.encoded()
    checksum.combine(SnapshotFormat.frameHash(bytes, in: bytes.indices))
    pending.bytes(bytes)
  }

  /// Adds the frame of an entry, of which there are many, without an array of its own.
  private mutating func add(_ key: Key, _ value: Value) {
    pending.varint(UInt64(SnapshotFrame.entrySize(key, value)))
    let start = pending.result.count
    SnapshotFrame.writeEntry(key, value, to: &pending)
    checksum.combine(SnapshotFormat.frameHash(pending.result, in: start..<pending.result.count))
  }
}

extension Store {
  /// The store's state of this moment as a sequence of chunks of a size in bytes; see ``SnapshotWriter``.
  package func snapshot(chunkBytes: Int = 256 << 10) -> SnapshotWriter { SnapshotWriter(self, chunkBytes: chunkBytes) }
}

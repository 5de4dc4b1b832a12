import Raft

/// A log record. Records are stored in the order in which the host requested them.
enum LogRecord: Sendable {
  /// A node's write, which truncates the log from `first` and appends entries there.
  case write(HardState?, first: LogIndex, entries: ContiguousArray<Entry>)
  /// A marker that makes this snapshot the base of the log.
  case snapshot(SnapshotReference, replacesLog: Bool)
}

/// How records are laid out; `docs/reference/library/storage.md` gives the same byte by byte.
enum RecordLayout {
  /// The sizes in bytes of a record's header, a hard state, and an entry's header.
  static let head = 16
  static let hardState = 24
  static let entryHead = 16
  static let snapshot = 32

  static let write: UInt8 = 1
  static let snapshotMarker: UInt8 = 2

  static let hasHardState: UInt8 = 1
  static let hasVote: UInt8 = 2
  static let replacesLog: UInt8 = 1

  static let emptyPayload: UInt8 = 0
  static let commandPayload: UInt8 = 1
  static let configurationPayload: UInt8 = 2

  /// Larger numbers are invalid, so that incrementing a valid one cannot overflow.
  static let largestNumber: UInt64 = .max >> 1
  /// The maximum number of entries in a write.
  static let mostEntries = 1 << 24
}

extension BatchBuffer {
  /// Appends a write record.
  mutating func put(_ write: Write) {
    put(
      head: RecordLayout.write,
      flags: write.hardState.map { RecordLayout.hasHardState | ($0.vote == nil ? 0 : RecordLayout.hasVote) } ?? 0,
      count: write.entries.count, index: write.firstIndex)
    if let state = write.hardState {
      put(first: state.term.rawValue, second: state.commit.rawValue)
      reserve(8)
      var vote = UInt64(state.vote?.rawValue ?? 0).littleEndian
      withUnsafeBytes(of: &vote) { put($0) }
    }
    // Access by pointer, because reading an entry from an array retains it.
    write.entries.withUnsafeBufferPointer { entries in
      for place in entries.indices { put(entries[place]) }
    }
  }

  /// Appends a snapshot marker.
  mutating func put(_ snapshot: SnapshotReference, replacesLog: Bool) {
    put(
      head: RecordLayout.snapshotMarker, flags: replacesLog ? RecordLayout.replacesLog : 0, count: 0,
      index: snapshot.last.index)
    put(first: snapshot.last.term.rawValue, second: snapshot.number)
    put(first: snapshot.fileBytes, second: UInt64(snapshot.fingerprint))
  }

  @inline(__always)
  private mutating func put(_ entry: borrowing Entry) {
    switch entry.payload {
    case .empty: putHead(of: entry, RecordLayout.emptyPayload, count: 0)
    case .command(let bytes):
      putHead(of: entry, RecordLayout.commandPayload, count: bytes.count)
      bytes.withUnsafeBytes { put($0) }
    case .configuration(let change):
      let bytes = change.bytes
      putHead(of: entry, RecordLayout.configurationPayload, count: bytes.count)
      bytes.withUnsafeBytes { put($0) }
    }
  }

  @inline(__always)
  private mutating func putHead(of entry: borrowing Entry, _ kind: UInt8, count: Int) {
    reserve(RecordLayout.entryHead + count)
    var words = (entry.term.rawValue.littleEndian, (UInt64(count) << 32 | UInt64(kind)).littleEndian)
    withUnsafeBytes(of: &words) { put($0) }
  }

  private mutating func put(head kind: UInt8, flags: UInt8, count: Int, index: LogIndex) {
    put(first: UInt64(count) << 32 | UInt64(flags) << 8 | UInt64(kind), second: index.rawValue)
  }

  private mutating func put(first: UInt64, second: UInt64) {
    reserve(16)
    var words = (first.littleEndian, second.littleEndian)
    withUnsafeBytes(of: &words) { put($0) }
  }
}

extension ConfigurationChange {
  /// The transition, then five bytes per field.
  var bytes: [UInt8] {
    var bytes: [UInt8] = []
    switch transition {
    case .automatic: bytes.append(0)
    case .jointThenLeave: bytes.append(1)
    case .jointUntilTold: bytes.append(2)
    }
    for (kind, value) in fields {
      bytes.append(kind.rawValue)
      withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
    }
    return bytes
  }

  /// Decodes a change; nil if the bytes are malformed.
  init?(bytes: UnsafeRawBufferPointer) {
    guard let start = bytes.baseAddress, bytes.count % 5 == 1, bytes[0] < 3 else { return nil }
    self.init([], transition: [.automatic, .jointThenLeave, .jointUntilTold][Int(bytes[0])])
    for place in stride(from: 1, to: bytes.count, by: 5) {
      guard let kind = FieldKind(rawValue: bytes[place]), add(kind, start.get(at: place + 1)) else { return nil }
    }
  }
}

import Raft

/// One part of a snapshot.
enum SnapshotFrame {
  case header(Header)
  case entry(Key, Value)
  case record(RecordName, [UInt8])
  /// A prepared key that is absent.
  case removed(Key)
  case session(SessionTable.Session)
  /// A piece of the encoding of the group's share of the keys.
  case shard([UInt8])
  /// A piece of a part of the hosted state machine's snapshot, and whether the part ends with it.
  case machine([UInt8], isLast: Bool)
  case trailer(checksum: UInt64)

  /// What the snapshot is of, and how much of it there is.
  struct Header {
    var limits: StoreLimits
    var appliedIndex: LogIndex
    var watermark: SequenceNumber
    var keys: UInt64
    var sessions: UInt64
    /// Nil without records.
    var records: RecordCount?
  }

  /// How many records there are, and the log's time.
  struct RecordCount {
    var count: UInt64
    var clock: Int64
  }

  private enum Kind: UInt8 {
    case header = 1
    case entry = 2
    case session = 3
    case trailer = 4
    case shard = 5
    case removed = 6
    case record = 7
    case machine = 8
  }

  func encoded() -> [UInt8] {
    switch self {
    case .header(let header):
      var writer = ByteWriter(capacity: 64)
      writer.byte(Kind.header.rawValue)
      writer.varint(UInt64(header.limits.sessions))
      writer.varint(UInt64(header.limits.keyBytes))
      writer.varint(UInt64(header.limits.valueBytes))
      writer.varint(header.appliedIndex.rawValue)
      writer.varint(header.watermark.rawValue)
      writer.varint(header.keys)
      writer.varint(header.sessions)
      if let records = header.records {
        writer.varint(records.count)
        writer.signedVarint(records.clock)
      }
      return writer.result
    case .entry(let key, let value):
      var writer = ByteWriter(capacity: SnapshotFrame.entrySize(key, value))
      SnapshotFrame.writeEntry(key, value, to: &writer)
      return writer.result
    case .record(let name, let value):
      var writer = ByteWriter(capacity: 1 + ByteWriter.size(ofBytes: name.bytes) + ByteWriter.size(ofBytes: value))
      writer.byte(Kind.record.rawValue)
      writer.bytes(name.bytes)
      writer.bytes(value)
      return writer.result
    case .removed(let key):
      var writer = ByteWriter(capacity: 1 + ByteWriter.size(ofKey: key))
      writer.byte(Kind.removed.rawValue)
      writer.key(key)
      return writer.result
    case .session(let session):
      var writer = ByteWriter(capacity: 64)
      writer.byte(Kind.session.rawValue)
      writer.varint(session.client.rawValue)
      writer.varint(session.sequence.rawValue)
      writer.varint(session.lastUse.rawValue)
      session.result.write(to: &writer)
      return writer.result
    case .shard(let piece):
      var writer = ByteWriter(capacity: 1 + ByteWriter.size(ofBytes: piece))
      writer.byte(Kind.shard.rawValue)
      writer.bytes(piece)
      return writer.result
    case .machine(let piece, let isLast):
      var writer = ByteWriter(capacity: 2 + ByteWriter.size(ofBytes: piece))
      writer.byte(Kind.machine.rawValue)
      writer.byte(isLast ? 1 : 0)
      writer.bytes(piece)
      return writer.result
    case .trailer(let checksum):
      var writer = ByteWriter(capacity: 16)
      writer.byte(Kind.trailer.rawValue)
      writer.word(checksum)
      return writer.result
    }
  }

  /// The size of an entry's frame in bytes.
  static func entrySize(_ key: Key, _ value: Value) -> Int {
    1 + ByteWriter.size(ofKey: key) + ByteWriter.size(ofBytes: value)
  }

  static func writeEntry(_ key: Key, _ value: Value, to writer: inout ByteWriter) {
    writer.byte(Kind.entry.rawValue)
    writer.key(key)
    writer.bytes(value)
  }

  /// Reads the frame in `range`.
  init(decoding bytes: [UInt8], in range: Range<Int>) throws(CodingError) {
    var reader = ByteReader(bytes, in: range)
    let tag = try reader.byte()
    guard let kind = Kind(rawValue: tag) else { throw .unknownKind(tag) }
    switch kind {
    case .header:
      let limits = (try reader.varint(), try reader.varint(), try reader.varint())
      self = .header(
        Header(
          limits: StoreLimits(
            sessions: Int(clamping: limits.0), keyBytes: Int(clamping: limits.1), valueBytes: Int(clamping: limits.2)),
          appliedIndex: LogIndex(try reader.varint()), watermark: SequenceNumber(try reader.varint()),
          keys: try reader.varint(), sessions: try reader.varint(),
          records: reader.remaining == 0
            ? nil : RecordCount(count: try reader.varint(), clock: try reader.signedVarint())))
    case .entry:
      let key = try reader.key()
      self = .entry(key, try reader.bytes())
    case .record:
      let name = RecordName(try reader.bytes())
      self = .record(name, try reader.bytes())
    case .removed:
      self = .removed(try reader.key())
    case .session:
      self = .session(
        SessionTable.Session(
          client: ClientID(try reader.varint()), sequence: SequenceNumber(try reader.varint()),
          lastUse: LogIndex(try reader.varint()), result: try OperationResult(from: &reader)))
    case .shard:
      self = .shard(try reader.bytes())
    case .machine:
      let isLast = try reader.flag()
      self = .machine(try reader.bytes(), isLast: isLast)
    case .trailer:
      self = .trailer(checksum: try reader.word())
    }
    try reader.expectEnd()
  }
}

import Raft

/// The encoding of a part of moved keys within a command or a snapshot. The sessions flag byte has its second bit set
/// if records follow the entries; versions without transactions reject that.
extension MovedPart {
  func write(to writer: inout ByteWriter) {
    writer.varint(version.rawValue)
    writer.varint(UInt64(from.rawValue))
    writer.varint(UInt64(to.rawValue))
    writer.varint(UInt64(number))
    writer.byte(isLast ? 1 : 0)
    writer.byte((sessions == nil ? 0 : 1) | (records.isEmpty ? 0 : 2))
    if let sessions {
      writer.varint(sessions.watermark.rawValue)
      writer.varint(UInt64(sessions.sessions.count))
      for session in sessions.sessions {
        writer.varint(session.client.rawValue)
        writer.varint(session.sequence.rawValue)
        session.result.write(to: &writer)
      }
    }
    MovedPart.write(entries, to: &writer)
    if !records.isEmpty { MovedPart.write(records, to: &writer) }
  }

  private static func write(_ entries: [Entry], to writer: inout ByteWriter) {
    writer.varint(UInt64(entries.count))
    for entry in entries {
      writer.key(entry.key)
      writer.bytes(entry.value)
    }
  }

  /// The approximate number of bytes that ``write(to:)`` writes.
  package var estimatedSize: Int {
    let sessionBytes = (sessions?.sessions.count ?? 0) * 24
    return (entries + records).reduce(24 + sessionBytes) { $0 + $1.key.count + $1.value.count + 4 }
  }

  init(from reader: inout ByteReader) throws(CodingError) {
    version = RoutingVersion(try reader.varint())
    from = try GroupID(from: &reader)
    to = try GroupID(from: &reader)
    number = try reader.count()
    isLast = try reader.flag()
    let contents = try reader.byte()
    guard contents < 4 else { throw .unknownKind(contents) }
    sessions = contents & 1 == 1 ? try Sessions(from: &reader) : nil
    entries = try MovedPart.entries(from: &reader)
    records = contents & 2 == 2 ? try MovedPart.entries(from: &reader) : []
  }

  private static func entries(from reader: inout ByteReader) throws(CodingError) -> [Entry] {
    var entries: [Entry] = []
    for _ in 0..<(try reader.count()) {
      let key = try reader.key()
      entries.append(Entry(key: key, value: try reader.bytes()))
    }
    return entries
  }
}

extension MovedPart.Sessions {
  fileprivate init(from reader: inout ByteReader) throws(CodingError) {
    watermark = SequenceNumber(try reader.varint())
    var sessions: [MovedPart.Session] = []
    for _ in 0..<(try reader.count()) {
      sessions.append(
        MovedPart.Session(
          client: ClientID(try reader.varint()), sequence: SequenceNumber(try reader.varint()),
          result: try OperationResult(from: &reader)))
    }
    self.sessions = sessions
  }
}

extension ByteReader {
  /// Reads a count of at most `Int32.max`. The counted items must each take at least one byte, or be few.
  mutating func count() throws(CodingError) -> Int {
    let start = offset
    let value = try varint()
    guard value <= UInt64(Int32.max) else { throw .malformedNumber(at: start) }
    return Int(value)
  }

  mutating func flag() throws(CodingError) -> Bool {
    let byte = try byte()
    guard byte <= 1 else { throw .unknownKind(byte) }
    return byte == 1
  }
}

extension GroupID {
  init(from reader: inout ByteReader) throws(CodingError) {
    let start = reader.offset
    guard let number = UInt16(exactly: try reader.varint()) else { throw .malformedNumber(at: start) }
    self.init(number)
  }
}

extension KeyRouter {
  func write(to writer: inout ByteWriter) {
    writer.varint(version.rawValue)
    writer.varint(UInt64(groups.count))
    for group in groups { writer.varint(UInt64(group.rawValue)) }
  }

  init(from reader: inout ByteReader) throws(CodingError) {
    let version = RoutingVersion(try reader.varint())
    let start = reader.offset
    let count = try reader.count()
    guard count > 0, count <= KeyRouter.mostGroups else { throw .malformedNumber(at: start) }
    var groups: [GroupID] = []
    for _ in 0..<count {
      let start = reader.offset
      let group = try GroupID(from: &reader)
      if let last = groups.last, group <= last { throw .malformedNumber(at: start) }
      groups.append(group)
    }
    self.init(groups: groups, version: version)
  }
}

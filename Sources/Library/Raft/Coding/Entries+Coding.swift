/// The entries section of a message. The same entries encode to the same bytes in every message: the count, the size of
/// the rest, then a 16-byte record header and a payload per entry.
package enum EntriesSection {
  /// The size of the section header.
  package static let headSize = 8
  /// The size of a record's header.
  static let recordHeadSize = 16

  package static func size(of entries: [Entry]) -> Int {
    // An unsafe buffer avoids the ARC retain of reading an entry from an array.
    entries.withUnsafeBufferPointer { entries in
      var size = headSize + recordHeadSize * entries.count
      for place in entries.indices { size += payloadSize(of: entries[place].payload) }
      return size
    }
  }

  @inline(__always)
  private static func payloadSize(of payload: Entry.Payload) -> Int {
    switch payload {
    case .empty: 0
    case .command(let bytes): bytes.count
    case .configuration(let change): change.encodedSize
    }
  }

  /// Writes a section whose encoded size is `size`.
  package static func write(_ entries: [Entry], size: Int, to writer: inout WireWriter) {
    writer.number(UInt32(entries.count))
    writer.number(UInt32(size - headSize))
    entries.withUnsafeBufferPointer { entries in
      for place in entries.indices {
        writer.term(entries[place].term)
        switch entries[place].payload {
        case .empty:
          writer.number(UInt32(0))
          writer.number(EntryKind.empty.rawValue)
        case .command(let bytes):
          writer.number(UInt32(bytes.count))
          writer.number(EntryKind.command.rawValue)
          writer.raw(bytes)
        case .configuration(let change):
          writer.number(UInt32(change.encodedSize))
          writer.number(EntryKind.configuration.rawValue)
          change.write(to: &writer)
        }
      }
    }
  }

  @inline(__always)
  static func read(from reader: inout WireReader) throws(WireError) -> [Entry] {
    let count = try reader.count(.entries, limit: reader.limits.entries, minimumSize: recordHeadSize)
    try reader.need(4, .entriesSize)
    let size = Int(reader.number(UInt32.self))
    try reader.need(size, .entriesSize)
    guard count * recordHeadSize <= size else {
      throw reader.error(
        .sizeMismatch(.entriesSize, found: UInt64(size), expected: UInt64(count * recordHeadSize)), back: 4)
    }
    var records = reader.part(size)
    var entries: [Entry] = []
    entries.reserveCapacity(count)
    for _ in 0..<count { entries.append(try readEntry(from: &records)) }
    guard records.remaining == 0 else {
      throw records.error(
        .sizeMismatch(.entriesSize, found: UInt64(size), expected: UInt64(size - records.remaining)))
    }
    return entries
  }

  @inline(__always)
  private static func readEntry(from reader: inout WireReader) throws(WireError) -> Entry {
    try reader.need(recordHeadSize, .entry)
    let term = reader.term()
    let size = Int(reader.number(UInt32.self))
    let tag = reader.number(UInt32.self)
    guard let kind = EntryKind(rawValue: tag) else {
      throw reader.error(.unknownValue(.entryKind, found: UInt64(tag)), back: 4)
    }
    try reader.need(size, .entry)
    switch kind {
    case .empty:
      try reader.part(size).finish()
      return Entry(term: term, payload: .empty)
    case .command:
      return Entry(term: term, payload: .command(reader.raw(size)))
    case .configuration:
      var part = reader.part(size)
      let change = try ConfigurationChange(from: &part)
      try part.finish()
      return Entry(term: term, payload: .configuration(change))
    }
  }
}

/// The tag for an entry's content; four bytes, so that the payload is aligned to eight.
enum EntryKind: UInt32 {
  case empty = 0
  case command = 1
  case configuration = 2
}

extension ConfigurationChange {
  /// The transition, three bytes of zero, the number of fields, and each field's value and kind.
  package var encodedSize: Int { ByteCounter.size { write(to: &$0) } }

  package func write(to writer: inout some FieldWriter) {
    let code: UInt32 =
      switch transition {
      case .automatic: 0
      case .jointThenLeave: 1
      case .jointUntilTold: 2
      }
    writer.number(code)
    writer.number(UInt32(fieldCount))
    for (kind, value) in fields {
      writer.number(value)
      writer.number(UInt32(kind.rawValue) + 1)
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    try reader.need(4, .transition)
    let code = reader.number(UInt32.self)
    let transition: Transition =
      switch code {
      case 0: .automatic
      case 1: .jointThenLeave
      case 2: .jointUntilTold
      default: throw reader.error(.unknownValue(.transition, found: UInt64(code)), back: 4)
      }
    let count = try reader.count(.steps, limit: reader.limits.listLength, minimumSize: 8)
    self.init([], transition: transition)
    for _ in 0..<count {
      let (value, code) = (reader.number(UInt32.self), reader.number(UInt32.self))
      guard let kind = UInt8(exactly: code &- 1).flatMap(FieldKind.init), add(kind, value) else {
        throw reader.error(.unknownValue(.stepKind, found: UInt64(code)), back: 4)
      }
    }
  }
}

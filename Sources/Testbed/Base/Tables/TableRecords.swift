/// Splits the text of a table into records and fields, using one separator.
///
/// A double-quoted field may contain separators, line breaks and doubled quotes. A quote inside an unquoted field is an
/// ordinary character.
package struct TableRecords {
  /// A field's range in the text, excluding quotes.
  package struct Field: Hashable {
    var range: Range<Int>
    /// Whether quotes within it are doubled.
    var hasDoubledQuotes = false
  }

  /// The maximum record size in bytes.
  static let longest = 64 << 10

  let text: [UInt8]
  let separator: UInt8
  /// The fields of the current record.
  package private(set) var fields: [Field] = []
  /// The line on which the current record begins, counted from 1.
  private(set) var line = 0
  private var offset = 0
  private var nextLine = 1

  /// Starts before the first record.
  package init(_ text: [UInt8], separator: UInt8) {
    self.text = text
    self.separator = separator
  }

  /// Advances to the next record that is neither a comment nor blank. Returns false at the end.
  package mutating func next() throws(UserFileError) -> Bool {
    while offset < text.count {
      line = nextLine
      if Self.isComment(text[offset...]) {
        let end = text[offset...].firstIndex(of: 0x0A) ?? text.count
        offset = end + 1
        nextLine += 1
        continue
      }
      try cut()
      // Spreadsheets quote a comment that contains a separator.
      if !Self.isComment(text[fields[0].range]), !fields.allSatisfy({ $0.range.isEmpty }) { return true }
    }
    return false
  }

  /// A spreadsheet's error value starts like a comment, but its row must not vanish.
  private static func isComment(_ text: ArraySlice<UInt8>) -> Bool {
    text.first == UInt8(ascii: "#")
      && !["#N/A", "#DIV/0!", "#VALUE!", "#REF!", "#NAME?", "#NUM!", "#NULL!"].contains { text.starts(with: $0.utf8) }
  }

  /// The unescaped bytes of a field.
  func bytes(of field: Field) -> [UInt8] {
    guard field.hasDoubledQuotes else { return Array(text[field.range]) }
    var bytes: [UInt8] = []
    var index = field.range.lowerBound
    while index < field.range.upperBound {
      bytes.append(text[index])
      index += text[index] == UInt8(ascii: "\"") ? 2 : 1
    }
    return bytes
  }

  /// The text of a field.
  func string(of field: Field) -> String { String(decoding: bytes(of: field), as: UTF8.self) }

  /// The texts of all fields.
  package var strings: [String] { fields.map(string) }

  /// Splits the record at the current position into fields.
  private mutating func cut() throws(UserFileError) {
    fields.removeAll(keepingCapacity: true)
    let start = offset
    while true {
      skipBlanks()
      if offset < text.count, text[offset] == UInt8(ascii: "\"") {
        fields.append(try quoted(since: start))
      } else {
        let first = offset
        while offset < text.count, text[offset] != separator, text[offset] != 0x0A { offset += 1 }
        fields.append(Field(range: trimmed(first..<offset)))
      }
      guard offset - start <= Self.longest else {
        throw error("a line of more than \(Self.longest) bytes", "at most \(Self.longest)")
      }
      let isEnd = offset >= text.count || text[offset] == 0x0A
      offset += 1
      if isEnd { break }
    }
    nextLine += 1
  }

  /// Parses a quoted field from its opening quote, and advances to the next separator or line end.
  private mutating func quoted(since start: Int) throws(UserFileError) -> Field {
    offset += 1
    let first = offset
    var hasDoubledQuotes = false
    while true {
      guard offset < text.count, offset - start <= Self.longest else {
        throw error("an unterminated quote", "a closing quote")
      }
      if text[offset] == 0x0A { nextLine += 1 }
      if text[offset] == UInt8(ascii: "\"") {
        guard offset + 1 < text.count, text[offset + 1] == UInt8(ascii: "\"") else { break }
        hasDoubledQuotes = true
        offset += 1
      }
      offset += 1
    }
    let range = trimmed(first..<offset)
    offset += 1
    skipBlanks()
    guard offset >= text.count || text[offset] == separator || text[offset] == 0x0A else {
      throw error(
        "'\(String(decoding: text[offset...].prefix(1), as: UTF8.self))' after a closing quote", "a separator")
    }
    return Field(range: range, hasDoubledQuotes: hasDoubledQuotes)
  }

  private func error(_ found: String, _ expected: String) -> UserFileError {
    UserFileError(.line(line, column: nil), found: found, expected: expected)
  }

  private mutating func skipBlanks() {
    while offset < text.count, text[offset] != separator, let length = text[offset...].leadingBlank { offset += length }
  }

  private func trimmed(_ range: Range<Int>) -> Range<Int> {
    var range = range
    while let length = text[range].leadingBlank { range = range.lowerBound + length..<range.upperBound }
    while let length = text[range].trailingBlank { range = range.lowerBound..<range.upperBound - length }
    return range
  }
}

extension ArraySlice<UInt8> {
  /// The byte length of a leading space, tab or no-break space.
  fileprivate var leadingBlank: Int? {
    switch first {
    case 0x20, 0x09: 1
    case 0xC2: dropFirst().first == 0xA0 ? 2 : nil
    default: nil
    }
  }

  /// The byte length of a trailing blank character.
  fileprivate var trailingBlank: Int? {
    switch last {
    case 0x20, 0x09: 1
    case 0xA0: dropLast().last == 0xC2 ? 2 : nil
    default: nil
    }
  }
}

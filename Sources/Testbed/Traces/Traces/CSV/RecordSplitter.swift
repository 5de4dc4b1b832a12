/// Splits a CSV file into records and fields, strictly per RFC 4180 but with LF line endings.
struct RecordSplitter: ~Copyable {
  /// The file; the current record's bytes stay in place until the next record is read.
  var input: InputBytes
  /// The ranges of the current record's fields, without quotes.
  private(set) var fields: [Range<Int>] = []
  /// The line on which the current record begins, from 1.
  private(set) var line = 0
  /// Whether the file ends in a line without LF, which is dropped.
  private(set) var isTruncated = false

  private var nextLine = 1
  private var recordLength = 0
  private let limit: Int
  private let path: String
  /// Whether the file's writer escaped formulas; nil until a field looks escaped.
  private var hasEscapes: Bool?

  /// Opens a file. With a `schema`, it also accepts a file that a spreadsheet re-saved.
  init(path: String, schema: TraceSchema?, limit: Int) throws(TraceError) {
    self.limit = limit
    self.path = path
    input = try InputBytes.table(path: path, schema: schema, limit: limit)
  }

  /// Advances to the next record; false at the end of the file.
  mutating func advance() throws(TraceError) -> Bool {
    input.consume(recordLength)
    recordLength = 0
    line = nextLine
    var scanned = 0
    var isQuoted = false
    // A quote is valid only at the start of a field, or directly after a closing quote (an escaped quote).
    var mayOpen = true
    while true {
      let start = input.range.lowerBound
      let end = input.range.upperBound
      var index = start + scanned
      while index < end {
        let byte = input.bytes[index]
        if byte == UInt8(ascii: "\"") {
          if isQuoted {
            (isQuoted, mayOpen) = (false, true)
          } else if mayOpen {
            isQuoted = true
          }
        } else {
          mayOpen = byte == UInt8(ascii: ",")
          if byte == UInt8(ascii: "\n") {
            nextLine += 1
            if !isQuoted {
              recordLength = index + 1 - start
              try split(start..<index)
              return true
            }
          }
        }
        index += 1
      }
      scanned = end - start
      if try input.fill() { continue }
      guard scanned <= limit else { throw .lineTooLong(file: input.name, line: line, limit: limit) }
      isTruncated = scanned > 0
      return false
    }
  }

  /// Pads the current record with empty fields, to match a schema that is newer than the file.
  mutating func addEmptyFields(upTo count: Int) {
    while fields.count < count { fields.append(0..<0) }
  }

  private mutating func split(_ record: Range<Int>) throws(TraceError) {
    fields.removeAll(keepingCapacity: true)
    var index = record.lowerBound
    while true {
      if index < record.upperBound, input.bytes[index] == UInt8(ascii: "\"") {
        index = try unquote(from: index, to: record.upperBound)
      } else {
        let start = index
        while index < record.upperBound, input.bytes[index] != UInt8(ascii: ",") {
          let byte = input.bytes[index]
          if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\r") {
            throw malformed(
              found: byte == UInt8(ascii: "\r") ? "CR" : "a quote", expected: "neither quotes nor CR without quotes")
          }
          index += 1
        }
        fields.append(start..<index)
      }
      let last = fields.count - 1
      if !fields[last].isEmpty, input.bytes[fields[last].lowerBound] == UInt8(ascii: "'") { unescape(last) }
      if index == record.upperBound { return }
      index += 1
    }
  }

  /// Drops the apostrophe of ``FormulaEscape``. In a run of an older format it belongs to the text.
  private mutating func unescape(_ field: Int) {
    guard FormulaEscape.isEscaped(input.bytes[fields[field]]) else { return }
    if hasEscapes == nil {
      let directory = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
      hasEscapes = ((try? Manifest(directory: directory))?.format ?? .current) >= .third
    }
    if hasEscapes == true { fields[field].removeFirst() }
  }

  /// Unquotes a field and returns the index of the following comma, or of the record's end.
  private mutating func unquote(from start: Int, to end: Int) throws(TraceError) -> Int {
    var target = start
    var index = start + 1
    while index < end {
      let byte = input.bytes[index]
      if byte == UInt8(ascii: "\"") {
        guard index + 1 < end, input.bytes[index + 1] == byte else { break }
        index += 1
      }
      input.bytes[target] = byte
      target += 1
      index += 1
    }
    guard index < end else { throw malformed(found: "an open quote", expected: "a closing quote") }
    guard index + 1 == end || input.bytes[index + 1] == UInt8(ascii: ",") else {
      throw malformed(found: "text behind a closing quote", expected: "a comma or the end of the line")
    }
    fields.append(start..<target)
    return index + 1
  }

  private func malformed(found: String, expected: String) -> TraceError {
    .malformed(file: input.name, line: line, column: "column \(fields.count + 1)", found: found, expected: expected)
  }
}

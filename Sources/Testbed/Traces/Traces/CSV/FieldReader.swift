/// Reads the raw fields of a trace file, with line numbers and column names, for independent checks.
///
/// ``CSVReader`` decodes rows and rejects those whose fields contradict each other; this reader does not.
package final class FieldReader {
  /// A column of the file.
  package struct Column: Hashable, Sendable {
    /// Its name in the header.
    package let name: String
    /// The number of decimals, implied by the unit in its name; 0 for integers.
    package let decimals: Int
    fileprivate let place: Int
  }

  /// The file's name.
  package let file: String
  /// The names of its columns, from left to right.
  package let names: [String]
  private var records: RecordSplitter

  /// The largest number that a field may hold, so that sums of a few cannot overflow.
  private static let largest: Int64 = 1 << 58

  /// Opens a file and checks its header against the schema of its name, if there is one.
  package init(path: String) throws(TraceError) {
    let file = path.split(separator: "/").last.map(String.init) ?? path
    let schema = TraceFile(rawValue: file)?.schema
    var records = try RecordSplitter(path: path, schema: schema, limit: 1 << 20)
    guard try records.advance() else { throw Self.cutOff(file, line: 1) }
    let names = records.fields.map { String(decoding: records.input.bytes[$0], as: UTF8.self) }
    if let schema {
      for (place, column) in schema.columns.enumerated()
      where place < names.count ? names[place] != column.name : !column.isAdded {
        throw .malformed(
          file: file, line: 1, column: "header", found: place < names.count ? "\"\(names[place])\"" : "no more columns",
          expected: "the column \"\(column.name)\"")
      }
      guard names.count <= schema.columns.count else {
        throw .malformed(
          file: file, line: 1, column: "header", found: "\(names.count) columns", expected: "\(schema.columns.count)")
      }
    }
    self.file = file
    self.names = names
    self.records = records
  }

  /// The 1-based line on which the current row begins; after the last row, the line that would follow.
  package var line: Int { records.line }

  /// Looks up a column by name.
  package func column(_ name: String) throws(TraceError) -> Column {
    guard let place = names.firstIndex(of: name) else {
      throw .malformed(file: file, line: 1, column: "header", found: "no column \"\(name)\"", expected: "one")
    }
    return Column(name: name, decimals: Self.decimals(of: name), place: place)
  }

  /// A column's name ends in its unit, and each unit has a fixed number of decimals.
  private static func decimals(of name: String) -> Int {
    for (unit, decimals) in [("_per_s", 3), ("_s", 6), ("_ms", 3), ("_ratio", 6), ("_usd", 9)]
    where name.hasSuffix(unit) {
      return decimals
    }
    return 0
  }

  /// Advances to the next row; false at the end of the file. Throws if the file is truncated within a row.
  package func next() throws(TraceError) -> Bool {
    guard try records.advance() else {
      if records.isTruncated { throw Self.cutOff(file, line: records.line) }
      return false
    }
    guard records.fields.count == names.count else {
      throw .malformed(
        file: file, line: line, column: "all", found: "\(records.fields.count) fields", expected: "\(names.count)")
    }
    return true
  }

  private static func cutOff(_ file: String, line: Int) -> TraceError {
    .malformed(file: file, line: line, column: "all", found: "the end of the file", expected: "the end of the line")
  }

  /// The text of a field.
  package func text(_ column: Column) -> String {
    String(decoding: records.input.bytes[records.fields[column.place]], as: UTF8.self)
  }

  /// The index of a field's text in a list, or nil. Does not allocate.
  package func place(_ column: Column, in words: [[UInt8]]) -> Int? {
    let field = records.input.bytes[records.fields[column.place]]
    return words.firstIndex { $0.elementsEqual(field) }
  }

  /// The number in a field, in units of its last decimal; nil when the field is empty.
  package func number(_ column: Column) throws(TraceError) -> Int64? {
    let field = records.fields[column.place]
    if field.isEmpty { return nil }
    let isNegative = records.input.bytes[field.lowerBound] == UInt8(ascii: "-")
    let digits = (field.lowerBound + (isNegative ? 1 : 0))..<field.upperBound
    let point = column.decimals == 0 ? field.upperBound : field.upperBound - column.decimals - 1
    guard point > digits.lowerBound else { throw mistake(column) }
    var value: Int64 = 0
    for index in digits {
      let byte = records.input.bytes[index]
      if index == point {
        guard byte == UInt8(ascii: ".") else { throw mistake(column) }
        continue
      }
      let digit = byte &- UInt8(ascii: "0")
      guard digit < 10, value <= Self.largest / 10 else { throw mistake(column) }
      value = value * 10 + Int64(digit)
    }
    return isNegative ? -value : value
  }

  /// The number in a field that may not be empty.
  package func count(_ column: Column) throws(TraceError) -> Int64 {
    guard let number = try number(column) else { throw mistake(column) }
    return number
  }

  /// The error for a field that is invalid for its column.
  package func mistake(_ column: Column, expected: String? = nil) -> TraceError {
    let text = text(column)
    return .malformed(
      file: file, line: line, column: column.name, found: text.isEmpty ? "nothing" : "\"\(text.prefix(64))\"",
      expected: expected ?? (column.decimals == 0 ? "a whole number" : "a number with \(column.decimals) decimals"))
  }
}

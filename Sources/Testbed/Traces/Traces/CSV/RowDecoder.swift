/// Parses the fields of a row from left to right.
package struct RowDecoder: ~Copyable, ColumnVisitor {
  var records: RecordSplitter
  private let schema: TraceSchema
  /// How many of the schema's columns the file has.
  private let columnCount: Int
  /// The column that was visited last.
  private var column = -1
  /// The first error in the current row; the remaining columns are then skipped.
  var failure: TraceError?
  /// Whether durations are weighted.
  var isSampled = false

  /// Opens a file and checks its header.
  init(path: String, schema: TraceSchema, lineLimit: Int) throws(TraceError) {
    records = try RowDecoder.open(path: path, schema: schema, lineLimit: lineLimit)
    self.schema = schema
    columnCount = records.fields.count
  }

  private static func open(path: String, schema: TraceSchema, lineLimit: Int) throws(TraceError) -> RecordSplitter {
    var records = try RecordSplitter(path: path, schema: schema, limit: lineLimit)
    guard try records.advance() else { return records }
    let found = records.fields.map { String(decoding: records.input.bytes[$0], as: UTF8.self) }
    let expected = schema.columns.map(\.name)
    if found.count <= expected.count, zip(found, expected).allSatisfy({ $0 == $1 }),
      schema.columns[found.count...].allSatisfy(\.isAdded)
    {
      return records
    }
    let different = zip(found, expected).first { $0 != $1 }
    throw .malformed(
      file: records.input.name, line: 1, column: "header",
      found: different.map { "the column \"\($0.0)\"" } ?? "\(found.count) columns",
      expected: different.map { "\"\($0.1)\"" } ?? "\(expected.count)")
  }

  /// Advances to the next row; false at the end of the file.
  mutating func advance() throws(TraceError) -> Bool {
    column = -1
    guard try records.advance() else { return false }
    guard records.fields.count == columnCount else {
      throw .malformed(
        file: records.input.name, line: records.line, column: "all", found: "\(records.fields.count) fields",
        expected: "\(columnCount)")
    }
    if columnCount < schema.columns.count { records.addEmptyFields(upTo: schema.columns.count) }
    return true
  }

  package mutating func visit<Value: FieldValue>(
    _ name: String, _ value: inout Value, _ unit: Value.Unit, added: Bool, _ meaning: () -> String
  ) {
    column += 1
    guard failure == nil, !(added && field.isEmpty) else { return }
    do { value = try Value.read(unit, from: &self) } catch { failure = error }
  }

  package mutating func group<Group: ColumnGroup>(_ group: inout Group?) {
    if records.fields[(column + 1)...].prefix(Group.columnCount).allSatisfy(\.isEmpty) {
      column += Group.columnCount
      group = nil
    } else {
      var value = Group.blank
      value.columns(&self)
      group = value
    }
  }

  package mutating func require(_ expected: String, _ holds: (_ isSampled: Bool) -> Bool) {
    if failure == nil, !holds(isSampled) { failure = mistake(expected) }
  }

  /// The bytes of the current field, as a range of the input.
  var field: Range<Int> { records.fields[column] }

  /// An error at the current field.
  func mistake(_ expected: String) -> TraceError {
    let bytes = records.input.bytes[field]
    return .malformed(
      file: records.input.name, line: records.line, column: schema.columns[column].name,
      found: bytes.isEmpty ? "nothing" : "\"\(String(decoding: bytes.prefix(64), as: UTF8.self))\"",
      expected: expected)
  }

  func text() throws(TraceError) -> String {
    guard let text = String(validating: records.input.bytes[field], as: UTF8.self) else { throw mistake("UTF-8") }
    return text
  }

  func unsigned() throws(TraceError) -> UInt64 {
    guard let value = decimal(field) else { throw mistake(FieldType.count.expectation) }
    return value
  }

  private func decimal(_ range: Range<Int>) -> UInt64? {
    guard !range.isEmpty else { return nil }
    var value: UInt64 = 0
    for index in range {
      let digit = records.input.bytes[index] &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      let (product, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, overflows) = product.addingReportingOverflow(UInt64(digit))
      guard !overflow, !overflows else { return nil }
      value = sum
    }
    return value
  }

  /// Parses a number with exactly the decimals of `type`, in units of its last decimal times `scale`.
  func fixed(_ type: FieldType, scale: Int64 = 1) throws(TraceError) -> Int64 {
    let (range, decimals) = (field, type.decimals ?? 0)
    let isNegative = !range.isEmpty && records.input.bytes[range.lowerBound] == UInt8(ascii: "-")
    let start = range.lowerBound + (isNegative ? 1 : 0)
    let point = range.upperBound - decimals - 1
    guard point > start, records.input.bytes[point] == UInt8(ascii: "."),
      let whole = decimal(start..<point), let fraction = decimal(point + 1..<range.upperBound),
      whole < 1 << 62
    else { throw mistake(type.expectation) }
    let unit: Int64 = decimals == 3 ? 1_000 : decimals == 6 ? 1_000_000 : 1_000_000_000
    let (scaled, overflow) = Int64(whole).multipliedReportingOverflow(by: unit)
    let (sum, overflows) = scaled.addingReportingOverflow(Int64(fraction))
    let (value, exceeds) = sum.multipliedReportingOverflow(by: isNegative ? -scale : scale)
    guard !overflow, !overflows, !exceeds else { throw mistake("\(type.expectation), below 292 years") }
    return value
  }
}

/// A table's number and date formats, inferred from all of its rows.
struct TableConventions<Column: TableColumn> {
  private(set) var numbers: NumberConventions
  /// The order of day and month in each column that has an unambiguous date.
  private(set) var dates: [Column: DateOrder] = [:]
  /// Each column's first ten-digit time, which is either `YYYYMMDDHH` or seconds since 1970.
  private var tenDigits: [Column: (text: String, line: Int, isHour: Bool)] = [:]

  /// Scans the rows after the header; throws if two of them use conflicting formats.
  init(_ header: TableHeader<Column>) throws(UserFileError) {
    let columns = header.places.keys.filter { $0.content != .text }.sorted { header.places[$0]! < header.places[$1]! }
    numbers = NumberConventions(separator: header.records.separator)
    var records = header.records
    while try records.next() {
      for column in columns {
        guard let field = header.field(column, of: records), !field.range.isEmpty else { continue }
        if column.content == .time {
          let text = records.string(of: field)
          let digits = text.utf8.prefix { (0x30...0x39).contains($0) }.count
          if digits == 10 { try learnTenDigits(text, line: records.line, column: column) }
          if dates[column] == nil { dates[column] = DateOrder(provenBy: text) }
          // Only short numbers, which are times since the start, use the table's decimal separator.
          if digits >= 8 { continue }
        }
        try numbers.learn(field, of: records, column: column.rawValue)
      }
    }
  }

  private mutating func learnTenDigits(_ text: String, line: Int, column: Column) throws(UserFileError) {
    let isHour = WrittenTime.compact(text) != nil
    let first = tenDigits[column] ?? (text, line, isHour)
    tenDigits[column] = first
    guard first.isHour != isHour else { return }
    throw UserFileError(
      .line(line, column: column.rawValue), found: "'\(text)' beside '\(first.text)' on line \(first.line)",
      expected: "either YYYYMMDDHH or seconds since 1970 throughout, or times such as 2025-01-31T18:00:00Z")
  }
}

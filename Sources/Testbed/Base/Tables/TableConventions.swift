/// What the marks in a table's numbers and the parts of its dates mean, learnt from all of its rows.
struct TableConventions<Column: TableColumn> {
  private(set) var numbers: NumberConventions
  /// Whether days or months come first, where a date proves it.
  private(set) var dates: [Column: DateOrder] = [:]
  /// By column, the first time of ten digits, which is either `YYYYMMDDHH` or seconds since 1970.
  private var tenDigits: [Column: (text: String, line: Int, isHour: Bool)] = [:]

  /// Goes through the rows behind a header; throws where two of them contradict each other.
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
          // Only short numbers, which are times since the start, follow the table's decimal mark.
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

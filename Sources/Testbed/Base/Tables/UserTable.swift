import Raft

/// Reads a user-supplied table: lenient about the format, strict about the content.
///
/// It detects the encoding, the separator (comma, semicolon, tab, bar or spaces), the decimal mark, the header below
/// titles and comments, and the columns by their names. The caller reads the values and rejects invalid ones:
///
/// ```swift
/// enum PriceColumn: String, TableColumn {
///   case time = "timestamp", price = "usd_per_hour"
///   var synonyms: [String] { self == .price ? ["usd_per_h"] : ["time"] }
///   var content: TableContent { self == .price ? .number : .time }
/// }
/// var table = try UserTable(try UserText(bytes), needs: [[PriceColumn.time], [.price]])
/// while try table.next() {
///   let (time, price) = (try table.time(.time), try table.number(.price))
///   guard price.double >= 0 else { throw table.error(.price, expected: "a price of 0 or more") }
/// }
/// ```
///
/// If the file is ambiguous, it throws a ``UserFileError`` that states both interpretations. It makes two passes, the
/// first to detect the file's conventions, and keeps only the text in memory.
package struct UserTable<Column: TableColumn> {
  let header: TableHeader<Column>
  private(set) var records: TableRecords
  /// The indices of unused columns, and of those that identify a series.
  package let ignoredPlaces: [Int]
  package let labelPlaces: [Int]
  /// The unit that the user stated for numbers in the time column.
  let timeUnit: TimeSpan?
  private let conventions: TableConventions<Column>
  private let isUTC: Bool

  /// Detects the format of the table in a text.
  ///
  /// - Parameters:
  ///   - text: The file.
  ///   - needs: The columns that must be there; of each inner list exactly one.
  ///   - mayLackHeader: Whether a table without any known name is read by the order of its columns, which is that of
  ///     the enumeration.
  ///   - isUTC: Whether times without a zone are in UTC, as where only the time between rows counts.
  ///   - choice: The user's columns for the first two lists of `needs`, which are then the time and the value.
  package init(
    _ text: UserText, needs: [[Column]], mayLackHeader: Bool = false, isUTC: Bool = false,
    choice: ColumnChoice = ColumnChoice()
  ) throws(UserFileError) {
    var text = text.utf8
    Self.dropSeparatorLine(&text)
    let header = try TableHeader.find(in: text, needed: needs, mayLackHeader: mayLackHeader, choice: choice)
    try self.init(header, isUTC: isUTC, timeUnit: choice.unit)
  }

  private init(_ header: TableHeader<Column>, isUTC: Bool, timeUnit: TimeSpan?) throws(UserFileError) {
    self.timeUnit = timeUnit
    self.header = header
    ignoredPlaces = header.names.indices.filter { !header.places.values.contains($0) && !header.names[$0].isEmpty }
    let values = header.places.filter { $0.key.content != .text }.values
    labelPlaces = header.names.indices.filter {
      FoldedName.seriesLabels.contains(FoldedName(header.names[$0])) && !values.contains($0)
    }
    records = header.records
    conventions = try TableConventions(header)
    self.isUTC = isUTC
  }

  /// The table from its start, with the column at `place` as the one of `group`.
  package func assigning(_ place: Int, to group: [Column]) throws(UserFileError) -> UserTable {
    var header = header
    header.assign(place, to: group)
    return try UserTable(header, isUTC: isUTC, timeUnit: timeUnit)
  }

  /// The names of all columns as the file has them.
  package var names: [String] { header.names }

  /// A column's index in ``names``.
  package func place(of column: Column) -> Int? { header.places[column] }

  /// The unused columns, for a warning.
  package var ignored: [String] { ignoredPlaces.map { header.names[$0] } }

  /// Those of them that hold a number in the current row.
  package var ignoredNumbers: [String] { ignoredPlaces.filter(hasNumber).map { header.names[$0] } }

  /// Whether a field of the current row is a number, with or without a unit.
  package func hasNumber(at place: Int) -> Bool {
    WrittenNumber(WrittenNumber.splitUnit(Array(text(at: place).utf8)).number) != nil
  }

  /// A column's name as the file has it.
  package func name(of column: Column) -> String { header.places[column].map { header.names[$0] } ?? column.rawValue }

  /// Whether a column was found by one of its ``TableColumn/vagueNames``, or chosen by an unknown name.
  package func isVague(_ column: Column) -> Bool { header.vague.contains(column) }

  /// Whether the columns have names of their own.
  package var hasHeader: Bool { header.line > 0 }

  /// The line of the current row, counted from 1.
  package var line: Int { records.line }

  /// Whether the table has a column.
  package func has(_ column: Column) -> Bool { header.places[column] != nil }

  /// Advances to the next row, skipping blank rows and comments; false at the end.
  package mutating func next() throws(UserFileError) -> Bool {
    guard try records.next() else { return false }
    try header.checkWidth(of: records)
    return true
  }

  /// The text of a field, without quotes and surrounding whitespace; empty if the table has no such column.
  package func text(_ column: Column) -> String { header.places[column].map(text) ?? "" }

  package func text(at place: Int) -> String {
    place < records.fields.count ? records.string(of: records.fields[place]) : ""
  }

  /// The number in a field.
  package func number(_ column: Column, expected: String = "a decimal number") throws(UserFileError) -> DecimalNumber {
    try quantity(column, units: [String: Never](), expected: expected).number
  }

  /// The number in a field, and which of `units` is written with it, if any. Their names are lowercase, without spaces.
  package func quantity<Unit>(
    _ column: Column, units: [String: Unit], expected: String
  ) throws(UserFileError) -> (number: DecimalNumber, unit: Unit?) {
    guard let field = header.field(column, of: records) else { throw error(column, expected: expected) }
    return try conventions.numbers.quantity(
      field, of: records, column: label(of: column), units: units, expected: expected)
  }

  /// The timestamp in a field.
  package func time(_ column: Column) throws(UserFileError) -> CalendarTime {
    let order = conventions.dates[column]
    let written = WrittenTime(text(column), order: order, isUTC: isUTC || header.inUTC.contains(column))
    switch written {
    case .time(let time): return time
    case .lacksZone:
      throw error(
        column,
        expected: "a time zone after the time, such as 2025-01-31T18:00:00Z, or a column named \(column.rawValue)_utc")
    case .dayOrMonth(let dates):
      throw error(column, expected: "\(dates.joined(separator: " or ")), whichever is meant")
    case .none: throw error(column, expected: "a time such as 2025-01-31T18:00:00Z")
    }
  }

  /// An error for a field of the current row that is not what the caller expects.
  package func error(_ column: Column, expected: String) -> UserFileError {
    error(column, found: "'\(text(column))'", expected: expected)
  }

  /// An error in the current row.
  package func error(_ column: Column?, found: String, expected: String) -> UserFileError {
    UserFileError(.line(line, column: column.map(label)), found: found, expected: expected)
  }

  /// A column's name in errors. The documented name would not identify one that the user chose.
  private func label(of column: Column) -> String { isVague(column) ? name(of: column) : column.rawValue }

  /// Blanks a first line such as `sep=;`, which is for spreadsheets.
  private static func dropSeparatorLine(_ text: inout [UInt8]) {
    let line = text.prefix(16).prefix { $0 != 0x0A }
    guard line.count <= 8,
      String(decoding: line, as: UTF8.self).lowercased().drop(while: { $0 == "\"" }).hasPrefix("sep=")
    else { return }
    for index in line.indices { text[index] = 0x20 }
  }
}

extension TableHeader {
  /// The field of a column in the current row.
  func field(_ column: Column, of records: TableRecords) -> TableRecords.Field? {
    places[column].flatMap { $0 < records.fields.count ? records.fields[$0] : nil }
  }

  /// Rejects a row with too few fields for the known columns, or with a value outside any column. Values before the
  /// first named column are row numbers, which some programs write.
  func checkWidth(of records: TableRecords) throws(UserFileError) {
    let fields = records.fields
    let first = names.firstIndex { !$0.isEmpty } ?? 0
    let stray = fields.indices.dropFirst(first)
      .contains { ($0 >= names.count || names[$0].isEmpty) && !fields[$0].range.isEmpty }
    guard stray || fields.count <= places.values.max() ?? 0 || !records.canAlign(with: names) else { return }
    let width = names.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? 0
    let found = fields.lastIndex { !$0.range.isEmpty }.map { max($0 + 1, stray ? 0 : fields.count) } ?? 0
    let isComma = records.separator == UInt8(ascii: ",")
    throw UserFileError(
      .line(records.line, column: nil), found: "\(found) fields",
      expected: "\(width)" + (stray && isComma ? "; a number with a decimal comma needs quotes" : ""))
  }
}

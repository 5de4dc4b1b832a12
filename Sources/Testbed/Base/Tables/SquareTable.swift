/// Reads a matrix with names in its first row and its first column, which need not list the same names.
///
/// Numbers follow the rules of ``UserTable``. A cell without a digit, such as `-` or `n/a`, is missing.
package struct SquareTable {
  /// A cell that holds a number.
  package struct Cell<Unit> {
    package var line: Int
    package var row: String
    package var column: String
    package var number: DecimalNumber
    /// The unit written in the cell.
    package var unit: Unit?
  }

  /// The text above the header.
  package let title: String
  /// The header's cell above the row names.
  package var corner: String { names[0] }

  private let names: [String]
  /// The records after the header.
  private let records: TableRecords

  /// How many rows are inspected to recognize a matrix.
  private static let sampledRows = 600

  /// Nil if the text is not a matrix.
  package init?(_ text: UserText) {
    for separator in "\t;,| ".utf8 {
      var records = TableRecords(text.utf8, separator: separator)
      var rows: [[String]] = []
      var starts: [TableRecords] = []
      while rows.count < Self.sampledRows, (try? records.next()) == true {
        rows.append(records.strings)
        if starts.count < TableRecords.mostTitles { starts.append(records) }
      }
      for place in starts.indices {
        guard let names = Self.header(at: place, of: rows, separator: separator) else { continue }
        self.names = names
        self.records = starts[place]
        title = rows[..<place].joined().joined(separator: " ")
        return
      }
    }
    return nil
  }

  /// The names of a record, the corner first, if it is the header of a matrix.
  private static func header(at place: Int, of rows: [[String]], separator: UInt8) -> [String]? {
    func isWord(_ name: String) -> Bool { name.first?.isLetter == true }
    var names = rows[place]
    let body = rows[(place + 1)...]
    // A title is narrower than the header.
    guard body.count > 1, place == 0 || rows[place - 1].count(where: { !$0.isEmpty }) < names.count else { return nil }
    let labels = Set(body.map { $0[0] })
    guard labels.count > 1, labels.count * 2 > body.count else { return nil }
    // R writes no corner.
    if names.allSatisfy(isWord), labels.contains(names[0]) { names.insert("", at: 0) }
    let columns = Set(names.dropFirst()).subtracting([""])
    // With the wrong separator, `New York,London,70` would pass for the names `New` and `York,London,70`.
    let separators = separator == 0x20 ? "\t;|," : "\t;|"
    guard !columns.joined().contains(where: separators.contains) else { return nil }
    let isSquare = place == 0 && labels.isSubset(of: columns)
    guard columns.count > 1, isSquare || (columns.allSatisfy(isWord) && !labels.isDisjoint(with: columns)),
      !body.contains(where: { $0.dropFirst().contains { isWord($0) && labels.contains($0) } })
    else { return nil }
    return names
  }

  /// All cells with a number, row by row. `units` are those that a cell may state; `summaries` are left out.
  package func cells<Unit>(units: [String: Unit], expected: String, summaries: inout SummaryLabels)
    throws(UserFileError) -> [Cell<Unit>]
  {
    var numbers = NumberConventions(separator: records.separator)
    var rows = records
    while try rows.next() {
      for (name, field) in zip(names, rows.fields).dropFirst() { try numbers.learn(field, of: rows, column: name) }
    }
    var cells: [Cell<Unit>] = []
    rows = records
    while try rows.next() {
      let texts = rows.strings
      if summaries.excludes(texts[0]) { continue }
      let filled = texts.indices.dropFirst().filter { texts[$0].contains(where: \.isNumber) }
      guard filled.allSatisfy({ $0 < names.count && !names[$0].isEmpty }), rows.canAlign(with: names) else {
        throw UserFileError(.line(rows.line, column: nil), found: "\(texts.count) fields", expected: "\(names.count)")
      }
      for place in filled where !summaries.excludes(names[place]) {
        let (number, unit) = try numbers.quantity(
          rows.fields[place], of: rows, column: names[place], units: units, expected: expected)
        cells.append(Cell(line: rows.line, row: texts[0], column: names[place], number: number, unit: unit))
      }
    }
    return cells
  }
}

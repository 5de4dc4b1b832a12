/// Which column of a table holds what, and where its rows begin.
struct TableHeader<Column: TableColumn> {
  /// The records after the header.
  var records: TableRecords
  /// The header's line; 0 when the table has none.
  var line = 0
  /// The zero-based index of each known column.
  var places: [Column: Int] = [:]
  /// The names of all columns as the file has them.
  var names: [String] = []
  /// Columns whose names say that their times are in UTC.
  var inUTC: Set<Column> = []
  /// Columns that were found by a vague name, or that the user chose and whose name is unknown.
  var vague: Set<Column> = []
  /// Columns that the user chose by number, whose names need not be unique.
  private var numbered: Set<Column> = []

  /// Finds the header of a table: the first record that names a column of each group in `needed`.
  ///
  /// A table without any known name is read by the order of its columns when `mayLackHeader` says so.
  static func find(
    in text: [UInt8], needed: [[Column]], mayLackHeader: Bool, choice: ColumnChoice
  ) throws(UserFileError) -> TableHeader {
    if choice.choosesColumns, needed.indices.allSatisfy({ choice[$0].flatMap { Int($0) } != nil }) {
      return try positional(text, needed, choice)
    }
    var nearest: TableHeader?
    if let header = try search(text, needed, choice, nearest: &nearest) { return header }
    let wanted = needed.indices.map { choice[$0] ?? needed[$0].map(\.rawValue).joined(separator: " or ") }.joined(
      separator: ", ")
    if let nearest {
      throw UserFileError(
        .line(nearest.line, column: nil),
        found: "the columns " + nearest.names.filter { !$0.isEmpty }.joined(separator: ", "), expected: wanted)
    }
    // Some programs write the header as a comment.
    if let bare = withoutMark(text), let header = try search(bare, needed, choice, nearest: &nearest) { return header }
    if mayLackHeader, !choice.choosesColumns { return try plain(text) }
    var records = TableRecords(text, separator: UInt8(ascii: ","))
    guard try records.next() else {
      throw UserFileError(.file, found: "nothing", expected: "a header line with the columns \(wanted)")
    }
    throw UserFileError(
      .line(records.line, column: nil),
      found: "'\(records.fields.map(records.string).joined(separator: ","))'",
      expected: "a header line with the columns \(wanted)")
  }

  /// Searches the first records for the header, trying each separator. `nearest` is set to the best partial match.
  private static func search(
    _ text: [UInt8], _ needed: [[Column]], _ choice: ColumnChoice, nearest: inout TableHeader?
  ) throws(UserFileError) -> TableHeader? {
    for separator in [",", ";", "\t", "|", " "] as [Unicode.Scalar] {
      var records = TableRecords(text, separator: UInt8(ascii: separator))
      var count = 0
      // Parse errors are ignored here, because the separator may be the wrong one.
      while count < TableRecords.mostTitles, (try? records.next()) == true {
        count += 1
        var header = TableHeader(names: records)
        header.apply(choice, to: needed)
        if header.has(needed) {
          header.skipRowNames()
          header.dropAlternatives(needed)
          try header.check(needed)
          return header
        }
        if separator != " ", header.places.count > nearest?.places.count ?? 0 { nearest = header }
      }
    }
    return nil
  }

  /// The text with the `#` of the last comment above the first row replaced by a space; nil if there is no such
  /// comment.
  private static func withoutMark(_ text: [UInt8]) -> [UInt8]? {
    var start = 0
    var comment: Int?
    while start < text.count, text[start] == UInt8(ascii: "#") || text[start] == 0x0A {
      if text[start] == UInt8(ascii: "#") { comment = start }
      start = (text[start...].firstIndex(of: 0x0A) ?? text.count) + 1
    }
    guard var index = comment else { return nil }
    var text = text
    while index < text.count, text[index] == UInt8(ascii: "#") {
      text[index] = 0x20
      index += 1
    }
    return text
  }

  /// A table whose columns are in the default order.
  private static func plain(_ text: [UInt8]) throws(UserFileError) -> TableHeader {
    var records = TableRecords(text, separator: UInt8(ascii: ","))
    _ = try records.next()
    let first = text[(records.fields.first?.range.lowerBound ?? 0)...].prefix { $0 != 0x0A }
    let separator = [";", "\t", "|", ",", " "].map { UInt8(ascii: $0 as Unicode.Scalar) }.first { first.contains($0) }
    var header = TableHeader(records: TableRecords(text, separator: separator ?? UInt8(ascii: ",")))
    let columns = Column.allCases.filter { !$0.isFallback }
    for (place, column) in columns.enumerated() { header.places[column] = place }
    header.names = columns.map(\.rawValue)
    return header
  }

  /// A table whose columns are all chosen by number. Its first record is a header if the time in it has no digit.
  private static func positional(
    _ text: [UInt8], _ needed: [[Column]], _ choice: ColumnChoice
  ) throws(UserFileError) -> TableHeader {
    var header = TableHeader(records: try plain(text).records)
    var first = header.records
    _ = try first.next()
    header.names = first.fields.indices.map { "\($0 + 1)" }
    if let time = header.names.firstIndex(of: choice.time ?? ""), !first.strings[time].contains(where: \.isNumber) {
      header = TableHeader(names: first)
    }
    header.apply(choice, to: needed)
    guard header.has(needed) else {
      throw UserFileError(
        .line(first.line, column: nil), found: "\(header.names.count) columns",
        expected: "the columns " + needed.indices.compactMap { choice[$0] }.joined(separator: " and "))
    }
    return header
  }

  private func has(_ needed: [[Column]]) -> Bool { needed.allSatisfy { $0.contains { places[$0] != nil } } }

  /// Replaces the columns that were found by name with those that the user chose.
  private mutating func apply(_ choice: ColumnChoice, to needed: [[Column]]) {
    for (index, group) in needed.enumerated() {
      guard let name = choice[index] else { continue }
      for column in group { places[column] = nil }
      if let place = names.firstIndex(of: name) ?? names.firstIndex(where: { FoldedName($0) == FoldedName(name) }) {
        assign(place, to: group)
      } else if let number = Int(name), number > 0, number <= names.count {
        assign(number - 1, to: group)
        numbered.formUnion(group)
      }
    }
  }

  /// Makes the column at `place` the only one of its group: the one that its name says, or else the last.
  mutating func assign(_ place: Int, to group: [Column]) {
    let name = FoldedName(names[place])
    func matches(_ known: [String]) -> Bool { known.contains { FoldedName($0) == name } }
    let exact = group.first { matches([$0.rawValue] + $0.synonyms) }
    guard let column = exact ?? group.first(where: { matches($0.vagueNames) }) ?? group.last else { return }
    places = places.filter { $0.value != place && !group.contains($0.key) }
    places[column] = place
    if exact == nil { vague.insert(column) } else { vague.remove(column) }
    if name.withoutZone != nil { inUTC.insert(column) } else { inUTC.remove(column) }
  }

  private init(records: TableRecords) { self.records = records }

  /// Interprets the current record as column names.
  private init(names records: TableRecords) {
    self.records = records
    line = records.line
    names = records.fields.map(records.string)
    let folded = names.map { FoldedName($0) }
    for column in Column.allCases {
      for name in [column.rawValue] + column.synonyms where places[column] == nil {
        let name = FoldedName(name)
        places[column] = folded.firstIndex(of: name)
        guard column.content == .time, places[column] == nil else { continue }
        places[column] = folded.firstIndex { $0.withoutZone == name }
        if places[column] != nil { inUTC.insert(column) }
      }
      guard places[column] == nil else { continue }
      places[column] = column.vagueNames.lazy.compactMap { folded.firstIndex(of: FoldedName($0)) }.first
      if places[column] != nil { vague.insert(column) }
    }
  }

  /// Adds a column for the quoted row numbers that R's `write.table` writes without a name in the header.
  private mutating func skipRowNames() {
    var row = records
    guard (try? row.next()) == true, row.fields.count == names.count + 1, !row.fields[names.count].range.isEmpty,
      row.fields[0].isQuoted, Int(row.string(of: row.fields[0])) != nil, row.fields.contains(where: { !$0.isQuoted })
    else { return }
    names.insert("", at: 0)
    places = places.mapValues { $0 + 1 }
  }

  /// Forgets vague columns, and then fallbacks, where their group has a better one.
  private mutating func dropAlternatives(_ needed: [[Column]]) {
    func rank(_ column: Column) -> Int { vague.contains(column) ? 2 : column.isFallback ? 1 : 0 }
    for group in needed {
      let best = group.filter { places[$0] != nil }.map(rank).min() ?? 0
      for column in group where rank(column) > best { places[column] = nil }
    }
  }

  /// Rejects a duplicate column, and two columns that hold the same quantity in different units.
  private func check(_ needed: [[Column]]) throws(UserFileError) {
    let folded = names.map { FoldedName($0) }
    for (column, place) in places.sorted(by: { $0.value < $1.value }) where !numbered.contains(column) {
      guard let again = folded[(place + 1)...].firstIndex(of: folded[place]) else { continue }
      throw UserFileError(
        .line(line, column: column.rawValue), found: "the column twice, as number \(place + 1) and \(again + 1)",
        expected: "one")
    }
    for group in needed {
      let given = group.filter { places[$0] != nil }
      guard given.count > 1 else { continue }
      throw UserFileError(
        .line(line, column: nil), found: given.map(\.rawValue).joined(separator: " and "), expected: "one of them")
    }
  }
}

import Raft

/// Tables of one value over time. Rows of several series, such as two regions, are never merged.
extension UserTable {
  /// Reads all rows, which are sorted oldest or newest first, and returns them oldest first with times since the start.
  ///
  /// `repeatsTimes` says whether rows may share a time, as in files that draw steps.
  package mutating func series<Value: Equatable>(
    clock: TableClock<Column>, repeatsTimes: Bool, noting: (TableNote) -> Void,
    value: (UserTable) throws(UserFileError) -> Value
  ) throws(UserFileError) -> [(at: TimeSpan, value: Value)] {
    var clock = clock
    var rows: [(at: TimeSpan, value: Value)] = []
    var firstLabels: [String] = []
    var previous: [TableRecords.Field] = []
    var isNewestFirst: Bool?
    while try next() {
      let row = (at: try clock.time(in: self), value: try value(self))
      if rows.isEmpty { firstLabels = labels } else { try requireLabels(firstLabels) }
      if let last = rows.last {
        let isRepeated = row.at == last.at
        if isRepeated, row.value != last.value { try requireSameIgnored(as: previous) }
        if !isRepeated, isNewestFirst == nil { isNewestFirst = row.at < last.at }
        if isRepeated ? !repeatsTimes : (row.at < last.at) != isNewestFirst {
          let order = isNewestFirst == true ? ["no later", "earlier"] : ["no earlier", "later"]
          throw error(clock.column, expected: "a time \(order[repeatsTimes ? 0 : 1]) than the row before")
        }
      }
      previous = records.fields
      rows.append(row)
    }
    if isNewestFirst == true { rows.reverse() }
    guard let earliest = rows.first?.at else { throw UserFileError(.file, found: "no row", expected: "a row or more") }
    let origin = try clock.origin(earliest: earliest, in: self, noting: noting)
    return rows.map { ($0.at - origin, $0.value) }
  }

  /// The current row's fields in the columns that name a series, such as `region`.
  package var labels: [String] { labelPlaces.map(text) }

  /// Throws if the current row belongs to another series than an earlier row with these ``labels``.
  package func requireLabels(_ earlier: [String]) throws(UserFileError) {
    for (place, label) in zip(labelPlaces, earlier) where !label.isEmpty && !text(at: place).isEmpty {
      if text(at: place) != label { throw severalSeries(at: place, above: label) }
    }
  }

  /// Throws if the current row has the same time as the previous one but differs in an ignored column.
  private func requireSameIgnored(as previous: [TableRecords.Field]) throws(UserFileError) {
    for place in ignoredPlaces where place < previous.count {
      let above = records.string(of: previous[place])
      guard text(at: place) != above, !FoldedName.rowNumbers.contains(FoldedName(header.names[place])) else { continue }
      throw severalSeries(at: place, above: above)
    }
  }

  private func severalSeries(at place: Int, above: String) -> UserFileError {
    UserFileError(
      .line(line, column: UserFileError.excerpt(header.names[place])), found: "'\(text(at: place))'",
      expected: "'\(UserFileError.excerpt(above))' as above: keep the rows of one series, or delete the column if all "
        + "rows are one series")
  }
}

extension FoldedName {
  /// Columns that name the series to which a row belongs.
  static let seriesLabels = Set(
    [
      "region", "region_name", "site", "location", "zone", "az", "availability_zone", "datacenter", "dc", "cluster",
      "provider", "cloud", "market", "pool", "host", "service", "tenant", "series", "metric", "instance",
      "instance_type", "machine_type", "product", "os", "operating_system", "platform",
    ].map { FoldedName($0) })

  /// Columns that only count rows.
  fileprivate static let rowNumbers = Set(["id", "index", "row", "n", "no", "#"].map { FoldedName($0) })
}

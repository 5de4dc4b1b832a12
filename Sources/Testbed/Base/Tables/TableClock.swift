import Raft

/// Reads the time column of a series: timestamps, or numbers since its start. The first row decides which.
package struct TableClock<Column: TableColumn> {
  /// What a time since the start must be, for errors.
  private static var expectation: String { "a decimal number of at most 9,000,000,000 seconds" }

  package let column: Column
  private let unit: TimeSpan
  private let units: [String: TimeSpan] = [
    "us": .microseconds(1), "ms": .milliseconds(1), "s": .seconds(1), "sec": .seconds(1), "min": .seconds(60),
    "h": .seconds(3_600),
  ]
  private var isCalendar: Bool?
  /// The user's unit, if the column has numbers and its name states none.
  private var statedUnit: TimeSpan?
  /// Whether a column such as `time` has a number without a unit.
  private var assumesSeconds = false

  /// A clock for a column whose bare numbers are in `unit`.
  package init(_ column: Column, unit: TimeSpan = .seconds(1)) {
    self.column = column
    self.unit = unit
  }

  /// The time of the current row, since 1970 or since the start; see ``origin(earliest:in:noting:)``.
  package mutating func time(in table: UserTable<Column>) throws(UserFileError) -> TimeSpan {
    if isCalendar == nil {
      // Eight digits or more are a date, or a time since 1970.
      let number = try? table.quantity(column, units: units, expected: "").number.double
      if column.content == .time, number != nil { statedUnit = table.timeUnit }
      isCalendar = column.content == .time && statedUnit == nil && (number ?? .infinity) >= 1e7
    }
    if isCalendar == true { return TimeSpan(nanoseconds: try table.time(column).nanoseconds) }
    let quantity = try table.quantity(column, units: units, expected: Self.expectation)
    guard statedUnit != nil || WrittenTime.compact(quantity.number.description) == nil else {
      throw table.error(column, expected: "a column named timestamp for times of the form YYYYMMDDHH")
    }
    guard let span = Self.span(quantity.number, of: quantity.unit ?? statedUnit ?? unit) else {
      throw table.error(column, expected: Self.expectation)
    }
    if column.content == .time, quantity.unit == nil, statedUnit == nil { assumesSeconds = true }
    return span
  }

  /// Where the series starts: at its `earliest` time if times count from 1970, as those of 5e8 s or more do, else at zero.
  package func origin(
    earliest: TimeSpan, in table: UserTable<Column>, noting: (TableNote) -> Void
  ) throws(UserFileError) -> TimeSpan {
    if table.timeUnit != nil, statedUnit == nil {
      noting(
        TableNote(
          found: "the column \(table.name(of: column))", readAs: isCalendar == true ? "timestamps" : "seconds",
          advice: "--unit is not used"))
    }
    if assumesSeconds {
      let found = "numbers without a unit in the column \(table.name(of: column))"
      guard !table.isVague(column) else { throw UserFileError(found: found, expected: "--unit") }
      // Years, and the day numbers of spreadsheets, are not seconds.
      guard earliest < .seconds(1_000) else {
        throw UserFileError(
          .file, found: found, expected: "times such as 2025-01-31T18:00:00Z, or seconds in a column named time_s")
      }
      noting(TableNote(found: found, readAs: "seconds", advice: "name the column time_s"))
    }
    return isCalendar == true || earliest >= .seconds(500_000_000) ? earliest : .zero
  }

  /// A number of units, rounded to the nanosecond; nil when it is negative or too long.
  private static func span(_ number: DecimalNumber, of unit: TimeSpan) -> TimeSpan? {
    let nanoseconds = number.double * Double(unit.nanoseconds)
    guard (0...9e18).contains(nanoseconds) else { return nil }
    if let count = number.integer { return unit * Int64(count) }
    // Exact where the number has at most nine decimals.
    guard let count = FixedDecimals.value(number.description, decimals: 9) else {
      return TimeSpan(nanoseconds: Int64(nanoseconds.rounded()))
    }
    return TimeSpan(nanoseconds: Int64((Int128(count) * Int128(unit.nanoseconds) + 500_000_000) / 1_000_000_000))
  }
}

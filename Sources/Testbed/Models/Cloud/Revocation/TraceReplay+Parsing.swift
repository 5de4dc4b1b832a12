import Raft
import RaftBase

extension TraceReplay {
  /// The unit of the times of a trace of counts.
  package enum TimeUnit: String, Hashable, Sendable, CaseIterable {
    /// Used by Parcae's traces.
    case milliseconds
    /// Used by Bamboo's g4dn traces.
    case seconds
    /// Used by Bamboo's p2 traces.
    case hours

    /// The length of one unit.
    var span: TimeSpan {
      switch self {
      case .milliseconds: .milliseconds(1)
      case .seconds: .seconds(1)
      case .hours: .seconds(3_600)
      }
    }
  }

  /// The most instances that a trace may count.
  package static let mostInstances = 1_000_000

  /// Reads a trace of instance counts, either a table or the JSON of skypilot-org/spot-traces.
  ///
  /// * A table has the columns `at_s` or `timestamp`, and `count`; without a header they are a time in `unit` and a count, as
  ///   Bamboo (Thorpe and others, NSDI 2023) and Parcae (Duan and others, NSDI 2024) publish them. Rows are sorted by time;
  ///   such files describe steps, and of several rows with the same time the last applies.
  /// * The JSON is `{"metadata": {"gap_seconds": 600}, "data": [4, 3, 0]}`: how many of the requested instances were
  ///   available, sampled once per gap.
  ///
  /// With `repeats` the trace restarts at the time of the table's last row, or after the last gap. `noting` receives a
  /// note on anything ignored or assumed. Throws `UserFileError` at the first error.
  package static func counts(
    _ bytes: some Collection<UInt8>, unit: TimeUnit? = nil, repeats: Bool = false,
    choice: ColumnChoice = ColumnChoice(),
    noting: (TableNote) -> Void = { _ in }
  ) throws(UserFileError) -> StepSeries<Int> {
    let text = try UserText(bytes)
    guard text.isJSON else {
      return try counts(table: text, unit: unit, repeats: repeats, choice: choice, noting: noting)
    }
    try choice.requireNone(in: "JSON")
    if let unit, unit != .seconds {
      noting(TableNote(found: "gap_seconds", readAs: "seconds", advice: "the unit \(unit.rawValue) is not used"))
    }
    return try counts(json: text, repeats: repeats)
  }

  private enum Column: String, TableColumn {
    case seconds = "at_s"
    case time = "timestamp"
    case count

    var synonyms: [String] {
      switch self {
      case .seconds: ["time_s", "seconds"]
      case .time: ["time", "date", "datetime"]
      case .count: ["instances", "nodes"]
      }
    }

    var isFallback: Bool { self == .time }
    var content: TableContent { self == .time ? .time : .number }
  }

  private static func counts(
    table text: UserText, unit: TimeUnit?, repeats: Bool, choice: ColumnChoice, noting: (TableNote) -> Void
  ) throws(UserFileError) -> StepSeries<Int> {
    var table = try UserTable(
      text, needs: [[Column.seconds, .time], [.count]], mayLackHeader: true, isUTC: true, choice: choice)
    let column: Column = table.has(.seconds) ? .seconds : .time
    if let unit, table.hasHeader, unit != .seconds {
      throw UserFileError(
        .file, found: "the column \(column.rawValue) for times in \(unit.rawValue)",
        expected: "the unit of the column, seconds")
    }
    if let note = TableNote(ignored: table.ignored) { noting(note) }
    if unit == nil, choice.time == nil, !table.hasHeader {
      noting(
        TableNote(
          found: "times without a header", readAs: "seconds", advice: "set the unit to milliseconds, seconds or hours"))
    }
    let clock = TableClock(column, unit: (unit ?? .seconds).span)
    var steps = try table.series(clock: clock, repeatsTimes: true, noting: noting) { row throws(UserFileError) in
      guard let count = instances(try row.number(.count, expected: expectedCount)) else {
        throw row.error(.count, expected: expectedCount)
      }
      return count
    }.map { StepSeries<Int>.Step(at: $0.at, value: $0.value) }
    var period: TimeSpan?
    if repeats, let end = steps.last?.at {
      period = end
      steps.removeAll { $0.at == end }
    }
    guard let series = StepSeries(steps, period: period) else {
      throw UserFileError(.file, found: "no row", expected: "rows of two instants")
    }
    return series
  }

  /// A valid count, which may have the rounding error of a computed float.
  private static func instances(_ number: DecimalNumber) -> Int? {
    let value = number.double
    guard let count = Int(exactly: value.rounded()), abs(value - Double(count)) < 1e-9 else { return nil }
    return (0...mostInstances).contains(count) ? count : nil
  }

  private static let expectedCount = "a whole number in 0 ... \(mostInstances)"

  private static func counts(json text: UserText, repeats: Bool) throws(UserFileError) -> StepSeries<Int> {
    var reader = JSONReader(text)
    var gap: TimeSpan?
    var values: [Int] = []
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "metadata":
        try reader.object { reader, key throws(UserFileError) in
          if key == "gap_seconds" { gap = try Self.gap(&reader) } else { try reader.skip() }
        }
      case "data":
        try reader.array { reader throws(UserFileError) in
          let number = try reader.number(expected: expectedCount)
          guard let count = instances(number) else {
            throw reader.error(found: "'\(number)' as value \(values.count + 1)", expected: expectedCount)
          }
          values.append(count)
        }
      default: try reader.skip()
      }
    }
    try reader.end()
    guard let gap else {
      throw UserFileError(.file, found: "no metadata with gap_seconds", expected: "the time between two values")
    }
    guard values.count <= 9_000_000_000_000_000_000 / gap.nanoseconds.magnitude else {
      throw UserFileError(.file, found: "\(values.count) values \(gap) apart", expected: "at most 285 years")
    }
    let steps = values.enumerated().map { StepSeries.Step(at: gap * Int64($0), value: $1) }
    guard let series = StepSeries(steps, period: repeats ? gap * Int64(values.count) : nil) else {
      throw UserFileError(.file, found: "no value in data", expected: "a count of instances per gap")
    }
    return series
  }

  private static func gap(_ reader: inout JSONReader) throws(UserFileError) -> TimeSpan {
    let number = try reader.number(expected: "seconds in 1 ... 86400")
    guard number.double >= 1, number.double <= 86_400 else {
      throw reader.error(found: "'\(number)'", expected: "seconds in 1 ... 86400")
    }
    return TimeSpan(seconds: number.double)
  }
}

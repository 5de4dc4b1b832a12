import Raft
import RaftBase

/// Reads a recorded load from a table in any form that `UserTable` knows.
///
/// The table has `time_s` or `timestamp`, and `rate_per_s` or `requests` per period (see ``PeriodicSamples``).
/// Without either, each row is one request.
package enum RateTrace {
  /// The most points that a trace may have.
  package static let maximumPoints = 1_000_000
  /// The largest time in seconds and the largest rate in operations per second.
  package static let largestNumber = 1e9

  package enum Column: String, TableColumn {
    case seconds = "time_s"
    case time = "timestamp"
    case rate = "rate_per_s"
    case requests

    package var synonyms: [String] {
      switch self {
      case .seconds: ["at_s", "seconds", "time_seconds", "elapsed_s"]
      case .time: ["time", "date", "datetime", "ts", "t", "arrival_time"]
      case .rate: ["rate_per_second", "requests_per_s", "requests_per_second", "ops_per_s", "req_per_s", "rps", "qps"]
      case .requests: ["request_count"]
      }
    }

    package var vagueNames: [String] { self == .rate ? ["rate", "request_rate", "throughput"] : [] }
    package var isFallback: Bool { self == .time || self == .requests }
    package var content: TableContent { self == .time ? .time : .number }
  }

  /// Seconds per unit of a rate.
  package static let rateUnits: [String: Double] = [
    "/s": 1, "req/s": 1, "ops/s": 1, "rps": 1, "qps": 1, "/min": 60, "req/min": 60, "rpm": 60, "/h": 3_600,
  ]

  /// Parses the points of a trace. `noting` receives a note for everything that was ignored or assumed. Throws
  /// `UserFileError` at the first error.
  package static func points(
    csv bytes: some Collection<UInt8>, noting: (TableNote) -> Void = { _ in }
  ) throws(UserFileError) -> [RatePoint] {
    var table = try table(in: try UserText(bytes))
    let clock = TableClock<Column>(table.has(.seconds) ? .seconds : .time)
    if let note = TableNote(ignored: table.ignored) { noting(note) }
    let points: [RatePoint]
    if table.has(.rate) {
      points = try rates(&table, clock, noting)
    } else if table.has(.requests) {
      points = try requestCounts(&table, clock, noting)
    } else {
      points = try RequestLog.points(&table, clock, noting)
    }
    guard points.count <= maximumPoints else {
      throw UserFileError(.file, found: "\(points.count) points", expected: "at most \(maximumPoints)")
    }
    if let last = points.last, last.time.seconds > largestNumber {
      throw UserFileError(.file, found: "a trace of \(last.time)", expected: "at most 1e9 seconds")
    }
    return points
  }

  private static func table(in text: UserText) throws(UserFileError) -> UserTable<Column> {
    // Only the time between rows matters, so timestamps need no time zone.
    do throws(UserFileError) {
      return try UserTable(text, needs: [[Column.seconds, .time], [.rate, .requests]], isUTC: true)
    } catch {
      guard let log = try? UserTable(text, needs: [[Column.seconds, .time]], isUTC: true), !log.has(.rate),
        !log.has(.requests)
      else { throw error }
      return log
    }
  }

  private static func rates(
    _ table: inout UserTable<Column>, _ clock: TableClock<Column>, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> [RatePoint] {
    let expected = "operations per second in 0 ... 1e9"
    var lacksUnit = false
    let rows = try table.series(clock: clock, repeatsTimes: false, noting: noting) { row throws(UserFileError) in
      let (number, seconds) = try row.quantity(.rate, units: rateUnits, expected: expected)
      if seconds == nil { lacksUnit = true }
      let rate = number.double / (seconds ?? 1)
      guard (0...largestNumber).contains(rate) else { throw row.error(.rate, expected: expected) }
      return rate
    }
    if lacksUnit, table.isVague(.rate) {
      noting(
        TableNote(
          found: "the column \(table.name(of: .rate))", readAs: "operations per second", advice: "name it rate_per_s"))
    }
    return rows.map { RatePoint(time: $0.at, rate: $0.value) }
  }

  private static func requestCounts(
    _ table: inout UserTable<Column>, _ clock: TableClock<Column>, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> [RatePoint] {
    let rows = try table.series(clock: clock, repeatsTimes: false, noting: noting) { row throws(UserFileError) in
      let count = try row.number(.requests).double
      guard (0...largestNumber).contains(count) else { throw row.error(.requests, expected: "a number in 0 ... 1e9") }
      return count
    }
    guard rows.count > 1 else {
      throw UserFileError(.file, found: "requests at one time", expected: "two rows or more, for the time between them")
    }
    return PeriodicSamples(rows).points(areCounts: true, noting: noting)
  }
}

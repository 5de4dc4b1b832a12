import Raft
import RaftBase

/// Reads a recorded series of round trips: the output of `ping`, or a table with times and round trips.
package enum RoundTripFile {
  private enum Column: String, TableColumn {
    case seconds = "at_s"
    case timestamp
    case roundTrip = "rtt_ms"

    var synonyms: [String] {
      switch self {
      case .seconds: ["time_s", "seconds", "t_s", "elapsed_s"]
      case .timestamp: ["time", "date", "datetime"]
      case .roundTrip: ["round_trip_ms", "round_trip_time_ms", "ping_ms"]
      }
    }

    var vagueNames: [String] {
      self == .roundTrip ? ["latency_ms", "rtt", "round_trip", "ping", "latency", "rtt_us", "rtt_s"] : []
    }

    var isFallback: Bool { self == .timestamp }
    var content: TableContent { self == .timestamp ? .time : .number }
  }

  /// `interval` is the time between pings that have no timestamps. `noting` receives what was ignored or assumed.
  package static func trace(
    _ bytes: [UInt8], interval: TimeSpan? = nil, choice: ColumnChoice = ColumnChoice(),
    noting: (TableNote) -> Void = { _ in }
  ) throws(UserFileError) -> RoundTripTrace {
    let text = try UserText(bytes)
    let samples: [RoundTripTrace.Sample]
    if PingOutput.recognizes(text) {
      guard !choice.choosesColumns else {
        throw UserFileError(.file, found: "the output of ping", expected: "a table, since a column is chosen")
      }
      samples = try PingOutput(text).samples(interval: interval, noting: noting)
    } else {
      guard interval == nil else {
        throw UserFileError(.file, found: "a table with times", expected: "the output of ping, since --period is given")
      }
      samples = try table(text, choice, noting)
    }
    guard let trace = RoundTripTrace(samples) else {
      throw UserFileError(.file, found: "\(samples.count) round trips", expected: "at least two")
    }
    return trace
  }

  /// Whether a file is the output of `ping`, or a table with times and round trips.
  package static func recognizes(_ text: UserText) -> Bool {
    PingOutput.recognizes(text) || (try? UserTable(text, needs: [[Column.seconds, .timestamp], [.roundTrip]])) != nil
  }

  private static func table(
    _ text: UserText, _ choice: ColumnChoice, _ noting: (TableNote) -> Void
  ) throws(UserFileError) -> [RoundTripTrace.Sample] {
    var table = try UserTable(text, needs: [[Column.seconds, .timestamp], [.roundTrip]], isUTC: true, choice: choice)
    var meaning = LatencyMeaning(isOneWay: false)
    if table.isVague(.roundTrip) { meaning = try LatencyMeaning(heading: table.name(of: .roundTrip), title: "") }
    let clock = TableClock<Column>(table.has(.seconds) ? .seconds : .timestamp)
    let rows = try table.series(clock: clock, repeatsTimes: false, noting: noting) {
      table throws(UserFileError) -> TimeSpan? in
      guard !table.text(.roundTrip).isEmpty else { return nil }
      let expected = "a positive round trip of at most 2min, or nothing for a lost ping"
      let (number, unit) = try table.quantity(.roundTrip, units: LatencyMeaning.units, expected: expected)
      guard let delay = meaning.oneWay(number, in: unit), delay > 0 else {
        throw table.error(.roundTrip, expected: expected)
      }
      return .nanoseconds(2 * delay)
    }
    let samples = rows.compactMap { row in row.value.map { RoundTripTrace.Sample(at: row.at, roundTrip: $0) } }
    let notes = [
      TableNote(ignored: table.ignored), TableNote(lostPings: rows.count - samples.count),
      meaning.assumptionNote(on: "the column \(table.name(of: .roundTrip))", advice: "name it"),
    ]
    for case let note? in notes { noting(note) }
    return samples
  }
}

extension TableNote {
  init?(lostPings count: Int) {
    guard count > 0 else { return nil }
    self.init(
      found: "\(count) lost ping\(count == 1 ? "" : "s")", readAs: "an unchanged round trip",
      advice: "set the link's loss to lose packets")
  }
}

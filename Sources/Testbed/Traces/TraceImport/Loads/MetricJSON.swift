import Raft
import RaftBase

/// Reads Prometheus range queries and CloudWatch's `get-metric-statistics` and `get-metric-data`: whole responses, several
/// in a row, or only the lists in them.
struct MetricJSON {
  /// The members of an object in any of the formats.
  private struct Members {
    var texts: [String: String] = [:]
    var labels: [String: String] = [:]
    var times: [TimeSpan] = []
    var values: [Double?] = []
    var statistics: [String: Double] = [:]
  }

  private var series: [LoadSeries] = []
  /// The datapoints of the current `get-metric-statistics` response, by statistic.
  private var statistics: [String: LoadSeries] = [:]
  /// The last status of each `get-metric-data` query: all pages before the last are partial.
  private var statuses: [String: String] = [:]
  private var warnings: [String] = []
  private var withMissingValues: Set<LoadSeries.Identity> = []
  private let chosenName: String?

  /// Whether the start of a file has the keys of one of the formats.
  static func recognizes(_ head: String) -> Bool {
    let keys = Set(head.split(separator: "\""))
    let signs: [Set<Substring>] = [
      ["resultType"], ["errorType"], ["metric", "values"], ["Datapoints"], ["Timestamp", "Unit"], ["MetricDataResults"],
      ["Timestamps"],
    ]
    return signs.contains { $0.isSubset(of: keys) }
  }

  /// The series that the options select.
  static func read(_ text: UserText, _ choice: ColumnChoice, _ options: LoadOptions, noting: (TableNote) -> Void) throws
    -> [LoadSeries]
  {
    guard choice.time == nil, choice.unit == nil, options.meaning != .events else {
      throw UserFileError(found: "JSON", expected: "a table for --time-column, --unit and --values events")
    }
    var export = MetricJSON(chosenName: choice.value)
    var reader = JSONReader(text)
    repeat { try export.read(&reader) } while reader.peek() != nil
    export.finishStatistics(label: nil)
    for warning in export.warnings + Set(export.statuses.values).subtracting(["Complete"]).sorted() {
      noting(.incomplete(warning))
    }
    let selected = try export.selected(options)
    if options.gaps == nil, let series = selected.first(where: { export.withMissingValues.contains($0.identity) }) {
      noting(.missingValues(of: "\(series.identity)"))
    }
    return selected
  }

  private init(chosenName: String?) { self.chosenName = chosenName }

  private func selected(_ options: LoadOptions) throws -> [LoadSeries] {
    let selected = series.filter { series in
      chosenName ?? series.identity.name == series.identity.name
        && options.filters.allSatisfy { label, values in
          series.identity.labels.contains { $0.key.lowercased() == label && values.contains($0.value) }
        }
    }
    guard selected.isEmpty, !series.isEmpty else { return selected }
    throw UserFileError(
      found: "no series that matches --value-column and --where",
      expected: "one of " + ImportProblem.list(series.map { "\($0.identity)" }))
  }

  private mutating func read(_ reader: inout JSONReader) throws(UserFileError) {
    if reader.peek() == UInt8(ascii: "[") {
      return try reader.array { reader throws(UserFileError) in try read(&reader) }
    }
    var members = Members()
    try reader.object { reader, key throws(UserFileError) in
      if try !reader.skipNull() { try readMember(key, &reader, into: &members) }
    }
    if let id = members.texts["Id"] { statuses[id] = members.texts["StatusCode"] }
    if !members.statistics.isEmpty, let time = members.times.first {
      return addDatapoint(members.statistics, at: time, unit: members.texts["Unit"] ?? "None")
    }
    if let label = members.texts["Label"] { finishStatistics(label: label) }
    guard members.times.count == members.values.count else {
      throw reader.error(
        found: "\(members.times.count) times and \(members.values.count) values",
        expected: "a number of requests for each time")
    }
    guard !members.times.isEmpty else { return }
    let metric = members.labels.removeValue(forKey: "__name__")
    if let id = members.texts["Id"] { members.labels["id"] = id }
    // A name with a colon is that of a recording rule, which may well be a rate.
    let isCounter = metric.map { $0.hasSuffix("_total") && !$0.contains(":") } ?? false
    let identity = LoadSeries.Identity(name: metric ?? members.texts["Label"] ?? "", labels: members.labels)
    if members.values.contains(nil) { withMissingValues.insert(identity) }
    series.append(
      LoadSeries(
        identity: identity,
        samples: zip(members.times, members.values).compactMap { time, value in value.map { (time, $0) } },
        meaning: isCounter ? .counter : nil, isNamedMetric: metric != nil))
  }

  private mutating func readMember(_ key: String, _ reader: inout JSONReader, into members: inout Members)
    throws(UserFileError)
  {
    switch key {
    case "data", "result", "Datapoints", "MetricDataResults": try read(&reader)
    case "error": throw UserFileError(found: "the error '\(try reader.scalar())'", expected: "a successful query")
    case "warnings": try reader.array { reader throws(UserFileError) in warnings.append(try reader.scalar()) }
    case "resultType":
      let type = try reader.scalar()
      guard type == "matrix" else {
        throw reader.error(found: "a \(type)", expected: "a matrix, from /api/v1/query_range")
      }
    case "metric":
      try reader.object { reader, label throws(UserFileError) in members.labels[label] = try reader.scalar() }
    case "values":
      try reader.array { reader throws(UserFileError) in
        var count = 0
        try reader.array { reader throws(UserFileError) in
          if count == 0 {
            members.times.append(try Self.time(&reader))
          } else {
            members.values.append(try Self.value(&reader))
          }
          count += 1
        }
        guard count == 2 else { throw reader.error(found: "\(count) elements", expected: "a time and a value") }
      }
    case "Timestamp": members.times.append(try Self.time(&reader))
    case "Timestamps": try reader.array { reader throws(UserFileError) in members.times.append(try Self.time(&reader)) }
    case "Values": try reader.array { reader throws(UserFileError) in members.values.append(try Self.value(&reader)) }
    case "Sum", "SampleCount", "Average", "Minimum", "Maximum": members.statistics[key] = try Self.value(&reader)
    case "Id", "Label", "Unit", "StatusCode": members.texts[key] = try reader.scalar()
    default: try reader.skip()
    }
  }

  private mutating func addDatapoint(_ values: [String: Double], at time: TimeSpan, unit: String) {
    for (name, value) in values {
      let meaning: LoadMeaning? =
        switch (name, unit) {
        case ("Sum", "Count"), ("Sum", "None"): .count
        case ("Average", "Count/Second"): .rate
        default: nil
        }
      statistics[name, default: LoadSeries(identity: .init(name: name), meaning: meaning)].samples.append((time, value))
    }
  }

  /// Ends a response. Unless the user chose a statistic, only the one that is a load is kept, if there is one.
  private mutating func finishStatistics(label: String?) {
    let keepsAll = chosenName != nil || statistics.values.allSatisfy { $0.meaning == nil }
    for var statistic in statistics.sorted(by: { $0.key < $1.key }).map(\.value)
    where keepsAll || statistic.meaning != nil {
      statistic.identity.labels["label"] = label
      series.append(statistic)
    }
    statistics = [:]
  }

  private static func time(_ reader: inout JSONReader) throws(UserFileError) -> TimeSpan {
    let text = try reader.scalar()
    guard let time = CalendarTime(text) else {
      throw reader.error(found: "'\(text)'", expected: "Unix seconds, or a time such as 2026-03-01T10:00:00Z")
    }
    return TimeSpan(nanoseconds: time.nanoseconds)
  }

  /// Nil for a missing value.
  private static func value(_ reader: inout JSONReader) throws(UserFileError) -> Double? {
    if try reader.skipNull() { return nil }
    let text = try reader.scalar()
    if LoadSeries.isMissing(text) { return nil }
    guard let value = Double(text), (0...1e19).contains(value) else {
      throw reader.error(found: "'\(text)'", expected: "a number in 0 ... 1e19")
    }
    return value
  }
}

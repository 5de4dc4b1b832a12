import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftWorkload

/// Why files cannot be imported, in a sentence that names the file.
package struct ImportProblem: Error {
  package let text: String

  package init(text: String) { self.text = text }

  /// The first distinct names, for a message.
  static func list(_ names: [String], atMost limit: Int = 6) -> String {
    var seen: Set = [""]
    let names = names.filter { seen.insert($0).inserted }
    return names.prefix(limit).map(UserFileError.excerpt).joined(separator: ", ") + (names.count > limit ? ", …" : "")
  }
}

/// Converts third-party recordings to a trace file.
package struct TraceImport {
  struct Source {
    let path: String
    /// The unpacked content; empty for a log, which is streamed.
    var bytes: [UInt8] = []
    var isLog = false
    var checksum = ""

    /// The file's name without its directory.
    var name: String { path.split(separator: "/").last.map(String.init) ?? path }
  }

  private static let units: KeyValuePairs<String, TimeSpan> = [
    "microseconds": .microseconds(1), "milliseconds": .milliseconds(1), "seconds": .seconds(1), "minutes": .seconds(60),
    "hours": .seconds(3_600),
  ]
  package static let unitNames = units.map(\.key).joined(separator: ", ")

  /// Filters for prices; an empty set selects all.
  package var instances: Set<String> = []
  package var products: Set<String> = []
  package var zones: Set<String> = []
  /// The time range to import.
  package var from: String?
  package var to: String?

  /// Warnings for the user.
  package private(set) var remarks: [String] = []

  private let choice: ColumnChoice
  private let unit: String?
  private let loadOptions: LoadOptions
  private var log: StreamedLog?

  package init(timeColumn: String?, valueColumn: String?, unit: String?, load: LoadOptions) throws {
    choice = ColumnChoice(time: timeColumn, value: valueColumn, unit: Self.units.first { $0.key == unit }?.value)
    (self.unit, loadOptions) = (unit, load)
    if let unit, choice.unit == nil {
      throw ImportProblem(text: "--unit: found \(unit), expected one of \(Self.unitNames)")
    }
  }

  /// Converts files to a trace whose header records their provenance and checksums. A nil `kind` is detected.
  package mutating func convert(
    _ paths: [String], as kind: TraceKind?, provenance: String?, licence: String?
  ) throws -> (trace: TraceText, kind: TraceKind) {
    let sources = try paths.map { try open($0, mayBeLog: kind ?? .load == .load) }
    let kind = try kind ?? detectKind(of: sources)
    var trace = try read(sources, as: kind)
    var head: [(name: String, text: String)] = [
      ("eraft trace", kind.rawValue), ("source", provenance ?? "not stated"), ("licence", licence ?? "not stated"),
    ]
    for source in sources { head.append(("made of", "\(source.name), sha256 \(source.checksum)")) }
    if !interpretation.isEmpty { head.append(("options", interpretation.joined(separator: " "))) }
    trace.head = head + trace.head
    return (trace, kind)
  }

  /// The options that say which values were read, and how.
  private var interpretation: [String] {
    guard choice.choosesColumns || !loadOptions.arguments.isEmpty else { return [] }
    let options = [
      ("--time-column", choice.time), ("--value-column", choice.value), ("--unit", unit), ("--from", from),
      ("--to", to),
    ]
    return options.flatMap { option, value in value.map { [option, $0] } ?? [] } + loadOptions.arguments.joined()
  }

  /// Reads a file into memory or, if it is a log, adds it to ``log``.
  private mutating func open(_ path: String, mayBeLog: Bool) throws -> Source {
    var source = Source(path: path)
    var log = log.take()
    try reading(source) { [choice, loadOptions] _, noting in
      let stream = try SourceStream(path: path)
      if mayBeLog, let format = StreamedLog.Format(head: stream.head) {
        if let log, log.format != format {
          throw UserFileError(found: "\(format)", expected: "\(log.format) as before it")
        }
        if log == nil { log = try StreamedLog(format, choice, loadOptions) }
        try log?.read(stream, noting: noting)
        source.isLog = true
      } else {
        source.bytes = try stream.readAll()
      }
      source.checksum = stream.checksum()
    }
    self.log = log
    return source
  }

  private func detectKind(of sources: [Source]) throws -> TraceKind {
    if log != nil || loadOptions.meaning != nil { return .load }
    if !loadOptions.arguments.isEmpty { return (try? TraceKind.detect(in: sources)) ?? .load }
    let kind = try TraceKind.detect(in: sources)
    guard kind != .revocations || !choice.choosesColumns else {
      throw ImportProblem(
        text: "\(sources[0].path): found counts of requests or of instances, expected --kind load or revocations")
    }
    return kind
  }

  private mutating func read(_ sources: [Source], as kind: TraceKind) throws -> TraceText {
    if kind != .prices {
      let selections = [("--instance", instances), ("--product", products), ("--zone", zones)]
      if let (option, _) = selections.first(where: { !$0.1.isEmpty }) {
        throw ImportProblem(text: "\(option): found for \(kind.rawValue), expected for prices only")
      }
      guard sources.count == 1 || kind == .load else {
        throw ImportProblem(
          text: "found \(sources.count) files of \(kind.rawValue), expected one: only prices and loads can have several"
        )
      }
    }
    if kind != .load, let option = loadOptions.arguments.first(where: { kind != .roundTrips || $0[0] != "--period" }) {
      throw ImportProblem(text: "\(option[0]): found for \(kind.rawValue), expected with --kind load only")
    }
    switch kind {
    case .prices: return try prices(sources)
    case .revocations: return try revocations(sources[0])
    case .load: return try load(sources)
    case .latencies: return try latencies(sources[0])
    case .roundTrips: return try roundTrips(sources[0])
    }
  }

  private mutating func prices(_ sources: [Source]) throws -> TraceText {
    var records: [SpotPriceRecord] = []
    var pages: [PricePage] = []
    for source in sources {
      let page = try reading(source) { [choice] in try PricePage($0, choice: choice, noting: $1) }
      pages.append(page)
      switch page.prices {
      case .history(let history):
        records += history.records
        report(history.contradictions, in: source.name)
      case .series(let series):
        guard sources.count == 1 else {
          throw ImportProblem(text: "\(source.path): found prices without zones, expected pages of one price history")
        }
        guard instances.isEmpty, products.isEmpty, zones.isEmpty else {
          throw ImportProblem(text: "\(source.path): found one series of prices, expected a history to choose from")
        }
        let part = try cut(series, end: nil)
        return table(part, ["at_s", "usd_per_hour"]) { FixedDecimals.shortText($0.nanoUSDPerHour, decimals: 9) }
      }
    }
    if unit != nil { remarks.append("--unit: not used, since a price history has timestamps") }
    records += try combining(sources) { try PricePage.machinePrices(in: pages, noting: $0) }
    let all = SpotPriceHistory(records)
    report(all.contradictions, in: sources.count > 1 ? "the files together" : sources[0].name)
    let history = SpotPriceHistory(try chosen(all)).cut(from: try time(from, "--from"), to: try time(to, "--to"))
    guard let first = history.records.first, let last = history.records.last else {
      throw ImportProblem(
        text: "--from, --to: found no price in that time, expected a part of what there is: \(all.holdings)")
    }
    var trace = TraceText(columns: ["timestamp", "zone", "instance", "product", "usd_per_hour"], rows: [])
    trace.head = [("period", "\(first.time) to \(last.time)")]
    trace.rows = history.changes.records.map { record in
      [
        "\(record.time)", record.pool.zone, record.pool.type.rawValue, record.pool.product,
        FixedDecimals.shortText(record.price.nanoUSDPerHour, decimals: 9),
      ]
    }
    return trace
  }

  /// The records of the selected pools. Every name in a filter must occur.
  private func chosen(_ history: SpotPriceHistory) throws -> [SpotPriceRecord] {
    guard !history.records.isEmpty else {
      throw ImportProblem(
        text:
          "found no price, expected one or more: a provider answers so for a region, type, product or time of which "
          + "it has none")
    }
    var records = history.records
    let selections: [(String, Set<String>, (PricePool) -> String)] = [
      ("--instance", instances, { $0.type.rawValue }), ("--product", products, { $0.product }),
      ("--zone", zones, { $0.zone }),
    ]
    for (option, names, name) in selections where !names.isEmpty {
      let there = Set(records.map { name($0.pool) })
      if let missing = names.subtracting(there).min() {
        throw ImportProblem(
          text: "\(option): found no price for \(missing), expected one that there is: "
            + SpotPriceHistory(records).holdings + NearestName.hint(for: missing, among: there.sorted()))
      }
      records.removeAll { !names.contains(name($0.pool)) }
    }
    return records
  }

  private mutating func report(_ contradictions: [SpotPriceHistory.Contradiction], in place: String) {
    remarks += contradictions.prefix(5).map { "\(place): two prices of \($0); the first one is kept" }
    if contradictions.count > 5 { remarks.append("\(place): \(contradictions.count - 5) more such contradictions") }
  }

  private mutating func revocations(_ source: Source) throws -> TraceText {
    // Without a chosen time column, the unit is that of a headerless table, as in a spec.
    var choice = choice
    var unit: TraceReplay.TimeUnit?
    if choice.time == nil, let name = self.unit {
      (unit, choice.unit) = (TraceReplay.TimeUnit(rawValue: name), nil)
      guard unit != nil else { throw ImportProblem(text: "--unit: found \(name), expected --time-column with it") }
    }
    let series = try reading(source) { try TraceReplay.counts($0, unit: unit, choice: choice, noting: $1) }
    // The end is only available as the period of a repeating trace, and a trace of zero length cannot repeat.
    let end = (try? TraceReplay.counts(source.bytes, unit: unit, repeats: true, choice: choice))?.period
    return table(try cut(series, end: end), ["at_s", "count"]) { "\($0)" }
  }

  private mutating func load(_ sources: [Source]) throws -> TraceText {
    var curve = try loadCurve(sources)
    if let step = loadOptions.step { curve = try curve.averaged(over: step) }
    // Nothing arrives before the first row. Of two steps at zero the second holds, and the points are sorted.
    let series = StepSeries<Double>(
      [.init(at: .zero, value: 0)] + curve.points.map { .init(at: $0.time, value: $0.rate) })!
    let part = try cut(series, end: curve.length)
    // One more row marks the end.
    guard part.steps.count < RateTrace.maximumPoints else {
      throw ImportProblem(
        text:
          "found \(part.steps.count + 1) rows of load, expected at most \(RateTrace.maximumPoints): average them with "
          + "--step, or cut them with --from and --to")
    }
    if let step = part.steps.first(where: { $0.value > RateTrace.largestNumber }) {
      throw ImportProblem(
        text:
          "found \(step.value) requests per second at \(DurationText.format(step.at)), expected at most 1e9: check --values"
      )
    }
    return table(part, ["time_s", "rate_per_s"]) { $0 == $0.rounded() ? "\(Int64($0))" : "\($0)" }
  }

  private mutating func loadCurve(_ sources: [Source]) throws -> LoadCurve {
    var series: [LoadSeries] = []
    var paths: [String: String] = [:]
    for source in sources {
      // The first four days of the World Cup are empty files.
      if !source.isLog, source.bytes.isEmpty, sources.count > 1 {
        remarks.append("\(source.name): the file is empty")
        continue
      }
      if let other = paths.updateValue(source.path, forKey: source.checksum) {
        throw ImportProblem(text: "\(source.path): found the same content as in \(other), expected each file once")
      }
      if source.isLog { continue }
      if let log {
        throw ImportProblem(text: "\(source.path): found another format, expected \(log.format) like the others")
      }
      series += try reading(source) { [choice, loadOptions] bytes, noting in
        let text = try UserText(bytes)
        if text.isJSON { return try MetricJSON.read(text, choice, loadOptions, noting: noting) }
        return try MetricTable.read(text, choice, loadOptions, noting: noting)
      }
    }
    return try combining(sources) { [log, loadOptions] noting in
      if let log { return try log.curve(noting: noting) }
      return try series.combined(loadOptions, noting: noting)
    }
  }

  private mutating func latencies(_ source: Source) throws -> TraceText {
    if from != nil || to != nil {
      throw ImportProblem(text: "--from, --to: found for latencies, which have no times, expected neither")
    }
    guard !choice.choosesColumns else {
      throw ImportProblem(text: "--time-column, --value-column: found for latencies, expected for time series only")
    }
    if unit != nil { remarks.append("--unit: not used, since latencies have no times") }
    let latencies = try reading(source) { try LatencyTable(name: source.name, csv: $0, noting: $1) }
    var trace = TraceText(columns: ["from", "to", "rtt_ms"], rows: [])
    let sites = latencies.sites.sorted()
    for (position, from) in sites.enumerated() {
      for (other, to) in sites.enumerated() {
        guard let delay = latencies.delay(from: from, to: to) else { continue }
        // A pair without a row of its own has the delay of the other direction.
        if other < position, latencies.delay(from: to, to: from) == delay { continue }
        trace.rows.append([from, to, FixedDecimals.shortText(delay.nanoseconds * 2, decimals: 6)])
      }
    }
    return trace
  }

  private mutating func roundTrips(_ source: Source) throws -> TraceText {
    let trace = try reading(source) { [choice, loadOptions] in
      try RoundTripFile.trace($0, interval: loadOptions.period, choice: choice, noting: $1)
    }
    // A series merges equal values, which would change the trace's period. So it holds the samples' numbers, in order of time.
    let series = StepSeries(trace.samples.enumerated().map { .init(at: $1.at, value: $0) })!
    let part = try cut(series, end: nil)
    guard part.steps.count > 1 else {
      throw ImportProblem(text: "--from, --to: found one round trip, expected at least two")
    }
    return table(part, ["at_s", "rtt_ms"]) {
      FixedDecimals.shortText(trace.samples[$0].roundTrip.nanoseconds, decimals: 6)
    }
  }

  /// Runs a step that concerns all files.
  private mutating func combining<Value>(
    _ sources: [Source], _ combine: @escaping ((TableNote) -> Void) throws -> Value
  ) throws -> Value {
    let all = sources.count == 1 ? sources[0] : Source(path: "the \(sources.count) files")
    return try reading(all) { _, noting in
      do {
        return try combine(noting)
      } catch let error as UserFileError {
        throw ImportProblem(text: "\(all.path): found \(error.found), expected \(error.expected)")
      }
    }
  }

  /// Runs a reader; its notes and its error get the file's name.
  private mutating func reading<Value>(
    _ source: Source, _ read: ([UInt8], (TableNote) -> Void) throws -> Value
  ) throws -> Value {
    do {
      var notes: [TableNote] = []
      let value = try read(source.bytes) { notes.append($0) }
      remarks += notes.map { $0.description(of: source.name) }
      return value
    } catch let problem as ImportProblem {
      throw problem
    } catch let error as SystemError {
      throw ImportProblem(text: "cannot read \(source.path): \(SystemError.reason(error.code))")
    } catch {
      throw ImportProblem(text: "\(source.path): \(error)")
    }
  }
}

// Time ranges.
extension TraceImport {
  /// A series between `from` and `to`, and where it ends when that is known.
  private func cut<Value>(
    _ series: StepSeries<Value>, end: TimeSpan?
  ) throws -> (steps: [StepSeries<Value>.Step], end: TimeSpan?) {
    let start = try span(from, "--from") ?? .zero
    let stop = try span(to, "--to")
    let known = end ?? series.steps.last?.at ?? .zero
    guard start <= known, stop.map({ $0 > start }) ?? true else {
      throw ImportProblem(
        text: "--from, --to: found \(from ?? "0s") to \(to ?? "the end"), expected a part of 0s to "
          + DurationText.format(known))
    }
    let steps = series.shifted(by: start).steps.filter { step in stop.map { start + step.at < $0 } ?? true }
    return (steps, end.map { min($0, stop ?? $0) - start })
  }

  /// The rows of a series. A final row that repeats the value marks its end.
  private func table<Value>(
    _ part: (steps: [StepSeries<Value>.Step], end: TimeSpan?), _ columns: [String], _ text: (Value) -> String
  ) -> TraceText {
    var steps = part.steps
    if let end = part.end, let last = steps.last, last.at < end { steps.append(.init(at: end, value: last.value)) }
    return TraceText(
      columns: columns, rows: steps.map { [FixedDecimals.shortText($0.at.nanoseconds, decimals: 9), text($0.value)] })
  }

  private func time(_ text: String?, _ option: String) throws -> CalendarTime? {
    guard let text else { return nil }
    guard let time = CalendarTime(text) else {
      throw ImportProblem(text: "\(option): found \(text), expected a time such as 2026-03-01T00:00:00Z for a history")
    }
    return time
  }

  private func span(_ text: String?, _ option: String) throws -> TimeSpan? {
    guard let text else { return nil }
    guard let span = try? DurationText.parse(text) else {
      throw ImportProblem(text: "\(option): found \(text), expected a duration since the trace's start such as 36h")
    }
    return span
  }
}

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
}

/// Converts third-party recordings to a trace file.
package struct TraceImport {
  package struct Source {
    let path: String
    let bytes: [UInt8]

    package init(path: String, bytes: [UInt8]) { (self.path, self.bytes) = (path, bytes) }

    /// The file's name without its directory.
    var name: String { path.split(separator: "/").last.map(String.init) ?? path }
  }

  /// Filters for prices; an empty set selects all.
  package var instances: Set<String> = []
  package var products: Set<String> = []
  package var zones: Set<String> = []
  /// The unit of times without a header.
  package var unit: TraceReplay.TimeUnit?
  /// The time range to import.
  package var from: String?
  package var to: String?

  /// Warnings for the user.
  package private(set) var remarks: [String] = []

  package init() {}

  /// Converts the sources to a trace whose header records their provenance and checksums.
  package mutating func convert(
    _ sources: [Source], as kind: TraceKind, provenance: String?, licence: String?
  ) throws -> TraceText {
    var trace = try read(sources, as: kind)
    var head: [(name: String, text: String)] = [
      ("eraft trace", kind.rawValue), ("source", provenance ?? "not stated"), ("licence", licence ?? "not stated"),
    ]
    for source in sources { head.append(("made of", "\(source.name), sha256 \(sha256Hex(source.bytes))")) }
    trace.head = head + trace.head
    return trace
  }

  private mutating func read(_ sources: [Source], as kind: TraceKind) throws -> TraceText {
    if kind != .prices {
      let selections = [("--instance", instances), ("--product", products), ("--zone", zones)]
      if let (option, _) = selections.first(where: { !$0.1.isEmpty }) {
        throw ImportProblem(text: "\(option): found for \(kind.rawValue), expected for prices only")
      }
      guard sources.count == 1 else {
        throw ImportProblem(
          text: "found \(sources.count) files of \(kind.rawValue), expected one: only pages of prices are put together")
      }
    }
    if unit != nil, kind != .revocations {
      remarks.append("--unit: found for \(kind.rawValue), not used: it is for revocations only")
    }
    switch kind {
    case .prices: return try prices(sources)
    case .revocations: return try revocations(sources[0])
    case .load: return try load(sources[0])
    case .latencies: return try latencies(sources[0])
    }
  }

  private mutating func prices(_ sources: [Source]) throws -> TraceText {
    var records: [SpotPriceRecord] = []
    for source in sources {
      switch try reading(source, { try RecordedPrices($0, noting: $1) }) {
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
    let all = SpotPriceHistory(records)
    if sources.count > 1 { report(all.contradictions, in: "the files together") }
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

  /// The records of the pools that are wanted; each name that is asked for has to be there.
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
    let series = try reading(source) { [unit] in try TraceReplay.counts($0, unit: unit, noting: $1) }
    // Where a trace ends shows only when it repeats; one that lasts no time cannot.
    let end = (try? TraceReplay.counts(source.bytes, unit: unit, repeats: true))?.period
    return table(try cut(series, end: end), ["at_s", "count"]) { "\($0)" }
  }

  private mutating func load(_ source: Source) throws -> TraceText {
    let points = try reading(source) { try RateTrace.points(csv: $0, noting: $1) }
    // Nothing arrives before the first row. Of two steps at zero the second holds, and the points are sorted.
    let series = StepSeries<Double>([.init(at: .zero, value: 0)] + points.map { .init(at: $0.time, value: $0.rate) })!
    return table(try cut(series, end: nil), ["time_s", "rate_per_s"]) { rate in
      rate == rate.rounded() && abs(rate) < 1e15 ? "\(Int64(rate))" : "\(rate)"
    }
  }

  private mutating func latencies(_ source: Source) throws -> TraceText {
    if from != nil || to != nil {
      throw ImportProblem(text: "--from, --to: found for latencies, which have no times, expected neither")
    }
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

  /// The rows of a series; a last one that changes nothing says where it ends.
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

import Raft
import RaftBase
import RaftWorkload

/// Reads the load series in a table: one per value column, and per combination of labels such as `region`.
struct MetricTable {
  private typealias Table = UserTable<RateTrace.Column>

  private static let timeColumns: [RateTrace.Column] = [.seconds, .time]
  private static let valueColumns: [RateTrace.Column] = [.rate, .requests]
  /// Labels that look like values.
  private static let numericLabels: Set = ["code", "status", "status_code", "le", "port", "shard"]

  /// Units as Grafana formats them, such as `1.2K req/s`, in lower case.
  private static let units: [String: (factor: Double, seconds: Double?)] = {
    var units: [String: (factor: Double, seconds: Double?)] = ["k": (1e3, nil), "mil": (1e6, nil)]
    let own: [String: Double] = ["c/s": 1, "reqps": 1, "ops/min": 60, "c/m": 60, "ops/m": 60, "req/m": 60]
    for (name, seconds) in RateTrace.rateUnits.merging(own, uniquingKeysWith: min) {
      for (prefix, factor) in [("", 1), ("k", 1e3), ("m", 1e6)] { units[prefix + name] = (factor, seconds) }
    }
    return units
  }()

  /// Positioned before its first row.
  private let table: Table
  /// Whether the values are in a column that the user chose, or that has a known name.
  private let hasValueColumn: Bool
  private let options: LoadOptions
  private let cloudWatch: CloudWatchHeader?
  private let filters: [(place: Int, values: [String])]
  /// The time of each row; nil if it is filtered out or is a total.
  private var times: [TimeSpan?] = []
  private var isRelative = false
  /// The unused columns that hold numbers.
  private var numericPlaces: Set<Int> = []

  static func read(_ text: UserText, _ choice: ColumnChoice, _ options: LoadOptions, noting: (TableNote) -> Void) throws
    -> [LoadSeries]
  {
    guard options.meaning != .events || choice.value == nil else {
      throw ImportProblem(text: "--value-column: does not apply to --values events")
    }
    var reader = try MetricTable(text, choice, options)
    try reader.readTimes(noting)
    return try reader.readSeries(noting)
  }

  /// Whether it has the header `period,count`, under which the World Cup's requests per minute are shared.
  static func isWorldCup(_ text: UserText) -> Bool {
    (try? Table(text, needs: [[.time], [.requests]], choice: ColumnChoice(time: "period", value: "count"))) != nil
  }

  private init(_ text: UserText, _ choice: ColumnChoice, _ options: LoadOptions) throws {
    var choice = choice
    cloudWatch = CloudWatchHeader(text)
    if let cloudWatch {
      choice.time = choice.time ?? CloudWatchHeader.timeColumn
      if let name = choice.value, let place = cloudWatch.fullLabels.firstIndex(of: name) {
        choice.value = "\(place + 1)"
      }
    } else if choice.time == nil, Self.isWorldCup(text) {
      choice.time = "period"
      if options.meaning != .events { choice.value = choice.value ?? "count" }
    }
    // A column named `requests` must not hide the other series of an export, which may even have the same label.
    var opening = choice
    if cloudWatch != nil, options.meaning != .events { opening.value = choice.value ?? "2" }
    table = try Self.open(text, opening, findsValue: cloudWatch == nil && options.meaning != .events)
    // Read as any other table, its milliseconds would pass for seconds, and its calls for requests.
    if choice.unit == nil,
      let layout = AlibabaTable.Layout(firstLine: ArraySlice(table.names.joined(separator: ",").utf8))
    {
      throw UserFileError(
        found: "\(layout.rawValue) in another form",
        expected: "the published one: the header first, commas, LF or CRLF, and no quotes")
    }
    filters = try options.filters(among: table.names)
    self.options = options
    hasValueColumn = choice.value != nil || (cloudWatch == nil && Self.valueColumns.contains(where: table.has))
  }

  private static func open(_ text: UserText, _ choice: ColumnChoice, findsValue: Bool) throws -> Table {
    // Only the time between rows counts, so times need no zone.
    do throws(UserFileError) {
      let needsValue = findsValue || choice.value != nil
      return try Table(
        text, needs: needsValue ? [timeColumns, valueColumns] : [timeColumns], isUTC: true, choice: choice)
    } catch {
      if choice.value == nil, let table = try? Table(text, needs: [timeColumns], isUTC: true, choice: choice),
        !valueColumns.contains(where: table.has)
      {
        return table
      }
      // An error in a field is not about the header.
      if case .line(_, .some) = error.place { throw error }
      throw error.advising("--time-column and --value-column take a column's name or number")
    }
  }

  private mutating func readTimes(_ noting: (TableNote) -> Void) throws(UserFileError) {
    var rows = table
    var clock = TableClock<RateTrace.Column>(table.has(.seconds) ? .seconds : .time)
    var summaries = SummaryLabels()
    let others = otherPlaces
    while try rows.next() {
      let isSummary = rows.text(clock.column).first?.isNumber != true && summaries.excludes(rows.text(at: 0))
      guard !isSummary, filters.allSatisfy({ $0.values.contains(rows.text(at: $0.place)) }) else {
        times.append(nil)
        continue
      }
      do throws(UserFileError) {
        times.append(try clock.time(in: rows))
      } catch {
        throw Double(rows.text(.time)) == nil ? error : error.advising("--unit states the unit of numbers")
      }
      for place in others where !numericPlaces.contains(place) && rows.hasNumber(at: place) {
        numericPlaces.insert(place)
      }
    }
    if let note = summaries.note { noting(note) }
    guard let earliest = times.lazy.compactMap({ $0 }).min() else { return }
    do throws(UserFileError) {
      isRelative = try clock.origin(earliest: earliest, in: rows, noting: noting) == .zero
    } catch {
      throw UserFileError(found: error.found, expected: "--unit with one of \(TraceImport.unitNames)")
    }
  }

  /// The named columns other than the time.
  private var otherPlaces: [Int] { (table.ignoredPlaces + Self.valueColumns.compactMap(table.place)).sorted() }

  private func readSeries(_ noting: (TableNote) -> Void) throws -> [LoadSeries] {
    let unsorted = times.compactMap { $0?.nanoseconds }
    let sorted = unsorted.sorted()
    var labels = otherPlaces.filter { table.labelPlaces.contains($0) }
    let repeatsTimes = zip(sorted, sorted.dropFirst()).contains { $0 == $1 }
    if repeatsTimes {
      labels += table.ignoredPlaces.filter {
        !numericPlaces.contains($0) || Self.numericLabels.contains(table.names[$0].lowercased())
      }
    }
    let known = labels + filters.map(\.place)
    var values = hasValueColumn ? Self.valueColumns.compactMap(table.place) : numericPlaces.subtracting(known).sorted()
    let mayBeLog = options.meaning == nil && !hasValueColumn && cloudWatch == nil
    let isLog = options.meaning == .events || (mayBeLog && (numericPlaces.isEmpty || RequestLog.isIrregular(sorted)))
    if isLog { values = [] }
    let used = isLog ? filters.map(\.place) : known + values
    if let note = TableNote(ignored: otherPlaces.filter { !used.contains($0) }.map { table.names[$0] }) { noting(note) }
    if isLog {
      if Self.repeatsAnHour(unsorted) {
        noting(
          TableNote(
            found: "times that go back by an hour", readAs: "written, which doubles that hour's load",
            advice: "export times in UTC or with their offset if the clocks changed"))
      }
      let samples = sorted.map { (at: TimeSpan(nanoseconds: $0), value: 1.0) }
      return [LoadSeries(identity: .init(name: "requests"), samples: samples, meaning: .events, isRelative: isRelative)]
    }
    guard values.count == 1 || (values.count > 1 && options.sums) || sorted.isEmpty else {
      let names = ImportProblem.list(values.map { "\($0 + 1): \(table.names[$0])" })
      throw UserFileError(
        found: "\(values.count) columns of values",
        expected: (values.isEmpty
          ? "--value-column" : "--value-column with a number or name (\(names)), --sum to add them up")
          + ", or --values events if each row is a request")
    }
    if !repeatsTimes, unsorted != sorted, unsorted != sorted.reversed() {
      noting(TableNote(found: "rows out of order", readAs: "if sorted by time", advice: "check their times"))
    }
    return try values.flatMap { try series(at: $0, labels: labels, noting) }
  }

  /// Whether times in nanoseconds, oldest or newest first, jump back as they do at the end of daylight saving time.
  private static func repeatsAnHour(_ times: [Int64]) -> Bool {
    let direction: Int64 = times.first ?? 0 <= times.last ?? 0 ? 1 : -1
    let stepsBack = zip(times, times.dropFirst()).map { direction * ($0 - $1) / 1_000_000_000 }.filter { $0 > 60 }
    return stepsBack.count == 1 && (3_000...3_600).contains(stepsBack[0])
  }

  /// The series of one value column.
  private func series(at place: Int, labels: [Int], _ noting: (TableNote) -> Void) throws -> [LoadSeries] {
    var rows = hasValueColumn ? table : try table.assigning(place, to: Self.valueColumns)
    let column: RateTrace.Column = rows.has(.rate) ? .rate : .requests
    let expected = "a number in 0 ... 1e19, with no unit or one such as req/s"
    var samples: [[String]: [PeriodicSamples.Sample]] = [:]
    var key = labels.map { _ in "" }
    var (hasRateUnit, lacksRateUnit, hasBlanks) = (false, false, false)
    for time in times {
      guard try rows.next(), let time else { continue }
      // Pivot tables state a label only where it changes.
      key = zip(labels, key).map { rows.text(at: $0).isEmpty ? $1 : rows.text(at: $0) }
      if LoadSeries.isMissing(rows.text(column)) {
        hasBlanks = true
        continue
      }
      let (number, unit) = try rows.quantity(column, units: Self.units, expected: expected)
      // `M` is a million, and `m` a thousandth.
      if unit?.factor == 1e6, unit?.seconds != nil, rows.text(column).first(where: "mM".contains) == "m" {
        throw rows.error(column, expected: expected)
      }
      var value = number.double / (unit?.seconds ?? 1)
      if let factor = unit?.factor, factor != 1 { value = PeriodicSamples.rounded(value * factor) }
      guard (0...1e19).contains(value) else { throw rows.error(column, expected: expected) }
      if unit?.seconds == nil { lacksRateUnit = true } else { hasRateUnit = true }
      guard !hasRateUnit || options.meaning ?? .rate == .rate else {
        throw rows.error(column, expected: "--values rate")
      }
      samples[key, default: []].append((time, value))
    }
    var template = cloudWatch?.series(at: place, noting: noting) ?? Self.series(named: column, in: rows)
    if hasRateUnit { template.meaning = .rate }
    if hasBlanks {
      template.isNative = false
      if options.gaps == nil { noting(.missingValues(of: rows.name(of: column))) }
    }
    template.isRelative = isRelative
    if template.meaning == .rate, options.meaning == nil, lacksRateUnit, column != .rate || rows.isVague(.rate) {
      noting(
        TableNote(
          found: "the column \(rows.name(of: column))", readAs: "operations per second", advice: "name it rate_per_s"))
    }
    return samples.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { key, samples in
      var series = template
      series.samples = samples
      for (label, text) in zip(labels, key) { series.identity.labels[table.names[label]] = text }
      return series
    }
  }

  /// An empty series with what the name of its column says.
  private static func series(named column: RateTrace.Column, in table: Table) -> LoadSeries {
    let name = table.name(of: column)
    let isNative = column == .rate || !table.isVague(column)
    let meaning: LoadMeaning? = column == .rate ? .rate : isNative || name.lowercased() == "count" ? .count : nil
    return LoadSeries(identity: .init(name: name), meaning: meaning, isNative: isNative)
  }
}

extension UserFileError {
  fileprivate func advising(_ advice: String) -> UserFileError {
    UserFileError(place, found: found, expected: "\(expected); \(advice)")
  }
}

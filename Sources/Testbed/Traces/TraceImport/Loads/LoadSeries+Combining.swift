import Raft
import RaftBase
import RaftWorkload

extension [LoadSeries] {
  /// The load of these series, from all files: pages are joined, and what remains is one series or is summed.
  func combined(_ options: LoadOptions, noting: (TableNote) -> Void) throws -> LoadCurve {
    var series = try joiningPages(noting)
    guard !series.isEmpty else {
      throw UserFileError(
        found: "no values", expected: options.filters.isEmpty ? "at least one" : "some that match --where")
    }
    if series.count > 1 {
      guard options.sums else { throw series.ambiguity }
      series = try series.summands(noting)
    }
    if series.allSatisfy({ $0.samples.count == 1 && options.meaning ?? $0.meaning == .counter }) {
      throw UserFileError(found: "one value of a counter", expected: "at least two")
    }
    let origin = series.map { $0.isRelative ? TimeSpan.zero : $0.samples[0].at }.min() ?? .zero
    var notes: [TableNote] = []
    let curves = try series.map { try $0.curve(since: origin, options) { notes.append($0) } }
    notes.prefix(5).forEach(noting)
    if notes.count > 5 {
      noting(
        TableNote(
          found: "\(notes.count - 5) more gaps or restarts", readAs: "above",
          advice: "--where shows those of one series"))
    }
    return LoadCurve.sum(curves)
  }

  private func joiningPages(_ noting: (TableNote) -> Void) throws -> [LoadSeries] {
    var pages = filter { !$0.samples.isEmpty }
    for index in pages.indices { try pages[index].sort() }
    var series: [LoadSeries] = []
    var places: [LoadSeries.Identity: Int] = [:]
    var repeated = 0
    for page in pages.sorted(by: { $0.samples[0].at < $1.samples[0].at }) {
      if let place = places[page.identity], let shared = series[place].join(page) {
        repeated += shared
      } else {
        places[page.identity] = series.count
        series.append(page)
      }
    }
    if repeated > 0 {
      noting(
        TableNote(found: "\(repeated) of the values twice", readAs: "overlapping pages", advice: "each counts once"))
    }
    return series
  }

  /// The labels whose values differ between the series.
  private var distinctLabels: [String] {
    Set(flatMap(\.identity.labels.keys)).sorted().filter { label in Set(map { $0.identity.labels[label] }).count > 1 }
  }

  private var ambiguity: UserFileError {
    var choices = distinctLabels.prefix(3).map { label in
      "--where \(label)=VALUE (\(ImportProblem.list(compactMap { $0.identity.labels[label] })))"
    }
    let names = map(\.identity.name)
    if Set(names).count > 1 { choices.insert("--value-column NAME (\(ImportProblem.list(names)))", at: 0) }
    guard !choices.isEmpty else {
      return UserFileError(
        found: "different values for the same times", expected: "pages of one series, or --sum to add them up")
    }
    return UserFileError(
      found: "\(count) series", expected: "--sum to add them up, or " + choices.joined(separator: " or "))
  }

  /// The series without totals, which would count every request twice.
  private func summands(_ noting: (TableNote) -> Void) throws -> [LoadSeries] {
    let labels = distinctLabels
    guard !labels.contains("le") else {
      throw UserFileError(found: "the cumulative buckets of a histogram", expected: "--where le=+Inf")
    }
    var summaries = SummaryLabels()
    let namesDiffer = Set(map(\.identity.name)).count > 1
    var parts = filter { series in
      let words = labels.compactMap { series.identity.labels[$0] } + (namesDiffer ? [series.identity.name] : [])
      return !words.contains { summaries.excludes($0) }
    }
    guard !parts.isEmpty else {
      throw UserFileError(
        found: "statistics that cannot be added up", expected: "--value-column or --where to select one")
    }
    if let note = summaries.note { noting(note) }
    if let total = parts.indexOfTotal {
      let found = "that \(parts.remove(at: total).identity) is the sum of the other series"
      noting(TableNote(found: found, readAs: "a total and left out", advice: "import it separately if it is not one"))
    }
    // The columns of a table are often sites or pods, but a metric's name says what it measures.
    if case let metrics = parts.filter(\.isNamedMetric).map(\.identity.name), Set(metrics).count > 1 {
      noting(
        TableNote(
          found: "the metrics \(ImportProblem.list(metrics))", readAs: "parts of one load",
          advice: "select one with --value-column unless all count requests"))
    }
    // A sparse series, such as that of errors, does not show the period that it shares with the others.
    let periods = parts.filter { $0.samples.count > 1 }.map { PeriodicSamples($0.samples).period }
    guard let shortest = periods.compactMap({ $0 }).min() else { return parts }
    // A table of rates may list only changes. It has samples if all its labels have one period.
    let hasSamples =
      !labels.isEmpty && periods.allSatisfy { $0.map { !PeriodicSamples.isGap($0, period: shortest) } ?? false }
    for index in parts.indices where hasSamples || !parts[index].isNative || parts[index].meaning != .rate {
      parts[index].period = parts[index].period ?? shortest
    }
    return parts
  }

  /// The series that is the sum of at least two others at all times, whatever its name.
  private var indexOfTotal: Int? {
    let totals = map { $0.samples.reduce(0) { $0 + $1.value } }
    guard totals.count(where: { $0 > 0 }) > 2, let largest = indices.max(by: { totals[$0] < totals[$1] }),
      self[largest].samples.count > 1
    else { return nil }
    let sums = Dictionary(flatMap(\.samples).map { ($0.at, $0.value) }, uniquingKeysWith: +)
    let own = Dictionary(self[largest].samples.map { ($0.at, $0.value) }, uniquingKeysWith: +)
    // Exports round to about three digits.
    return sums.allSatisfy { abs($0.value - 2 * own[$0.key, default: 0]) <= $0.value / 200 } ? largest : nil
  }
}

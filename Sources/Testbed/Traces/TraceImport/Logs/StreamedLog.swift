import Raft
import RaftBase
import RaftExperiment
import RaftWorkload

/// The load in logs that may be larger than memory. All files are of one format, and can come in any order.
struct StreamedLog {
  enum Format: Equatable, CustomStringConvertible {
    case worldCup, commonLog
    case alibaba(AlibabaTable.Layout)

    /// Nil if the start of the file matches no known log format.
    init?(head: [UInt8]) {
      let line = head.prefix(16_384).prefix { $0 != 0x0A }
      if WebLogs.isWorldCup(head) {
        self = .worldCup
      } else if WebLogs.isCommonLog(line) {
        self = .commonLog
      } else if let layout = AlibabaTable.Layout(firstLine: line) {
        self = .alibaba(layout)
      } else {
        return nil
      }
    }

    var description: String {
      switch self {
      case .worldCup: "a World Cup 98 log"
      case .commonLog: "an access log"
      case .alibaba(let layout): layout.rawValue
      }
    }
  }

  let format: Format
  private let options: LoadOptions
  private var alibaba: AlibabaTable?
  private var totals = SecondTotals()

  init(_ format: Format, _ choice: ColumnChoice, _ options: LoadOptions) throws {
    (self.format, self.options) = (format, options)
    if case .alibaba(let layout) = format { alibaba = try AlibabaTable(layout, metric: choice.value, options) }
    let hasRates = alibaba?.layout.hasRates == true
    let unused = ["--values"] + (hasRates ? [] : ["--period", "--gaps"]) + (alibaba == nil ? ["--where"] : [])
    try options.reject(unused, for: "\(format)")
    let columns = [
      ("--time-column", choice.time != nil), ("--unit", choice.unit != nil),
      ("--value-column", choice.value != nil && !hasRates),
    ]
    for (option, isSet) in columns where isSet { throw ImportProblem(text: "\(option): does not apply to \(format)") }
  }

  mutating func read(_ stream: SourceStream, noting: (TableNote) -> Void) throws {
    switch format {
    case .worldCup: try WebLogs.readWorldCup(stream, into: &totals)
    case .commonLog: try WebLogs.readCommonLog(stream, into: &totals, noting: noting)
    case .alibaba: try alibaba?.read(stream, into: &totals, noting: noting)
    }
  }

  func curve(noting: (TableNote) -> Void) throws -> LoadCurve {
    let samples = totals.samples
    guard !samples.isEmpty else {
      throw UserFileError(found: "no requests", expected: "rows, which must match any --where and --value-column")
    }
    if let note = alibaba?.note { noting(note) }
    if alibaba?.layout.hasRates == true {
      let rates = samples.map { (at: $0.at, value: LoadCurve.shortened($0.value)) }
      return try LoadSeries(identity: .init(name: ""), samples: rates, meaning: .rate, period: .seconds(60)).curve(
        since: .zero, options, noting: noting)
    }
    let counts = PeriodicSamples(samples, period: .seconds(1))
    // Idle seconds are normal, but a pause of minutes may be a missing file: Alibaba's cover as little as three.
    if let (before, after) = zip(samples, samples.dropFirst()).max(by: { $0.1.at - $0.0.at < $1.1.at - $1.0.at }),
      after.at - before.at > .seconds(120)
    {
      noting(
        TableNote(
          found: "no request between \(DurationText.format(before.at)) and \(DurationText.format(after.at))",
          readAs: "no load", advice: "check that no file is missing"))
    }
    var points = counts.points(areCounts: true, rule: .zero, noting: noting)
    points.append(RatePoint(time: counts.end, rate: 0))
    return LoadCurve(points: points, end: counts.end)
  }
}

extension SourceStream {
  /// Passes each line to `parse`, which returns whether it is valid. Published logs have a few damaged lines, so up to one
  /// in a hundred is skipped, with a warning.
  func parseLines(expected: String, noting: (TableNote) -> Void, _ parse: (ArraySlice<UInt8>) throws -> Bool) throws {
    var (lines, invalid) = (0, 0)
    var first: UserFileError?
    try forEachLine { line, number in
      lines += 1
      if try parse(line) { return }
      invalid += 1
      first =
        first
        ?? UserFileError(
          .line(number, column: nil), found: "'\(String(decoding: line, as: UTF8.self))'", expected: expected)
    }
    guard let first else { return }
    guard invalid * 100 <= lines else { throw first }
    noting(
      TableNote(
        found: "\(invalid) of \(lines) lines invalid", readAs: "no requests", advice: "the first is \(first.place)"))
  }
}

import Raft
import RaftBase

extension LatencyTable {
  /// The maximum size of a latency table: 16 MiB.
  package static let mostBytes = 16 << 20

  /// Reads a user's table with the columns `from,to,rtt_ms`, or `one_way_ms` instead of `rtt_ms`, in any form that
  /// `UserTable` knows, or a matrix with a row for each sender.
  ///
  /// Milliseconds are 0 ... 120000 (`rtt_ms`) or 0 ... 60000 (`one_way_ms`). A row holds for its own direction; where the
  /// reverse direction has no row of its own, it gets the same delay. A site without a row to itself gets
  /// ``defaultWithinSite``. Site names are normalized by `SiteName`. Totals and averages are left out.
  ///
  /// `noting` receives a note for everything that was ignored or assumed. Throws `UserFileError` at the first error.
  package init(
    name: String, csv bytes: some Collection<UInt8>, noting: (TableNote) -> Void = { _ in }
  ) throws(UserFileError) {
    let text = try UserText(bytes, atMost: Self.mostBytes)
    var pairs = LatencyPairs()
    if let matrix = SquareTable(text) { try pairs.read(matrix, noting) } else { try pairs.read(text, noting) }
    if let note = pairs.summaries.note { noting(note) }
    self = try pairs.table(named: name)
  }
}

/// The columns of a table of latencies.
private enum LatencyColumn: String, TableColumn {
  case from
  case to
  case roundTrip = "rtt_ms"
  case oneWay = "one_way_ms"
  case unit

  var synonyms: [String] {
    switch self {
    case .from: ["source", "src", "origin", "from_region", "source_region", "src_region", "from_site"]
    case .to: ["destination", "dest", "dst", "target", "to_region", "destination_region", "dst_region", "to_site"]
    case .roundTrip: ["round_trip_ms", "round_trip_time_ms", "ping_ms", "avg_rtt_ms", "rtt_avg_ms"]
    case .oneWay: ["one_way_delay_ms", "one_way_latency_ms"]
    case .unit: []
    }
  }

  var vagueNames: [String] {
    self == .roundTrip ? ["latency_ms", "delay_ms", "rtt", "round_trip", "ping", "latency", "delay"] : []
  }

  var content: TableContent { self == .roundTrip || self == .oneWay ? .number : .text }
}

/// The delays parsed from the rows, by pair of sites.
private struct LatencyPairs {
  /// One measured delay.
  private struct Row {
    var line: Int
    var from: Int
    var to: Int
    var oneWay: Int64
  }

  private var sites: [String] = []
  private var slots: [String: Int] = [:]
  private var rows: [Row] = []
  private(set) var summaries = SummaryLabels()

  /// Reads a list of pairs.
  mutating func read(_ text: UserText, _ noting: (TableNote) -> Void) throws(UserFileError) {
    var table = try UserTable(text, needs: [[LatencyColumn.from], [.to], [.roundTrip, .oneWay]])
    let column: LatencyColumn = table.has(.roundTrip) ? .roundTrip : .oneWay
    var meaning = LatencyMeaning(isOneWay: column == .oneWay)
    if table.isVague(column) { meaning = try LatencyMeaning(heading: table.name(of: column), title: "") }
    while try table.next() {
      if summaries.excludes(table.text(.from)) || summaries.excludes(table.text(.to)) { continue }
      let from = try site(table.text(.from), at: .line(table.line, column: "from"))
      let to = try site(table.text(.to), at: .line(table.line, column: "to"))
      let rowUnit = LatencyMeaning.units[table.text(.unit).lowercased()]
      guard rowUnit != nil || table.text(.unit).isEmpty else { throw table.error(.unit, expected: "us, ms or s") }
      let (number, unit) = try table.quantity(column, units: LatencyMeaning.units, expected: meaning.expectation)
      guard let delay = meaning.oneWay(number, in: unit ?? rowUnit) else {
        throw table.error(column, expected: meaning.expectation)
      }
      rows.append(Row(line: table.line, from: from, to: to, oneWay: delay))
    }
    if let note = TableNote(ignored: table.ignored) { noting(note) }
    if let note = meaning.assumptionNote(on: "the column \(table.name(of: column))", advice: "name it") { noting(note) }
  }

  /// Reads a matrix.
  mutating func read(_ matrix: SquareTable, _ noting: (TableNote) -> Void) throws(UserFileError) {
    var meaning = try LatencyMeaning(heading: matrix.corner, title: matrix.title)
    for cell in try matrix.cells(units: LatencyMeaning.units, expected: meaning.expectation, summaries: &summaries) {
      let place = UserFileError.Place.line(cell.line, column: cell.column)
      let (from, to) = (try site(cell.row, at: place), try site(cell.column, at: place))
      guard let delay = meaning.oneWay(cell.number, in: cell.unit) else {
        throw UserFileError(place, found: "'\(cell.number)'", expected: meaning.expectation)
      }
      rows.append(Row(line: cell.line, from: from, to: to, oneWay: delay))
    }
    if let note = meaning.assumptionNote(on: "a matrix", advice: "label its first cell") { noting(note) }
    if let zero = rows.first(where: { $0.oneWay == 0 && $0.from != $0.to }) {
      noting(
        TableNote(
          found: "0 from \(sites[zero.from]) to \(sites[zero.to])", readAs: "no delay",
          advice: "leave a cell empty if it was not measured"))
    }
  }

  func table(named name: String) throws(UserFileError) -> LatencyTable {
    guard !rows.isEmpty else { throw UserFileError(.file, found: "no row", expected: "a row per pair of sites") }
    let count = sites.count
    var delays = [Int64](repeating: -1, count: count * count)
    var origin = [Int](repeating: 0, count: count * count)
    for row in rows {
      let slot = row.from * count + row.to
      guard origin[slot] == 0 else {
        throw UserFileError(
          .line(row.line, column: nil),
          found: "\(sites[row.from]) to \(sites[row.to]) again (first on line \(origin[slot]))",
          expected: "one row per ordered pair")
      }
      delays[slot] = row.oneWay
      origin[slot] = row.line
    }
    for from in 0..<count {
      for to in 0..<count where origin[from * count + to] == 0 {
        delays[from * count + to] =
          from == to ? (LatencyTable.defaultWithinSite / 2).nanoseconds : delays[to * count + from]
      }
    }
    return LatencyTable(name: name, source: "a user's CSV", sites: sites, oneWay: delays)
  }

  private mutating func site(_ text: String, at place: UserFileError.Place) throws(UserFileError) -> Int {
    if let slot = slots[text] { return slot }
    guard let name = SiteName.normalized(text) else {
      throw UserFileError(place, found: "'\(text)'", expected: "a site's name of 1 to 64 Latin letters and digits")
    }
    guard !sites.contains(name) else {
      throw UserFileError(place, found: "'\(text)'", expected: "one spelling of the site \(name)")
    }
    guard sites.count < LatencyTable.mostSites else {
      throw UserFileError(place, found: "one more site, \(name)", expected: "at most \(LatencyTable.mostSites) sites")
    }
    slots[text] = sites.count
    sites.append(name)
    return sites.count - 1
  }
}

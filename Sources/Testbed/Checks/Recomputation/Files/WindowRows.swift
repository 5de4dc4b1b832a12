import RaftBase
import RaftTraces

/// The rows that a windowed file has for each window: one set per site and one for all sites, each with a row per kind
/// of operation and one for all kinds.
///
/// Kinds without operations may be left out until the first of their operations ends.
final class WindowRows {
  let rows: FieldReader
  private let facts: RunFacts
  private let sites: [String]
  private let kinds = Operations.kinds
  /// Whether each kind needs a row, by index.
  private var isNeeded: [Bool]

  init(path: String, _ facts: RunFacts) throws {
    rows = try FieldReader(path: path)
    self.facts = facts
    sites = facts.sites
    isNeeded = kinds.map { _ in false }
  }

  /// How many cells a window has: one for every site and kind.
  var cellCount: Int { sites.count * kinds.count }

  /// The cell of an operation.
  func cell(of operation: RecordedOperation) -> Int { operation.site * kinds.count + operation.kind }

  /// Records that there was an operation in a cell, so that its kind needs a row from now on.
  func need(kindOf cell: Int) { isNeeded[cell % kinds.count] = true }

  /// Iterates over a window's rows; `check` verifies the current row, which aggregates the operations of `cells`.
  func check(_ window: Window, _ check: (_ cells: [Int]) throws -> Void) throws {
    for place in 0...sites.count {
      let isAll = place == sites.count
      let summed = isAll ? Array(sites.indices) : [place]
      var kind = -1
      while kind < kinds.count {
        try rows.expectRow("the window from \(FixedDecimals.text(window.start, decimals: 6))", by: "record.windows")
        try rows.expect("start_s", window.start, by: "record.windows")
        try rows.expect("end_s", window.end, by: "record.windows and the end of the run")
        try rows.expectWeight(at: window.simulated.lowerBound, facts)
        try rows.expect("site", text: isAll ? "all" : sites[place], by: "the spec's sites")
        kind = try nextKind(after: kind, mayBeNew: place == 0)
        let summedKinds = kind < kinds.count ? [kind] : Array(kinds.indices)
        try check(summed.flatMap { site in summedKinds.map { site * kinds.count + $0 } })
      }
    }
  }

  /// The kind of the current row, which must be the next one that needs a row; `kinds.count` for the `all` row.
  private func nextKind(after last: Int, mayBeNew: Bool) throws -> Int {
    let text = try rows.text("operation")
    let expected = kinds.indices.first { $0 > last && isNeeded[$0] } ?? kinds.count
    let found = text == "all" ? kinds.count : kinds.firstIndex(of: text)
    if let found, mayBeNew, found > last, found < expected {
      isNeeded[found] = true
      return found
    }
    try rows.expect("operation", text: expected < kinds.count ? kinds[expected] : "all", by: "the kinds of operation")
    return expected
  }
}

import RaftTraces

/// The internal consistency of a windowed file, for runs whose `latency.csv` has only some operations or none: its
/// windows, the sums in the rows with `all`, and ratios of counts.
enum WindowSums {
  static func check(latencyWindows path: String, _ facts: RunFacts) throws {
    try check(path: path, facts, counts: ["count", "shed"]) { _ in }
  }

  static func check(availability path: String, _ facts: RunFacts) throws {
    try check(path: path, facts, counts: ["offered", "ok", "failed", "unknown"]) { rows in
      let (offered, ok) = (try rows.number("offered"), try rows.number("ok"))
      let sum = ok + (try rows.number("failed")) + (try rows.number("unknown"))
      try rows.expect("offered", sum, by: "ok + failed + unknown")
      try rows.expect("success_ratio", Decimals.ratio(ok, of: offered), by: "ok / offered")
    }
  }

  private static func check(
    path: String, _ facts: RunFacts, counts: [String], _ checkRow: (FieldReader) throws -> Void
  ) throws {
    let table = try WindowRows(path: path, facts)
    var windows = Windows(facts)
    while let window = windows.next() {
      // By cell, then by column.
      var found = Array(repeating: counts.map { _ in Int64(0) }, count: table.cellCount)
      try table.check(window) { cells in
        try checkRow(table.rows)
        for (place, column) in counts.enumerated() {
          if cells.count == 1 {
            found[cells[0]][place] = try table.rows.number(column)
          } else {
            let sum = cells.reduce(0) { $0 &+ found[$1][place] }
            try table.rows.expect(column, sum, by: "the rows that it sums up")
          }
        }
      }
    }
    try table.rows.expectEnd(by: "the end of the run")
  }
}

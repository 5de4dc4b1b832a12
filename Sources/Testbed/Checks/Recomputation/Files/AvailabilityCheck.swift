import RaftTraces

/// `availability.csv`: an operation belongs to the window in which it was meant to start, start ≤ `intended_s` < end.
/// Offered = `ok` + `failed` + `unknown`, success ratio = `ok` ÷ offered, ratio within the SLO = good ÷ offered.
final class AvailabilityCheck {
  private static let raw = "latency.csv"

  /// The outcome counts of one site and kind of operation.
  private struct Outcomes {
    var ok: Int64 = 0
    var failed: Int64 = 0
    var unknown: Int64 = 0
    var good: Int64 = 0
  }

  private let table: WindowRows
  private var windows: Windows
  /// By start of the window in simulated time, then by site and kind; windows without operations are left out.
  private var outcomes: [Int64: [Outcomes]] = [:]

  init(path: String, _ facts: RunFacts) throws {
    table = try WindowRows(path: path, facts)
    windows = Windows(facts)
  }

  func accumulate(_ operation: RecordedOperation) {
    let window = windows.window(at: operation.intended).simulated.lowerBound
    let cell = table.cell(of: operation)
    func count(_ cell: inout Outcomes) {
      switch operation.outcome {
      case .ok: cell.ok += operation.count
      case .failed: cell.failed += operation.count
      case .unknown: cell.unknown += operation.count
      }
      if operation.isGood { cell.good += operation.count }
    }
    count(&outcomes[window, default: Array(repeating: Outcomes(), count: table.cellCount)][cell])
  }

  /// Completes the check after the last operation.
  func finish() throws {
    let rows = table.rows
    while let window = windows.next() {
      let outcomes = outcomes[window.simulated.lowerBound] ?? []
      for (cell, outcome) in outcomes.enumerated() where outcome.ok + outcome.failed + outcome.unknown > 0 {
        table.need(kindOf: cell)
      }
      try table.check(window) { cells in
        var sum = Outcomes()
        for cell in cells where !outcomes.isEmpty {
          sum.ok += outcomes[cell].ok
          sum.failed += outcomes[cell].failed
          sum.unknown += outcomes[cell].unknown
          sum.good += outcomes[cell].good
        }
        let offered = sum.ok + sum.failed + sum.unknown
        try rows.expect("offered", offered, by: Self.raw)
        try rows.expect("ok", sum.ok, by: Self.raw)
        try rows.expect("failed", sum.failed, by: Self.raw)
        try rows.expect("unknown", sum.unknown, by: Self.raw)
        try rows.expect("success_ratio", Decimals.ratio(sum.ok, of: offered), by: "ok / offered")
        try rows.expect("within_slo_ratio", Decimals.ratio(sum.good, of: offered), by: Self.raw)
      }
    }
    try rows.expectEnd(by: "the end of the run")
  }
}

import RaftTraces

/// `latency_windows.csv`: an operation belongs to the window in which it ended, start < end of operation ≤ end. Checks
/// the count, percentiles and histogram of the successes, goodput = good ÷ length of the window, and the number of shed
/// operations.
final class LatencyWindowCheck {
  private static let raw = "latency.csv"
  private let table: WindowRows
  private var windows: Windows
  private var window: Window?
  /// Of the successes that ended in the window, by site and kind.
  private var latencies: [[WeightedLatency]]
  private var good: [Int64]
  private var shed: [Int64]

  init(path: String, _ facts: RunFacts) throws {
    table = try WindowRows(path: path, facts)
    windows = Windows(facts)
    window = windows.next()
    latencies = Array(repeating: [], count: table.cellCount)
    good = Array(repeating: 0, count: table.cellCount)
    shed = good
  }

  /// Adds the next operation in completion order.
  func accumulate(_ operation: RecordedOperation) throws {
    while let window, operation.end > window.simulated.upperBound, window.simulated.upperBound < windows.end {
      try close(window)
    }
    table.need(kindOf: table.cell(of: operation))
    if operation.isShed { shed[table.cell(of: operation)] += operation.count }
    guard operation.isSuccess else { return }
    latencies[table.cell(of: operation)].append(WeightedLatency(value: operation.latency, weight: operation.count))
    if operation.isGood { good[table.cell(of: operation)] += operation.count }
  }

  /// Completes the check after the last operation.
  func finish() throws {
    while let window { try close(window) }
    try table.rows.expectEnd(by: "the end of the run")
  }

  private func close(_ window: Window) throws {
    let rows = table.rows
    try table.check(window) { cells in
      let latencies = cells.flatMap { self.latencies[$0] }.sorted()
      let good = cells.reduce(0) { $0 + self.good[$1] }
      try rows.expect("count", latencies.reduce(0) { $0 + $1.weight }, by: Self.raw)
      for (column, share) in [("p50_ms", 500), ("p90_ms", 900), ("p95_ms", 950), ("p99_ms", 990), ("p999_ms", 999)] {
        try rows.expect(column, percentile: share, of: latencies, by: Self.raw)
      }
      try rows.expect("max_ms", latencies.last?.value, by: Self.raw)
      // Thousandths of an operation per second; the length is in microseconds.
      let goodput = Decimals.quotient(Int128(good), times: 1_000_000_000, by: Int128(window.end - window.start))
      try rows.expect("goodput_per_s", goodput, by: Self.raw)
      try rows.expect("shed", cells.reduce(0) { $0 + shed[$1] }, by: Self.raw)
      try rows.expect("histogram", text: Self.histogram(of: latencies), by: Self.raw)
    }
    for cell in latencies.indices {
      latencies[cell].removeAll(keepingCapacity: true)
      (good[cell], shed[cell]) = (0, 0)
    }
    self.window = windows.next()
  }

  /// The column's text for latencies in ascending order, by the documented bounds of the buckets.
  private static func histogram(of sorted: [WeightedLatency]) -> String {
    func start(of bucket: Int) -> Int64 { Int64(16 + bucket % 16) << (bucket / 16 + 2) }
    var counts: [(bucket: Int, count: Int64)] = []
    var bucket = 0
    for latency in sorted {
      while start(of: bucket + 1) <= 1_000 * latency.value { bucket += 1 }
      if counts.last?.bucket != bucket { counts.append((bucket, 0)) }
      counts[counts.count - 1].count += latency.weight
    }
    return counts.map { "\($0.bucket)x\($0.count)" }.joined(separator: " ")
  }
}

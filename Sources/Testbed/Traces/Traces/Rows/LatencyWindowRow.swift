import Raft

/// The latencies of the operations of a window, a site and a kind.
package struct LatencyWindowRow: TraceRow {
  package var start = Instant.zero
  package var end = Instant.zero
  package var site = ""
  package var operation = ""
  package var count = 0
  /// Nil if no operation succeeded.
  package var latencies: Percentiles?
  package var goodput = Rate(thousandths: 0)
  package var weight = 1
  /// Nil in formats before 4.
  package var shed: Int?
  /// Nil if no operation succeeded, and in formats before 4.
  package var histogram: String?

  /// Percentiles of latency.
  package struct Percentiles: Hashable, Sendable {
    package var p50 = TimeSpan.zero
    package var p90 = TimeSpan.zero
    package var p95 = TimeSpan.zero
    package var p99 = TimeSpan.zero
    package var p999 = TimeSpan.zero
    package var max = TimeSpan.zero
  }

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .latencyWindows,
    row: "the latencies of the operations that succeeded in a window, per site and operation type",
    notes: """
      Operations are assigned to windows by completion time; one that ends exactly on a boundary belongs to the \
      earlier window. Windows are in order, include empty ones, and never span a change of weight. Percentiles come \
      from a histogram with buckets less than 0.8 % wide, so their error is below 0.4 %. The maximum is exact. \
      Percentiles of several windows cannot be averaged: add up their `histogram` instead. Its bucket *b* starts at \
      (16 + *b* mod 16) × 2^(⌊*b* / 16⌋ + 2) ns and is at most 6.25 % wide; bucket 0 holds latencies of 0.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("start_s", &start, .simulated, "the window's start")
    column("end_s", &end, .simulatedEnd, "the window's end; the last one ends with the run")
    column("site", &site, "the clients' site, or `all`")
    column("operation", &operation, "the operation type as in `latency.csv`, or `all`")
    column("count", &count, "operations that succeeded in the window")
    column.group(&latencies)
    column.require("latencies if and only if count > 0") { _ in (count > 0) == (latencies != nil) }
    column("goodput_per_s", &goodput, "operations per second that succeeded within the SLO")
    column.weight(&weight, at: "start_s")
    column(
      "shed", &shed, added: true, "operations that the load generator shed in the window: `failed`, with 0 attempts")
    column(
      "histogram", &histogram, added: true, "the successes by latency: `290x7 291x2` is 7 in bucket 290 and 2 in 291")
  }
}

extension LatencyWindowRow.Percentiles: ColumnGroup {
  package static var blank: Self { Self() }

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("p50_ms", &p50, .milliseconds, "median latency")
    column("p90_ms", &p90, .milliseconds, "90th percentile")
    column("p95_ms", &p95, .milliseconds, "95th percentile")
    column("p99_ms", &p99, .milliseconds, "99th percentile")
    column("p999_ms", &p999, .milliseconds, "99.9th percentile")
    column("max_ms", &max, .milliseconds, "maximum latency")
  }
}

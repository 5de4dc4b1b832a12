import Raft

/// The latencies of the operations of a window, a site and a kind.
package struct LatencyWindowRow: TraceRow {
  /// The window's start.
  package var start: Instant
  /// The window's end.
  package var end: Instant
  /// The clients' site, or `all`.
  package var site: String
  /// The kind of operation, or `all`.
  package var operation: String
  /// How many operations ended well in the window.
  package var count: Int
  /// The latencies; nil when there was no such operation.
  package var latencies: Percentiles?
  /// Operations per second that ended well and within the SLO.
  package var goodput: Rate
  /// How many such rows this one stands for; more than 1 in the steady windows of a sampled run.
  package var weight = 1

  /// Percentiles of latency.
  package struct Percentiles: Hashable, Sendable {
    /// The median.
    package var p50: TimeSpan
    /// The 90th percentile.
    package var p90: TimeSpan
    /// The 95th percentile.
    package var p95: TimeSpan
    /// The 99th percentile.
    package var p99: TimeSpan
    /// The 99.9th percentile.
    package var p999: TimeSpan
    /// The largest latency, exactly.
    package var max: TimeSpan

    /// Makes percentiles.
    package init(p50: TimeSpan, p90: TimeSpan, p95: TimeSpan, p99: TimeSpan, p999: TimeSpan, max: TimeSpan) {
      self.p50 = p50
      self.p90 = p90
      self.p95 = p95
      self.p99 = p99
      self.p999 = p999
      self.max = max
    }
  }

  /// Makes a row.
  package init(
    start: Instant, end: Instant, site: String, operation: String, count: Int, latencies: Percentiles?, goodput: Rate
  ) {
    self.start = start
    self.end = end
    self.site = site
    self.operation = operation
    self.count = count
    self.latencies = latencies
    self.goodput = goodput
  }

  /// The columns of `latency_windows.csv`.
  package static let schema = TraceSchema(
    file: .latencyWindows,
    row: "the latencies of the operations that succeeded in a window, per site and operation type",
    notes: """
      Operations are assigned to windows by completion time; one that ends exactly on a boundary belongs to the \
      earlier window. Windows are in order, include empty ones, and never span a change of weight. Percentiles come \
      from a histogram with buckets less than 0.8 % wide, so their error is below 0.4 %. The maximum is exact.
      """,
    columns: [
      Column("start_s", .seconds, "the window's start"),
      Column("end_s", .seconds, "the window's end; the last one ends with the run"),
      Column("site", .text, "the clients' site, or `all`"),
      Column("operation", .text, "the operation type as in `latency.csv`, or `all`"),
      Column("count", .count, "operations that succeeded in the window"),
      Column("p50_ms", .milliseconds, optional: true, "median latency"),
      Column("p90_ms", .milliseconds, optional: true, "90th percentile"),
      Column("p95_ms", .milliseconds, optional: true, "95th percentile"),
      Column("p99_ms", .milliseconds, optional: true, "99th percentile"),
      Column("p999_ms", .milliseconds, optional: true, "99.9th percentile"),
      Column("max_ms", .milliseconds, optional: true, "maximum latency"),
      Column("goodput_per_s", .rate, "operations per second that succeeded within the SLO"),
      .weight(at: "start_s"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(start)
    row.seconds(end: end)
    row.text(site)
    row.text(operation)
    row.count(count)
    row.milliseconds(latencies?.p50)
    row.milliseconds(latencies?.p90)
    row.milliseconds(latencies?.p95)
    row.milliseconds(latencies?.p99)
    row.milliseconds(latencies?.p999)
    row.milliseconds(latencies?.max)
    row.rate(goodput)
    row.count(weight)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    start = try row.instant()
    end = try row.instant()
    site = try row.text()
    operation = try row.text()
    count = try row.count()
    if count > 0 {
      latencies = Percentiles(
        p50: try row.milliseconds(), p90: try row.milliseconds(), p95: try row.milliseconds(),
        p99: try row.milliseconds(), p999: try row.milliseconds(), max: try row.milliseconds())
    } else {
      latencies = nil
      for _ in 0..<6 { try row.nothing() }
    }
    goodput = try row.rate()
    weight = try row.optionalCount() ?? 1
  }
}

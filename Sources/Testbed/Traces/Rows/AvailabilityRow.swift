import Raft

/// The outcomes of the operations of a window, a site and a kind.
package struct AvailabilityRow: TraceRow {
  /// The window's start.
  package var start: Instant
  /// The window's end.
  package var end: Instant
  /// The clients' site, or `all`.
  package var site: String
  /// The kind of operation, or `all`.
  package var operation: String
  /// Operations that ended well.
  package var ok: Int
  /// Operations that certainly took no effect.
  package var failed: Int
  /// Operations whose effect is unknown.
  package var unknown: Int
  /// The share of operations that ended well within the SLO; nil when none was offered.
  package var withinSLO: Ratio?
  /// How many such rows this one stands for; more than 1 in the steady windows of a sampled run.
  package var weight = 1

  /// Operations that were meant to start in the window.
  package var offered: Int { ok + failed + unknown }

  /// The share of operations that ended well; nil when none was offered.
  package var success: Ratio? { Ratio(Int64(ok), of: Int64(offered)) }

  /// Makes a row.
  package init(
    start: Instant, end: Instant, site: String, operation: String, ok: Int, failed: Int, unknown: Int,
    withinSLO: Ratio?
  ) {
    self.start = start
    self.end = end
    self.site = site
    self.operation = operation
    self.ok = ok
    self.failed = failed
    self.unknown = unknown
    self.withinSLO = withinSLO
  }

  /// The columns of `availability.csv`.
  package static let schema = TraceSchema(
    file: .availability,
    row: "the outcomes of the operations scheduled to start in a window, per site and operation type",
    notes: """
      Operations are assigned to windows by intended start time. Windows are in order, include empty ones, and \
      never span a change of weight.
      """,
    columns: [
      Column("start_s", .seconds, "the window's start"),
      Column("end_s", .seconds, "the window's end; the last one ends with the run"),
      Column("site", .text, "the clients' site, or `all`"),
      Column("operation", .text, "the operation type as in `latency.csv`, or `all`"),
      Column("offered", .count, "operations scheduled to start in the window: `ok` + `failed` + `unknown`"),
      Column("ok", .count, "operations that succeeded"),
      Column("failed", .count, "operations that definitely had no effect"),
      Column("unknown", .count, "operations that may or may not have taken effect"),
      Column("success_ratio", .ratio, optional: true, "`ok` / `offered`"),
      Column("within_slo_ratio", .ratio, optional: true, "the fraction of `offered` that succeeded within the SLO"),
      .weight(at: "start_s"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(start)
    row.seconds(end: end)
    row.text(site)
    row.text(operation)
    row.count(offered)
    row.count(ok)
    row.count(failed)
    row.count(unknown)
    row.ratio(success)
    row.ratio(withinSLO)
    row.count(weight)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    start = try row.instant()
    end = try row.instant()
    site = try row.text()
    operation = try row.text()
    let offered = try row.count()
    ok = try row.count()
    failed = try row.count()
    unknown = try row.count()
    let (some, overflow) = ok.addingReportingOverflow(failed)
    let (all, overflows) = some.addingReportingOverflow(unknown)
    guard !overflow, !overflows, offered == all else { throw row.mistake("offered = ok + failed + unknown") }
    let success = try row.optionalRatio()
    guard success == Ratio(Int64(ok), of: Int64(offered)) else { throw row.mistake("ok / offered") }
    withinSLO = try row.optionalRatio()
    weight = try row.optionalCount() ?? 1
  }
}

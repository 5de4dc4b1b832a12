import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftTraces
import RaftVerification

/// `sweep.csv`: one row per run, in the order of the runs.
///
/// Each column is declared once, for both the file and its reference.
package struct SweepTable {
  package static let fileName = "sweep.csv"

  /// A run that has a row.
  struct Row {
    /// The run's directory, below that of the sweep.
    var run: String
    /// Its values, one per axis.
    var values: [String]
    /// Nil if the run could not execute.
    var measures: SweepMeasures?
    /// Why it could not.
    var failure = ""
  }

  /// A result column and its formatter; an empty string means no value.
  struct Metric: Sendable {
    var column: Column
    var text: @Sendable (SweepMeasures) -> String
  }

  /// The column before the values.
  static let run = Column("run", .text, "the run directory, relative to this file")
  /// The `verdict` of a run that could not execute.
  package static let error = "error"

  /// The columns after the values.
  static let metrics: [Metric] =
    [
      Metric(
        column: Column("measured_s", .seconds, optional: true, "duration of the load after the warm-up")
      ) {
        fixed($0.summary.measured, decimals: 6)
      },
      count("operations", "operations scheduled to start after the warm-up") { $0.summary.total?.offered ?? 0 },
      count("ok", "operations that succeeded") { $0.summary.total?.ok ?? 0 },
      count("failed", "operations that certainly had no effect") { $0.summary.total?.failed ?? 0 },
      count("unknown", "operations with an unknown outcome") { $0.summary.total?.unknown ?? 0 },
      rate("goodput_per_s", "operations per second that succeeded within the SLO") {
        measures in measures.summary.total.flatMap { measures.summary.goodput(of: $0) }
      },
      milliseconds("read_p50_ms", "median read latency; empty without reads, or if mixed with scans") {
        $0.reads?.p50
      },
      milliseconds("read_p95_ms", "p95 read latency") { $0.reads?.p95 },
      milliseconds("read_p99_ms", "p99 read latency") { $0.reads?.p99 },
      milliseconds("write_p50_ms", "median write latency; empty with several kinds of write") {
        $0.writes?.p50
      },
      milliseconds("write_p95_ms", "p95 write latency") { $0.writes?.p95 },
      milliseconds("write_p99_ms", "p99 write latency") { $0.writes?.p99 },
      count("elections", "elections won in the whole run; a group's first counts only with `start: cold`") {
        $0.summary.elections
      },
      milliseconds("leaderless_ms", "time without a leader after the warm-up, summed over groups") {
        $0.summary.leaderless
      },
      count("outages", "rows of `outages.csv`") { $0.outages },
      milliseconds("unavailable_ms", "time after the warm-up with a read or write outage in any group") {
        $0.summary.unavailable
      },
      rate("leader_egress_bytes_per_s", "bytes sent by leaders per second of leadership under the measured load") {
        $0.leaderEgress
      },
      Metric(column: Column("revocations", .count, optional: true, "spot instances revoked")) {
        String($0.revocations)
      },
      Metric(
        column: Column("cost_usd", .usd, optional: true, "the whole bill; empty if not billed")
      ) {
        $0.cost.map { FixedDecimals.text($0, decimals: 9) } ?? ""
      },
      Metric(
        column: Column(
          "verdict", .word(["pass", "fail", "unknown", error]),
          "result of the run's checks; `error` if it could not run")
      ) {
        $0.verdict.rawValue
      },
      Metric(
        column: Column(
          "remarks", .text, optional: true,
          "the texts of the run's [remarks](../reference/remarks.md), separated by `; `, or why it could not run")
      ) {
        // The separator must not occur within a text.
        $0.remarks.map { $0.text.replacing("; ", with: " - ") }.joined(separator: "; ")
      },
      Metric(column: Column("within_slo_ratio", .ratio, optional: true, "fraction of `operations` within the SLO")) {
        $0.summary.withinSLO.map { FixedDecimals.text($0.millionths, decimals: 6) } ?? ""
      },
      Metric(column: Column("simulated_s", .seconds, optional: true, "sampled runs only: time simulated")) {
        $0.summary.sampling.map { fixed($0.simulated, decimals: 6) } ?? ""
      },
    ] + EstimatedMetric.allCases.filter { ![.p50, .p95, .p99, .cost].contains($0) }.map(standardError) + [
      shed, standardError(of: .cost),
    ] + sinceFormat6

  private static let sinceFormat6 = [
    Metric(column: Column("remark_codes", .text, optional: true, "the codes of `remarks`, separated by spaces")) {
      $0.remarks.map(\.code).joined(separator: " ")
    },
    milliseconds("site_unavailable_ms", "`unavailable_ms` for the clients of the site that has the most") {
      $0.summary.sites.map(\.unavailable.any).max()
    },
    Metric(column: Column("lowest_tolerance", .count, optional: true, "the lowest fault tolerance after the warm-up")) {
      $0.summary.tolerance.map { String($0.lowest) } ?? ""
    },
    milliseconds("no_spare_ms", "time after the warm-up in which no further voter could fail") {
      $0.summary.tolerance?.noSpare
    },
  ]

  private static let shed = Metric(
    column: Column("shed", .count, optional: true, "the part of `failed` that the load generator never sent")
  ) {
    $0.summary.total?.shed.map { String($0) } ?? ""
  }

  private static func standardError(of metric: EstimatedMetric) -> Metric {
    let meaning = "sampled runs only: standard error of `\(metric.rawValue)`"
    return Metric(column: Column("\(metric.rawValue)_se", .decimal, optional: true, meaning)) {
      $0.summary.sampling?.standardErrors[metric].map { FixedDecimals.text($0, decimals: 6) } ?? ""
    }
  }

  private let axes: [String]

  init(axes: [String]) { self.axes = axes }

  /// The first axis name that collides with a column of the table; nil if there is none.
  static func collision(in axes: [SweepAxis]) -> String? {
    let columns = [run.name] + metrics.map(\.column.name)
    return axes.map(\.name).first(where: columns.contains)
  }

  func text(_ rows: [Row]) -> String {
    let header = [Self.run.name] + axes + Self.metrics.map(\.column.name)
    let lines = rows.map { row in
      let cells =
        row.measures.map { measures in Self.metrics.map { $0.text(measures) } }
        ?? Self.metrics.map { ["verdict": Self.error, "remarks": row.failure][$0.column.name] ?? "" }
      return [row.run] + row.values + cells
    }
    return ([header] + lines).map { $0.map(CSVField.quoted).joined(separator: ",") + "\n" }.joined()
  }

  // MARK: Fields

  private static func count(_ name: String, _ meaning: String, _ value: @escaping @Sendable (SweepMeasures) -> Int)
    -> Metric
  {
    Metric(column: Column(name, .count, optional: true, meaning)) { String(value($0)) }
  }

  private static func rate(_ name: String, _ meaning: String, _ value: @escaping @Sendable (SweepMeasures) -> Rate?)
    -> Metric
  {
    Metric(column: Column(name, .rate, optional: true, meaning)) { measures in
      value(measures).map { FixedDecimals.text($0.thousandths, decimals: 3) } ?? ""
    }
  }

  private static func milliseconds(
    _ name: String, _ meaning: String, _ value: @escaping @Sendable (SweepMeasures) -> TimeSpan?
  ) -> Metric {
    Metric(column: Column(name, .milliseconds, optional: true, meaning)) { measures in
      value(measures).map { fixed($0, decimals: 3) } ?? ""
    }
  }

  /// Rounds half up to microseconds, as the traces do; `decimals` selects the unit.
  private static func fixed(_ span: TimeSpan, decimals: Int) -> String {
    FixedDecimals.text((span.nanoseconds + 500) / 1_000, decimals: decimals)
  }
}

extension SweepTable {
  /// The heading of the reference, which is the last section of `docs/guides/sweeps.md`.
  static let heading = "## The table\n"

  /// The reference of the file as Markdown.
  static var reference: String {
    var lines = [
      "\(heading)",
      "`\(fileName)` has the [format of the traces](../reference/traces.md), and one row per completed or failed run. Rows are in the order",
      "of the combinations, with the last axis varying fastest, and do not depend on where or in which order the runs executed.",
      "A field is empty if it has no value; `run` and `verdict` always have one.",
      "", "| column | type | meaning |", "| --- | --- | --- |", line(run),
      "| one per axis of the sweep | text | the value, or the name of the case |",
    ]
    lines += metrics.map { line($0.column) }
    return lines.joined(separator: "\n") + "\n"
  }

  private static func line(_ column: Column) -> String {
    "| `\(column.name)` | \(column.type.markdown) | \(column.meaning) |"
  }
}

import Raft

/// The outcomes of the operations of a window, a site and a kind.
package struct AvailabilityRow: TraceRow {
  package var start = Instant.zero
  package var end = Instant.zero
  package var site = ""
  package var operation = ""
  package var ok = 0
  package var failed = 0
  package var unknown = 0
  package var withinSLO: Ratio?
  package var weight = 1

  /// Operations that were scheduled to start in the window.
  package var offered: Int { ok + failed + unknown }

  /// The fraction of operations that succeeded; nil if none was offered.
  package var success: Ratio? { Ratio(Int64(ok), of: Int64(offered)) }

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .availability,
    row: "the outcomes of the operations scheduled to start in a window, per site and operation type",
    notes: """
      Operations are assigned to windows by intended start time. Windows are in order, include empty ones, and \
      never span a change of weight.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    var (offered, success) = (self.offered, self.success)
    column("start_s", &start, .simulated, "the window's start")
    column("end_s", &end, .simulatedEnd, "the window's end; the last one ends with the run")
    column("site", &site, "the clients' site, or `all`")
    column("operation", &operation, "the operation type as in `latency.csv`, or `all`")
    column("offered", &offered, "operations scheduled to start in the window: `ok` + `failed` + `unknown`")
    column("ok", &ok, "operations that succeeded")
    column("failed", &failed, "operations that definitely had no effect")
    column("unknown", &unknown, "operations that may or may not have taken effect")
    column.require("offered = ok + failed + unknown") { _ in
      Int128(offered) == Int128(ok) + Int128(failed) + Int128(unknown)
    }
    column("success_ratio", &success, .ratio, "`ok` / `offered`")
    column.require("ok / offered") { _ in success == self.success }
    column("within_slo_ratio", &withinSLO, .ratio, "the fraction of `offered` that succeeded within the SLO")
    column.weight(&weight, at: "start_s")
  }
}

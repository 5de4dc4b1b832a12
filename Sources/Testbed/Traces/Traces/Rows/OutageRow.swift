import Raft

/// An interval in which operations of a kind waited and none succeeded.
package struct OutageRow: TraceRow {
  package var group = ""
  package var kind = OutageKind.read
  package var start = Instant.zero
  package var end = Instant.zero
  package var duration = TimeSpan.zero
  package var cause = ""

  /// Makes a row; without a `duration`, all the time between start and end is simulated.
  package init(
    group: String, kind: OutageKind, start: Instant, end: Instant, duration: TimeSpan? = nil, cause: String
  ) {
    self.group = group
    self.kind = kind
    self.start = start
    self.end = end
    self.duration = duration ?? Fixed.span(from: start, to: end)
    self.cause = cause
  }

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .outages, row: "an interval in which reads or writes were pending and none succeeded",
    notes: """
      A row is written once it is final, that is, when no operation that was pending in the interval can still \
      complete. Only intervals longer than a threshold (one second by default) are outages, and idle periods up to \
      that length do not split one. An outage starts at the previous success or, if later, at the intended start of \
      the first pending operation. It ends at the next success, or when the last pending operation ends without \
      success, and no later than the end of the load.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("group", &group, "the Raft group")
    column("kind", &kind, "the operation type")
    column("start_s", &start, .simulated, "the start")
    column("end_s", &end, .simulatedEnd, "the end")
    column("duration_s", &duration, .seconds, "`end_s` - `start_s`; in a sampled run, weighted")
    column.require("start_s no later than end_s") { _ in start <= end }
    column.require("at most end_s - start_s") { isSampled in isSampled || duration <= Fixed.span(from: start, to: end) }
    column(
      "cause", &cause,
      "the faults and revocations of voters at its start, else why the leader was lost, else `unexplained`; several are joined by `; `"
    )
  }
}

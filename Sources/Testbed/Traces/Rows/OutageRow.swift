import Raft

/// An interval in which operations of a kind waited and none succeeded.
package struct OutageRow: TraceRow {
  /// The group.
  package var group: String
  /// The kind of operation.
  package var kind: OutageKind
  /// Its start.
  package var start: Instant
  /// Its end.
  package var end: Instant
  /// Its length: the weighted time between start and end, in whole microseconds.
  package var duration: TimeSpan
  /// What caused it, or `unexplained`.
  package var cause: String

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

  /// The columns of `outages.csv`.
  package static let schema = TraceSchema(
    file: .outages, row: "an interval in which reads or writes were pending and none succeeded",
    notes: """
      A row is written once it is final, that is, when no operation that was pending in the interval can still \
      complete. Only intervals longer than a threshold (one second by default) are outages, and idle periods up to \
      that length do not split one. An outage starts at the previous success or, if later, at the intended start of \
      the first pending operation. It ends at the next success, or when the last pending operation ends without \
      success, and no later than the end of the load.
      """,
    columns: [
      Column("group", .text, "the Raft group"),
      Column("kind", .word(OutageKind.self), "the operation type"),
      Column("start_s", .seconds, "the start"),
      Column("end_s", .seconds, "the end"),
      Column("duration_s", .seconds, "`end_s` - `start_s`; in a sampled run, weighted"),
      Column(
        "cause", .text,
        """
        the faults active at its start, else why the leader was lost, else `unexplained`; several are joined by \
        `; `
        """),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.text(group)
    row.word(kind)
    row.seconds(start)
    row.seconds(end: end)
    row.seconds(duration)
    row.text(cause)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    group = try row.text()
    kind = try row.word()
    start = try row.instant()
    end = try row.instant()
    duration = try row.span()
    guard start <= end else { throw row.mistake("start_s no later than end_s") }
    guard row.isSampled || duration <= Fixed.span(from: start, to: end) else {
      throw row.mistake("at most end_s - start_s")
    }
    cause = try row.text()
  }
}

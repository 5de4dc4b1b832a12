import Raft

/// A fault of the timeline and what became of it.
package struct FaultRow: TraceRow {
  /// When it was due.
  package var at: Instant
  /// When it ended, or a change that it asked of the group took effect; nil for one that is over at once.
  package var until: Instant?
  /// What kind of fault it is.
  package var fault: String
  /// The target as the spec names it.
  package var target: String
  /// The nodes, links or sites that the target stood for.
  package var resolved: String?
  /// What became of it.
  package var outcome: FaultOutcome
  /// Anything more to know.
  package var detail: String?

  /// Makes a row.
  package init(
    at: Instant, until: Instant? = nil, fault: String, target: String, resolved: String?, outcome: FaultOutcome,
    detail: String? = nil
  ) {
    self.at = at
    self.until = until
    self.fault = fault
    self.target = target
    self.resolved = resolved
    self.outcome = outcome
    self.detail = detail
  }

  /// The fault in a few words, as a cause of outages, such as `crash us-east-1.0`.
  package var label: String {
    let object = resolved ?? target
    return object.isEmpty ? fault : "\(fault) \(object)"
  }

  /// The columns of `faults.csv`.
  package static let schema = TraceSchema(
    file: .faults, row: "a scheduled fault, with its outcome",
    notes: "Rows are ordered by when the fault's end became known.",
    columns: [
      Column("at_s", .seconds, "when the fault was scheduled"),
      Column(
        "until_s", .seconds, optional: true,
        "when it ended, or when the change that it requested took effect; empty for instantaneous faults"),
      Column("fault", .text, "the fault type"),
      Column("target", .text, "the target as written in the spec"),
      Column("resolved", .text, optional: true, "what the target resolved to at the scheduled time"),
      Column("outcome", .word(FaultOutcome.self), "the fault's outcome"),
      Column("detail", .text, optional: true, "additional information"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.runSeconds(at)
    row.runSeconds(until)
    row.text(fault)
    row.text(target)
    row.text(resolved)
    row.word(outcome)
    row.text(detail)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    at = try row.instant()
    until = try row.optionalInstant()
    fault = try row.text()
    target = try row.text()
    resolved = try row.optionalText()
    outcome = try row.word()
    detail = try row.optionalText()
  }
}

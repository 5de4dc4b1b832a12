import Raft

/// A scheduled fault, with its outcome.
package struct FaultRow: TraceRow {
  package var at = Instant.zero
  package var until: Instant?
  package var fault = ""
  package var target = ""
  package var resolved: String?
  package var outcome = FaultOutcome.injected
  package var detail: String?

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

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .faults, row: "a scheduled fault, with its outcome",
    notes: "Rows are ordered by when the fault's end became known.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("at_s", &at, .runClock, "when the fault was scheduled")
    column(
      "until_s", &until, .runClock,
      "when it ended, or when the change that it requested took effect or failed; empty for instantaneous faults")
    column("fault", &fault, "the fault type")
    column("target", &target, "the target as written in the spec")
    column("resolved", &resolved, "what the target resolved to at the scheduled time")
    column("outcome", &outcome, "the fault's outcome")
    column("detail", &detail, "additional information")
  }
}

import Raft

/// Something that a policy asked for, and what became of it.
package struct ActionRow: TraceRow {
  /// What became of a proposal.
  package enum Outcome: String, Hashable, Sendable, CaseIterable {
    /// It was seen to be done.
    case done
    /// It was not allowed, and not tried.
    case skipped
    /// It was asked of the market or of the group, and the run ended before anything came of it.
    case unknown
    /// The market or the group did not do it.
    case refused
    /// The policy itself failed and asked for nothing.
    case fault
  }

  /// The epoch at whose end it was asked for.
  package var epoch: Int
  /// When.
  package var at: Instant
  /// The policy.
  package var policy: String
  /// What was asked for, such as `hire`; nil for a fault.
  package var action: String?
  /// Of whom or where.
  package var target: String?
  /// Why the policy wanted it, or what went wrong inside it.
  package var reason: String
  /// What became of it.
  package var outcome: Outcome
  /// Why it was not allowed, or not done.
  package var refusal: String?

  /// Makes a row.
  package init(
    epoch: Int, at: Instant, policy: String, action: String?, target: String?, reason: String, outcome: Outcome,
    refusal: String?
  ) {
    self.epoch = epoch
    self.at = at
    self.policy = policy
    self.action = action
    self.target = target
    self.reason = reason
    self.outcome = outcome
    self.refusal = refusal
  }

  /// The columns of `actions.csv`.
  package static let schema = TraceSchema(
    file: .actions, row: "an action that a policy requested, with its outcome",
    notes: "Rows are in request order.",
    columns: [
      Column("epoch", .count, "the epoch at whose end the action was requested"),
      Column("at_s", .seconds, "when"),
      Column("policy", .text, "the policy"),
      Column("action", .text, optional: true, "the requested action; empty if the policy failed"),
      Column("target", .text, optional: true, "the node or location that it applies to"),
      Column("reason", .text, "the policy's reason, or its error if it failed"),
      Column("outcome", .word(Outcome.self), "the action's outcome"),
      Column("refusal", .text, optional: true, "why it was disallowed or not carried out"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.count(epoch)
    row.runSeconds(at)
    row.text(policy)
    row.text(action)
    row.text(target)
    row.text(reason)
    row.word(outcome)
    row.text(refusal)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    epoch = try row.count()
    at = try row.instant()
    policy = try row.text()
    action = try row.optionalText()
    target = try row.optionalText()
    reason = try row.text()
    outcome = try row.word()
    refusal = try row.optionalText()
  }
}

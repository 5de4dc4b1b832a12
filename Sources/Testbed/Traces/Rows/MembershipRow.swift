import Raft

/// A change of voters or fleet.
package struct MembershipRow: TraceRow {
  /// When it took effect.
  package var at: Instant
  /// The group.
  package var group: String
  /// What happened.
  package var change: MembershipChange
  /// The node concerned.
  package var node: String
  /// Its role after the change, or before it when it left.
  package var role: NodeRole
  /// Its site.
  package var site: String
  /// The market its instance comes from.
  package var market: String?
  /// Who decided.
  package var decidedBy: String
  /// Why.
  package var reason: String?
  /// The group's size after the change.
  package var counts: Counts

  /// How many nodes a group has in each role.
  package struct Counts: Hashable, Sendable {
    /// Voters.
    package var voters: Int
    /// Learners.
    package var learners: Int
    /// Secretaries.
    package var secretaries: Int
    /// Observers.
    package var observers: Int

    /// Makes counts.
    package init(voters: Int, learners: Int = 0, secretaries: Int = 0, observers: Int = 0) {
      self.voters = voters
      self.learners = learners
      self.secretaries = secretaries
      self.observers = observers
    }
  }

  /// Makes a row.
  package init(
    at: Instant, group: String, change: MembershipChange, node: String, role: NodeRole, site: String, market: String?,
    decidedBy: String, reason: String?, counts: Counts
  ) {
    self.at = at
    self.group = group
    self.change = change
    self.node = node
    self.role = role
    self.site = site
    self.market = market
    self.decidedBy = decidedBy
    self.reason = reason
    self.counts = counts
  }

  /// The columns of `membership.csv`.
  package static let schema = TraceSchema(
    file: .membership, row: "a change to the members or the fleet", notes: "Rows are in the order of `at_s`.",
    columns: [
      Column("at_s", .seconds, "when the change took effect"),
      Column("group", .text, "the Raft group"),
      Column("change", .word(MembershipChange.self), "the type of change"),
      Column("node", .text, "the affected node"),
      Column("role", .word(NodeRole.self), "its role after the change, or its last role if it left"),
      Column("site", .text, "its site"),
      Column("market", .text, optional: true, "the market its instance comes from"),
      Column("decided_by", .text, "the source of the decision, such as `spec`, `fault` or a policy's name"),
      Column("reason", .text, optional: true, "why"),
      Column("voters", .count, "voters after the change"),
      Column("learners", .count, "learners after the change"),
      Column("secretaries", .count, "secretaries after the change"),
      Column("observers", .count, "observers after the change"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.runSeconds(at)
    row.text(group)
    row.word(change)
    row.text(node)
    row.word(role)
    row.text(site)
    row.text(market)
    row.text(decidedBy)
    row.text(reason)
    row.count(counts.voters)
    row.count(counts.learners)
    row.count(counts.secretaries)
    row.count(counts.observers)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    at = try row.instant()
    group = try row.text()
    change = try row.word()
    node = try row.text()
    role = try row.word()
    site = try row.text()
    market = try row.optionalText()
    decidedBy = try row.text()
    reason = try row.optionalText()
    counts = Counts(
      voters: try row.count(), learners: try row.count(), secretaries: try row.count(), observers: try row.count())
  }
}

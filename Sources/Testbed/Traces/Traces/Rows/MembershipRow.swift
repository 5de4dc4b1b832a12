import Raft

/// A change of voters or fleet.
package struct MembershipRow: TraceRow {
  package var at = Instant.zero
  package var group = ""
  package var change = MembershipChange.initial
  package var node = ""
  package var role = NodeRole.voter
  package var site = ""
  package var market: String?
  package var decidedBy = ""
  package var reason: String?
  package var counts = Counts(voters: 0)

  /// How many nodes a group has in each role.
  package struct Counts: Hashable, Sendable {
    package var voters: Int
    package var learners: Int
    package var secretaries: Int
    package var observers: Int

    package init(voters: Int, learners: Int = 0, secretaries: Int = 0, observers: Int = 0) {
      self.voters = voters
      self.learners = learners
      self.secretaries = secretaries
      self.observers = observers
    }
  }

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .membership, row: "a change to the members or the fleet", notes: "Rows are in the order of `at_s`."
  )

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column(
      "at_s", &at, .runClock,
      "when the change took effect; for a lost machine, that is when the driver gave it up, and `revocations.csv` has its last heartbeat"
    )
    column("group", &group, "the Raft group")
    column("change", &change, "the type of change")
    column("node", &node, "the affected node")
    column("role", &role, "its role after the change, or its last role if it left")
    column("site", &site, "its site")
    column("market", &market, "the market its instance comes from")
    column("decided_by", &decidedBy, "the source of the decision, such as `spec`, `fault` or a policy's name")
    column("reason", &reason, "why")
    column("voters", &counts.voters, "voters after the change, in either half of a joint configuration")
    column("learners", &counts.learners, "learners after the change")
    column("secretaries", &counts.secretaries, "secretaries after the change")
    column("observers", &counts.observers, "observers after the change")
  }
}

import Raft

/// A group's fault tolerance, from a moment on.
package struct ToleranceRow: TraceRow {
  package var at = Instant.zero
  package var group = ""
  package var voters = 0
  package var effective = 0
  /// Nil without a quorum.
  package var tolerance: Int?
  package var ineffective: String?

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .tolerance,
    row: "a group's [fault tolerance](metrics.md#fault-tolerance), from then until its next row",
    notes: """
      A group's first row comes with its first leader, and its last is before the end of the load. A row with 0 voters \
      ends a group that was removed. Since format 6.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("at_s", &at, .runClock, "when the change was seen")
    column("group", &group, "the Raft group")
    column("voters", &voters, "the configured voters; during a replacement, the old and the new one")
    column(
      "effective", &effective, "those that run, are in contact with the leader, keep up with its log and could lead")
    column.require("at most voters") { _ in effective <= voters }
    column("tolerance", &tolerance, "how many more voters may fail; empty if the group cannot commit writes")
    column("ineffective", &ineffective, "the names of the other voters, separated by spaces")
  }
}

import Raft

/// A control command sent to the switch between the network namespaces.
package struct SwitchRow: TraceRow {
  package var at = Instant.zero
  package var order = ""

  package init(at: Instant, order: String) {
    self.at = at
    self.order = order
  }

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .switch, row: "a control command sent to the switch between the network namespaces",
    notes: """
      Rows are in the order sent, and include the commands that set up the network before the run. They record the \
      hosts, each link's model over time, and which pairs were disconnected.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("at_s", &at, .simulated, "when the command was sent; negative before the start of the run")
    column("order", &order, "the command in the switch's syntax")
  }
}

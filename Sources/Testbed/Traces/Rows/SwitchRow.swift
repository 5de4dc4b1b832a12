import Raft

/// An order that the switch of a wide-area network was given.
package struct SwitchRow: TraceRow {
  /// When it was given; before the start of the run, the instant is negative.
  package var at: Instant
  /// The order, word for word.
  package var order: String

  /// Makes a row.
  package init(at: Instant, order: String) {
    self.at = at
    self.order = order
  }

  /// The columns of `switch.csv`.
  package static let schema = TraceSchema(
    file: .switch, row: "a control command sent to the switch between the network namespaces",
    notes: """
      Rows are in the order sent, and include the commands that set up the network before the run. They record the \
      hosts, each link's model over time, and which pairs were disconnected.
      """,
    columns: [
      Column("at_s", .seconds, "when the command was sent; negative before the start of the run"),
      Column("order", .text, "the command in the switch's syntax"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.seconds(at)
    row.text(order)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    at = try row.instant()
    order = try row.text()
  }
}

import Raft

/// An interval in which one site's operations of a kind waited and none of them succeeded.
package struct SiteOutageRow: TraceRow {
  package var site = ""
  package var outage = OutageRow.blank

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .siteOutages,
    row: "an interval in which one site's reads or writes were pending and none of them succeeded",
    notes: "The rules are those of `outages.csv`, applied to the operations of one site. Since format 6.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("site", &site, "the clients' site")
    outage.columns(&column)
  }
}

import Raft

/// A spot instance that its provider took back.
package struct RevocationRow: TraceRow {
  /// When it was gone.
  package var at: Instant
  /// When its node was told; nil when the kill came unannounced.
  package var noticed: Instant?
  /// The pool that the instance came from.
  package var market: String
  /// Its node.
  package var node: String
  /// What the node was there for.
  package var role: NodeRole
  /// Its site.
  package var site: String
  /// Why the provider took it back.
  package var cause: String
  /// The market's price at that moment, in billionths of a US dollar per hour.
  package var price: Int64
  /// How long the instance had lived.
  package var age: TimeSpan
  /// What the node was doing.
  package var activity: String
  /// When its rebalance recommendation came; nil when there was none.
  package var rebalance: Instant?

  /// Makes a row.
  package init(
    at: Instant, noticed: Instant?, market: String, node: String, role: NodeRole, site: String, cause: String,
    price: Int64, age: TimeSpan, activity: String, rebalance: Instant? = nil
  ) {
    self.at = at
    self.noticed = noticed
    self.market = market
    self.node = node
    self.role = role
    self.site = site
    self.cause = cause
    self.price = price
    self.age = age
    self.activity = activity
    self.rebalance = rebalance
  }

  /// The columns of `revocations.csv`.
  package static let schema = TraceSchema(
    file: .revocations, row: "a revoked spot instance", notes: "Rows are in order of termination.",
    columns: [
      Column("at_s", .seconds, "when the instance was terminated"),
      Column("noticed_s", .seconds, optional: true, "when its node got the notice; empty if there was none"),
      Column("market", .text, "the pool: instance type and zone, or site where it has no zones"),
      Column("node", .text, "the node"),
      Column("role", .word(NodeRole.self), "the node's role"),
      Column("site", .text, "its site"),
      Column(
        "cause", .text,
        "why it was revoked: `lifetime`, `price`, `trace`, a shock, or `fault`; on real machines, `provider` "
          + "if there was a notice, else `lost`"),
      Column("price_per_hour_usd", .usd, "the market's price at that moment"),
      Column("age_s", .seconds, "the instance's age"),
      Column("activity", .text, "what the node was doing"),
      Column(
        "rebalance_s", .seconds, added: true, "when its rebalance recommendation arrived; empty if there was none"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.runSeconds(at)
    row.runSeconds(noticed)
    row.text(market)
    row.text(node)
    row.word(role)
    row.text(site)
    row.text(cause)
    row.usd(price)
    row.seconds(age)
    row.text(activity)
    row.runSeconds(rebalance)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    at = try row.instant()
    noticed = try row.optionalInstant()
    market = try row.text()
    node = try row.text()
    role = try row.word()
    site = try row.text()
    cause = try row.text()
    price = try row.usd()
    age = try row.span()
    activity = try row.text()
    rebalance = try row.optionalInstant()
  }
}

import Raft

/// A line of a run's bill: an instance's life, or the data that one site sent to another.
package struct CostRow: TraceRow {
  /// What a line is for.
  package enum Kind: String, Hashable, Sendable, CaseIterable {
    /// An instance, from its launch to its end.
    case instance
    /// Data sent from one site to another.
    case transfer
  }

  /// What the line is for.
  package var kind: Kind
  /// The node on the instance, or `site>site` for data.
  package var item: String
  /// The instance's role; nil for data.
  package var role: NodeRole?
  /// The site of the instance, or the one that sent.
  package var site: String
  /// The instance type, or the site that received.
  package var detail: String
  /// `on-demand` or `spot`; nil for data.
  package var market: String?
  /// When the bill began; nil for data.
  package var start: Instant?
  /// When the bill ended; nil for data.
  package var end: Instant?
  /// Who ended the instance; nil for data.
  package var endedBy: String?
  /// The time that is paid for; nil for data.
  package var billed: TimeSpan?
  /// The bytes sent; nil for instances.
  package var bytes: Int?
  /// What it costs, in billionths of a US dollar.
  package var cost: Int64
  /// The instance's availability zone; nil for data, and at a site without zones.
  package var zone: String?
  /// Of data within a site, the bytes that went from one zone to another; nil for other lines.
  package var crossZoneBytes: Int?

  /// Makes a line for an instance.
  package init(
    instance: String, role: NodeRole, site: String, type: String, market: String, start: Instant, end: Instant,
    endedBy: String, billed: TimeSpan, cost: Int64, zone: String? = nil
  ) {
    kind = .instance
    item = instance
    self.role = role
    self.site = site
    detail = type
    self.market = market
    self.start = start
    self.end = end
    self.endedBy = endedBy
    self.billed = billed
    self.zone = zone
    self.cost = cost
  }

  /// Makes a line for data.
  package init(from source: String, to destination: String, bytes: Int, crossZoneBytes: Int? = nil, cost: Int64) {
    kind = .transfer
    item = "\(source)>\(destination)"
    site = source
    detail = destination
    self.bytes = bytes
    self.crossZoneBytes = crossZoneBytes
    self.cost = cost
  }

  /// The columns of `cost.csv`.
  package static let schema = TraceSchema(
    file: .cost, row: "a line item of the bill: one instance's lifetime, or the data that one site sent to another",
    notes: """
      Instances come first, in request order, then transfers by source and destination. The bill is the sum of all \
      rows.
      """,
    columns: [
      Column("kind", .word(Kind.self), "the type of line item"),
      Column("item", .text, "the node on the instance, or `from>to`"),
      Column("role", .word(NodeRole.self), optional: true, "the instance's role"),
      Column("site", .text, "the instance's site, or the source site"),
      Column("detail", .text, "the instance type, or the destination site"),
      Column("market", .text, optional: true, "`on-demand` or `spot`"),
      Column("start_s", .seconds, optional: true, "when billing started"),
      Column("end_s", .seconds, optional: true, "when billing ended"),
      Column("ended_by", .text, optional: true, "`user`, `provider` or `end-of-run`"),
      Column("billed_s", .seconds, optional: true, "the billed time"),
      Column("bytes", .count, optional: true, "the bytes sent"),
      Column("cost_usd", .usd, "the cost"),
      Column("zone", .text, added: true, "the instance's availability zone; empty at a site without zones"),
      Column(
        "cross_zone_bytes", .count, added: true, "for traffic within a site, the billed cross-zone bytes"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.word(kind)
    row.text(item)
    row.word(role)
    row.text(site)
    row.text(detail)
    row.text(market)
    row.runSeconds(start)
    row.runSeconds(end)
    row.text(endedBy)
    row.seconds(billed)
    row.count(bytes)
    row.usd(cost)
    row.text(zone)
    row.count(crossZoneBytes)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    kind = try row.word()
    item = try row.text()
    role = try row.optionalWord()
    site = try row.text()
    detail = try row.text()
    market = try row.optionalText()
    start = try row.optionalInstant()
    end = try row.optionalInstant()
    endedBy = try row.optionalText()
    billed = try row.optionalInstant().map { $0 - .zero }
    bytes = try row.optionalCount()
    cost = try row.usd()
    zone = try row.optionalText()
    crossZoneBytes = try row.optionalCount()
  }
}

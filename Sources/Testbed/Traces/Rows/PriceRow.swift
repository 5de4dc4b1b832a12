import Raft

/// A price of instances, from the moment on at which it held.
package struct PriceRow: TraceRow {
  /// From when on.
  package var at: Instant
  /// The site.
  package var site: String
  /// The instance type.
  package var instance: String
  /// How it is bought: `on-demand` or `spot`.
  package var market: String
  /// The price in billionths of a US dollar per hour.
  package var price: Int64
  /// The availability zone; nil at a site without zones.
  package var zone: String?
  /// Where the price comes from: `spec`, `catalog` or `estimate`; nil in older files.
  package var source: String?

  /// Makes a row.
  package init(
    at: Instant, site: String, instance: String, market: String, price: Int64, zone: String? = nil,
    source: String? = nil
  ) {
    self.at = at
    self.site = site
    self.instance = instance
    self.market = market
    self.price = price
    self.zone = zone
    self.source = source
  }

  /// The columns of `prices.csv`.
  package static let schema = TraceSchema(
    file: .prices, row: "an instance price and the time at which it took effect",
    notes: """
      Rows are in time order. A price applies until the next row with the same site, zone, instance type and \
      market. A run without billing has no rows.
      """,
    columns: [
      Column("at_s", .seconds, "when the price took effect"),
      Column("site", .text, "the site"),
      Column("instance", .text, "the instance type"),
      Column("market", .text, "`on-demand` or `spot`"),
      Column("price_per_hour_usd", .usd, "the hourly price"),
      Column("zone", .text, added: true, "the availability zone; empty at a site without zones"),
      Column("source", .text, added: true, "where the price comes from: `spec`, `catalog` or `estimate`"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.runSeconds(at)
    row.text(site)
    row.text(instance)
    row.text(market)
    row.usd(price)
    row.text(zone)
    row.text(source)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    at = try row.instant()
    site = try row.text()
    instance = try row.text()
    market = try row.text()
    price = try row.usd()
    zone = try row.optionalText()
    source = try row.optionalText()
  }
}

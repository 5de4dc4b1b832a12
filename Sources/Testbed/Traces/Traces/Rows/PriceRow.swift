import Raft

/// An instance price and the time at which it took effect.
package struct PriceRow: TraceRow {
  package var at = Instant.zero
  package var site = ""
  package var instance = ""
  package var market = ""
  /// In billionths of a US dollar per hour.
  package var price: Int64 = 0
  package var zone: String?
  package var source: String?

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

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .prices, row: "an instance price and the time at which it took effect",
    notes: """
      Rows are in time order. A price applies until the next row with the same site, zone, instance type and \
      market. A run without billing has no rows.
      """)

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("at_s", &at, .runClock, "when the price took effect")
    column("site", &site, "the site")
    column("instance", &instance, "the instance type")
    column("market", &market, "`on-demand` or `spot`")
    column("price_per_hour_usd", &price, .nanoUSD, "the hourly price")
    column("zone", &zone, added: true, "the availability zone; empty at a site without zones")
    column("source", &source, added: true, "where the price comes from: `spec`, `catalog` or `estimate`")
  }
}

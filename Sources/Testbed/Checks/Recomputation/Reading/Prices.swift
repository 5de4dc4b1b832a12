import RaftTraces

/// Instance prices from `prices.csv`; each row's price applies from its time on.
struct Prices {
  /// A priced item: an instance type in a zone of a site, on demand or on the spot market.
  struct Item: Hashable {
    var site: String
    var zone: String
    var type: String
    var purchase: String
  }

  private var steps: [Item: [(at: Int64, price: Int64)]] = [:]

  init(path: String) throws {
    let rows = try FieldReader(path: path)
    var order = TimeOrderCheck("at_s")
    while try rows.next() {
      try order.check(rows)
      let item = Item(
        site: try rows.text("site"), zone: try rows.text("zone"), type: try rows.text("instance"),
        purchase: try rows.text("market"))
      steps[item, default: []].append((try rows.number("at_s"), try rows.number("price_per_hour_usd")))
    }
  }

  /// An item's prices, which must be queried in time order; nil if there are none.
  func series(of item: Item) -> Series? { steps[item].map { Series(steps: $0) } }

  /// The prices of one item.
  struct Series {
    fileprivate let steps: [(at: Int64, price: Int64)]
    private var place = 0

    fileprivate init(steps: [(at: Int64, price: Int64)]) { self.steps = steps }

    /// The price at `moment`, in billionths of a US dollar per hour. `moment` must not decrease between calls.
    mutating func price(at moment: Int64) -> Int64 {
      while place + 1 < steps.count, steps[place + 1].at <= moment { place += 1 }
      return steps[place].price
    }
  }
}

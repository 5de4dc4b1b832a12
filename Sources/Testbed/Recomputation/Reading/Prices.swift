import RaftTraces

/// What instances cost, by `prices.csv`: each row is a price that is in force from its moment on.
struct Prices {
  /// What is bought: an instance type in a zone of a site, on demand or on the spot market.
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
        site: try rows.text("site"), zone: try rows.zone(), type: try rows.text("instance"),
        purchase: try rows.text("market"))
      steps[item, default: []].append((try rows.number("at_s"), try rows.number("price_per_hour_usd")))
    }
  }

  /// The prices of an item, to be asked for in the order of time; nil when there are none.
  func series(of item: Item) -> Series? { steps[item].map { Series(steps: $0) } }

  /// The prices of one item.
  struct Series {
    fileprivate let steps: [(at: Int64, price: Int64)]
    private var place = 0

    fileprivate init(steps: [(at: Int64, price: Int64)]) { self.steps = steps }

    /// The price in force at a moment no earlier than the one asked for before, in billionths of a US dollar per hour.
    mutating func price(at moment: Int64) -> Int64 {
      while place + 1 < steps.count, steps[place + 1].at <= moment { place += 1 }
      return steps[place].price
    }
  }
}

extension FieldReader {
  /// Whether `cost.csv` or `prices.csv` is of format 3 or later, which added the column.
  var hasZones: Bool { names.contains("zone") }

  /// The zone of the current row; empty at a site without zones.
  func zone() throws -> String { hasZones ? try text("zone") : "" }
}

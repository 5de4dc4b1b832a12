import RaftBase

/// A record of a spot price history: the pool's price from `time` on.
package struct SpotPriceRecord: Hashable, Sendable {
  /// When the price changed.
  package var time: CalendarTime
  package var pool: PricePool
  /// The price from then on.
  package var price: HourlyRate

  package init(time: CalendarTime, pool: PricePool, price: HourlyRate) {
    self.time = time
    self.pool = pool
    self.price = price
  }
}

/// The scope of a spot price: one instance type and product in one zone.
package struct PricePool: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The default product of a price record.
  package static let usualProduct = "Linux/UNIX"

  package var type: InstanceTypeName
  /// The availability zone, such as `us-east-1b`, or the region of a provider that has one price for all of it.
  package var zone: String
  /// The product, such as `Linux/UNIX`.
  package var product: String

  package init(type: InstanceTypeName, zone: String, product: String = usualProduct) {
    self.type = type
    self.zone = zone
    self.product = product
  }

  /// The zone's region: `us-east-1` for `us-east-1b`, `us-central1` for `us-central1-a`, `eastus` for `eastus`.
  package var region: String {
    let name = zone.dropLast()
    guard zone.last?.isLetter == true, let mark = name.last else { return zone }
    if mark == "-" { return String(name.dropLast()) }
    return mark.isNumber ? String(name) : zone
  }

  /// Orders by zone, type and product.
  package static func < (left: PricePool, right: PricePool) -> Bool {
    (left.zone, left.type, left.product) < (right.zone, right.type, right.product)
  }

  /// The pool in words, such as `c5.large with Linux/UNIX in us-east-1b`.
  package var description: String { "\(type) with \(product) in \(zone)" }
}

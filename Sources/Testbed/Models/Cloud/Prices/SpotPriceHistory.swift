import Raft
import RaftBase

/// A spot price history as providers publish it: price changes for several types, zones and products.
package struct SpotPriceHistory: Hashable, Sendable {
  /// Two prices of one pool at one instant.
  package struct Contradiction: Hashable, Sendable, CustomStringConvertible {
    /// The first record, which is kept.
    package var kept: SpotPriceRecord
    /// The other price.
    package var dropped: HourlyRate

    package var description: String { "\(kept.pool) at \(kept.time): \(kept.price) and \(dropped)" }
  }

  /// The records sorted by time, then pool, without duplicates.
  package let records: [SpotPriceRecord]
  /// The conflicting records of the input, in the same order.
  package let contradictions: [Contradiction]

  /// Creates a history from records in any order, such as those of overlapping pages.
  ///
  /// If several records have the same pool and time, the first wins, because files list the newest first.
  package init(_ given: some Sequence<SpotPriceRecord>) {
    let ordered = given.enumerated().sorted { left, right in
      (left.element.time, left.element.pool, left.offset) < (right.element.time, right.element.pool, right.offset)
    }
    var records: [SpotPriceRecord] = []
    var contradictions: [Contradiction] = []
    for record in ordered.lazy.map(\.element) {
      guard let last = records.last, last.time == record.time, last.pool == record.pool else {
        records.append(record)
        continue
      }
      let contradiction = Contradiction(kept: last, dropped: record.price)
      if last.price != record.price, contradictions.last != contradiction { contradictions.append(contradiction) }
    }
    self.records = records
    self.contradictions = contradictions
  }

  /// The zones for which there is a record of a type and product, in alphabetical order.
  package func zones(of type: InstanceTypeName, product: String = PricePool.usualProduct) -> [String] {
    Set(records.lazy.map(\.pool).filter { $0.type == type && $0.product == product }.map(\.zone)).sorted()
  }

  /// The price of a pool over the time of a run that starts at `origin`, or at the pool's first record.
  ///
  /// A record before `origin` gives the price at the start; if there is none, the first price holds from the start. Nil
  /// when the pool has no record.
  package func series(of pool: PricePool, from origin: CalendarTime? = nil) -> PriceSeries? {
    let own = records.filter { $0.pool == pool }
    guard let first = own.first else { return nil }
    let start = origin ?? first.time
    return PriceSeries(own.map { PriceSeries.Step(at: max(.zero, $0.time - start), value: $0.price) })
  }
}

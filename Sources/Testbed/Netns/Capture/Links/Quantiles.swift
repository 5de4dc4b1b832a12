import Raft

/// Numbers in order, of which quantiles are asked.
struct SortedSample {
  private let values: [Int64]

  /// Sorts numbers.
  init(_ values: [Int64]) { self.values = values.sorted() }

  /// How many there are.
  var count: Int { values.count }
  /// The largest.
  var largest: Int64? { values.last }

  /// How many are above a number, or below it.
  func count(above bound: Int64) -> Int { values.count { $0 > bound } }
  func count(below bound: Int64) -> Int { values.count { $0 < bound } }

  /// The smallest number that at least this share of all does not exceed (the nearest rank); nil without any.
  func quantile(_ share: Double) -> Int64? {
    guard !values.isEmpty else { return nil }
    let rank = Int((share * Double(values.count)).rounded(.up))
    return values[min(max(rank, 1), values.count) - 1]
  }
}

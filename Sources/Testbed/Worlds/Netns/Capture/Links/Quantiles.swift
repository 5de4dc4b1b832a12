import Raft

/// A sorted sample, for computing quantiles.
struct SortedSample {
  private let values: [Int64]

  init(_ values: [Int64]) { self.values = values.sorted() }

  var count: Int { values.count }
  var largest: Int64? { values.last }

  /// The number of values above, or below, a bound.
  func count(above bound: Int64) -> Int { values.count { $0 > bound } }
  func count(below bound: Int64) -> Int { values.count { $0 < bound } }

  /// The nearest-rank quantile: the smallest value that at least `share` of the sample does not exceed; nil if it is
  /// empty.
  func quantile(_ share: Double) -> Int64? {
    guard !values.isEmpty else { return nil }
    let rank = Int((share * Double(values.count)).rounded(.up))
    return values[min(max(rank, 1), values.count) - 1]
  }
}

import RaftBase
import RaftTraces

/// The *p*th percentile of *n* latencies is the ⌈*pn*⌉th smallest. The files' percentiles come from a histogram, with
/// an error below 0.4 %.
enum Percentile {
  /// The percentile's index in *n* sorted latencies; `share` is in thousandths.
  static func rank(_ share: Int, of count: Int) -> Int { max(1, (share * count + 999) / 1_000) - 1 }

  /// The smallest latency at which the cumulative weight reaches `share`; nil if there are no latencies.
  static func value(_ share: Int, of sorted: [WeightedLatency]) -> Int64? {
    var missing = Int64(rank(share, of: Int(sorted.reduce(0) { $0 + $1.weight }))) + 1
    return sorted.first { latency in
      missing -= latency.weight
      return missing <= 0
    }?.value
  }

  /// The allowed error in microseconds: 0.4 %, plus one microsecond for rounding.
  static func tolerance(of exact: Int64) -> Int64 { exact / 250 + 1 }
}

/// A latency that stands for `weight` operations.
struct WeightedLatency: Comparable {
  var value: Int64
  var weight: Int64 = 1

  static func < (left: WeightedLatency, right: WeightedLatency) -> Bool { left.value < right.value }
}

extension FieldReader {
  /// Requires a column to match a percentile, or to be empty if there are no latencies.
  func expect(_ name: String, percentile share: Int, of sorted: [WeightedLatency], by source: String) throws {
    guard let exact = Percentile.value(share, of: sorted) else { return try expect(name, nil, by: source) }
    if let found = try optional(name), (found - exact).magnitude <= Percentile.tolerance(of: exact).magnitude { return }
    throw try difference(name, expected: "\(FixedDecimals.text(exact, decimals: 3)) within 0.4 %", by: source)
  }
}

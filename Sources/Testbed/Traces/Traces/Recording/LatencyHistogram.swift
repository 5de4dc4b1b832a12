import Raft

/// Counts of latencies in buckets whose width is at most 1/128 of their values, as in HdrHistogram.
///
/// Values below 256 ns have a bucket each; above, every power of two is cut into 128 buckets. A percentile is the
/// middle of its bucket, so it is off by less than 0.4 %; the smallest and the largest value are exact. The table
/// grows with the largest value: ten seconds need 27 KiB, a day 40 KiB.
package struct LatencyHistogram: Hashable, Sendable {
  /// How many values were recorded.
  package private(set) var count: Int = 0
  private var smallest: Int64 = .max
  private var largest: Int64 = 0
  private var counts: [Int] = []

  package init() {}

  /// The largest value; nil when there is none.
  package var max: TimeSpan? { count == 0 ? nil : TimeSpan(nanoseconds: largest) }

  /// Adds a value; a negative one counts as zero.
  package mutating func add(_ span: TimeSpan, weight: Int = 1) { record(span, weight: weight) }

  /// Adds a value; a negative one counts as zero.
  @inline(__always)
  mutating func record(_ span: TimeSpan, weight: Int = 1) {
    let value = Swift.max(span.nanoseconds, 0)
    let bucket = LatencyHistogram.bucket(of: value)
    if bucket >= counts.count { grow(bucket) }
    counts[bucket] += weight
    count += weight
    smallest = min(smallest, value)
    largest = Swift.max(largest, value)
  }

  /// Adds all values of another histogram, `factor` times; each bucket is rounded.
  package mutating func merge(_ other: LatencyHistogram, times factor: Double = 1) {
    guard other.count > 0, factor > 0 else { return }
    let buckets = LatencyHistogram.bucket(of: other.smallest)...LatencyHistogram.bucket(of: other.largest)
    if buckets.upperBound >= counts.count { grow(buckets.upperBound) }
    for bucket in buckets where other.counts[bucket] > 0 {
      let added = Swift.max(1, Int(Double(other.counts[bucket]) * factor + 0.5))
      counts[bucket] += added
      count += added
    }
    smallest = min(smallest, other.smallest)
    largest = Swift.max(largest, other.largest)
  }

  /// Removes all values and keeps the capacity.
  package mutating func removeAll() {
    guard count > 0 else { return }
    for bucket in LatencyHistogram.bucket(of: smallest)...LatencyHistogram.bucket(of: largest) { counts[bucket] = 0 }
    count = 0
    smallest = .max
    largest = 0
  }

  /// The smallest value that at least `perMille` thousandths of all values do not exceed; nil when there is none.
  package func percentile(perMille: Int) -> TimeSpan? {
    percentiles(perMille: [perMille])?[0]
  }

  /// Several percentiles, in ascending order, in one pass.
  func percentiles(perMille: [Int]) -> [TimeSpan]? {
    let (whole, rest) = count.quotientAndRemainder(dividingBy: 1_000)
    return values(atRanks: perMille.lazy.map { whole * $0 + (rest * $0 + 999) / 1_000 })
  }

  /// The percentile at a share, which is clamped to 0 ... 1.
  func quantile(_ share: Double) -> TimeSpan? {
    values(atRanks: [min(count, Int((share * Double(count)).rounded(.up)))])?[0]
  }

  /// How many values lie in higher buckets.
  func count(above span: TimeSpan) -> Int {
    counts.dropFirst(LatencyHistogram.bucket(of: span.nanoseconds) + 1).reduce(0, +)
  }

  private func values(atRanks ranks: some Collection<Int>) -> [TimeSpan]? {
    guard count > 0 else { return nil }
    var found: [TimeSpan] = []
    found.reserveCapacity(ranks.count)
    var passed = 0
    var bucket = LatencyHistogram.bucket(of: smallest) - 1
    for rank in ranks {
      while passed < Swift.max(1, rank) {
        bucket += 1
        passed += counts[bucket]
      }
      let middle = LatencyHistogram.middle(of: bucket)
      found.append(TimeSpan(nanoseconds: min(Swift.max(middle, smallest), largest)))
    }
    return found
  }

  /// The percentiles of a window's row; nil when there is no value.
  var row: LatencyWindowRow.Percentiles? {
    guard let spans = percentiles(perMille: [500, 900, 950, 990, 999]), let max else { return nil }
    return .init(p50: spans[0], p90: spans[1], p95: spans[2], p99: spans[3], p999: spans[4], max: max)
  }

  /// The `histogram` of a window's row, whose buckets each join eight of these; nil when there is no value.
  var text: String? {
    guard count > 0 else { return nil }
    var text = ""
    for joined in LatencyHistogram.bucket(of: smallest) / 8...LatencyHistogram.bucket(of: largest) / 8 {
      let sum = counts[8 * joined..<8 * joined + 8].reduce(0, +)
      if sum > 0 { text += "\(text.isEmpty ? "" : " ")\(joined)x\(sum)" }
    }
    return text
  }

  @inline(never)
  private mutating func grow(_ bucket: Int) {
    let size = (bucket / 128 + 1) * 128
    counts.append(contentsOf: repeatElement(0, count: size - counts.count))
  }

  @inline(__always)
  static func bucket(of value: Int64) -> Int {
    guard value >= 256 else { return Int(value) }
    let shift = 56 - value.leadingZeroBitCount
    return shift * 128 + Int(value >> Int64(shift))
  }

  static func middle(of bucket: Int) -> Int64 {
    guard bucket >= 256 else { return Int64(bucket) }
    let shift = bucket / 128 - 1
    return Int64(bucket - shift * 128) << Int64(shift) + (1 << Int64(shift - 1))
  }
}

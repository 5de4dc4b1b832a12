import Raft

/// The metrics of a sampled run that have a standard error, by their names in the manifest.
package enum EstimatedMetric: String, Hashable, Sendable, CaseIterable {
  case operations
  case goodput = "goodput_per_s"
  case withinSLO = "within_slo_ratio"
  case unavailable = "unavailable_ms"
  case p50 = "p50_ms"
  case p95 = "p95_ms"
  case p99 = "p99_ms"
  case readP50 = "read_p50_ms"
  case readP95 = "read_p95_ms"
  case readP99 = "read_p99_ms"
  case writeP50 = "write_p50_ms"
  case writeP95 = "write_p95_ms"
  case writeP99 = "write_p99_ms"
}

/// Standard errors by the method of random groups.
///
/// Every steady window is cut into ``count`` equal parts. Replicate *r* estimates the whole run from part *r* of every window
/// and from all that has weight 1. The standard error is the replicates' standard deviation over the root of their number.
struct RandomGroups: Sendable {
  static let count = 8

  private struct Sample: Sendable {
    var offered = 0
    var good = 0
    var reads = LatencyHistogram()
    var writes = LatencyHistogram()
  }

  /// The parts of the windows, and last what has weight 1.
  private var samples = [Sample](repeating: Sample(), count: count + 1)

  /// `latency` is nil for an operation that did not succeed.
  mutating func record(
    intended: Instant, in window: RunClock.SteadyWindow?, latency: TimeSpan?, isRead: Bool, isGood: Bool
  ) {
    let part = window.map { (intended - $0.start).nanoseconds * Int64(Self.count) / ($0.end - $0.start).nanoseconds }
    let (index, weight) = (Int(part ?? Int64(Self.count)), window.map { $0.weight * Self.count } ?? 1)
    samples[index].offered += weight
    if isGood { samples[index].good += weight }
    guard let latency else { return }
    if isRead {
      samples[index].reads.record(latency, weight: weight)
    } else {
      samples[index].writes.record(latency, weight: weight)
    }
  }

  /// `outages` do not overlap, and are in simulated time. A metric that some replicate lacks has no standard error.
  func standardErrors(measured: TimeSpan, outages: [OutageDetector.Interval], clock: RunClock)
    -> [EstimatedMetric: Double]
  {
    let unavailable = Self.milliseconds(of: outages, inPartsOf: clock)
    let replicates = (0..<Self.count).map { part in
      var metrics = metrics(of: samples[part], measured: measured)
      metrics[.unavailable] = unavailable[part]
      return metrics
    }
    var errors: [EstimatedMetric: Double] = [:]
    for metric in EstimatedMetric.allCases {
      let values = replicates.compactMap { $0[metric] }
      guard values.count == Self.count else { continue }
      let mean = values.reduce(0, +) / Double(Self.count)
      let squares = values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
      errors[metric] = (squares / Double(Self.count * (Self.count - 1))).squareRoot()
    }
    return errors
  }

  private func metrics(of part: Sample, measured: TimeSpan) -> [EstimatedMetric: Double] {
    var sample = samples[Self.count]
    (sample.offered, sample.good) = (sample.offered + part.offered, sample.good + part.good)
    sample.reads.merge(part.reads)
    sample.writes.merge(part.writes)
    var all = sample.reads
    all.merge(sample.writes)
    var metrics: [EstimatedMetric: Double] = [.operations: Double(sample.offered)]
    if measured > .zero { metrics[.goodput] = Double(sample.good) / measured.seconds }
    if sample.offered > 0 { metrics[.withinSLO] = Double(sample.good) / Double(sample.offered) }
    let percentiles: [(LatencyHistogram, [EstimatedMetric])] = [
      (all, [.p50, .p95, .p99]), (sample.reads, [.readP50, .readP95, .readP99]),
      (sample.writes, [.writeP50, .writeP95, .writeP99]),
    ]
    for (histogram, names) in percentiles {
      for (name, span) in zip(names, histogram.percentiles(perMille: [500, 950, 990]) ?? []) {
        metrics[name] = span.seconds * 1e3
      }
    }
    return metrics
  }

  /// What the outages in each part of the windows stand for. Outages of weight 1 are the same in all replicates.
  private static func milliseconds(of outages: [OutageDetector.Interval], inPartsOf clock: RunClock) -> [Double] {
    var sums = [Double](repeating: 0, count: count)
    for outage in outages {
      var start = outage.start
      while start < outage.end {
        let end = min(outage.end, clock.border(after: start))
        defer { start = end }
        guard let window = clock.window(at: start) else { continue }
        let length = (window.end - window.start).seconds
        let (from, to) = ((start - window.start).seconds / length, (end - window.start).seconds / length)
        for part in 0..<count {
          let covered = min(to * Double(count), Double(part + 1)) - max(from * Double(count), Double(part))
          sums[part] += max(0, covered) * length * Double(window.weight) * 1e3
        }
      }
    }
    return sums
  }
}

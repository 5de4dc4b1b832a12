import Raft

/// Standard errors and intervals for the summary of a sampled run.
struct ErrorEstimator: Sendable {
  /// Weighted counts.
  private struct Group: Sendable {
    var offered = 0.0
    var good = 0.0
    var reads = LatencyHistogram()
    var writes = LatencyHistogram()

    var all: LatencyHistogram {
      var all = reads
      all.merge(writes)
      return all
    }
  }

  private struct Weights: Sendable {
    var sum = 0.0
    var sumOfSquares = 0.0

    /// The weight of the record that stands for a random operation of the run.
    var typical: Double { sum > 0 ? sumOfSquares / sum : 0 }

    mutating func add(_ weight: Double) {
      sum += weight
      sumOfSquares += weight * weight
    }
  }

  /// A narrow interval reaches at most this share of its estimate to either side, or for SLO misses this share of all operations.
  private static let narrow = (relative: 0.1, misses: 0.000_5)

  /// Bundles fill a node's batches differently, which changes its capacity by up to this share.
  private static let capacityError = 0.01

  private let method: RandomGroups
  private let settings: RecorderSettings
  private let resolution: TimeSpan
  private var groups = RandomGroups.indices.map { _ in Group() }
  private var weights = (all: Weights(), reads: Weights(), writes: Weights())
  /// The operations whose latency is within the resolution of their SLO.
  private var borderline = 0.0
  /// The operations that were never sent.
  private var shed = 0.0

  init(_ settings: RecorderSettings, clock: RunClock) {
    method = RandomGroups(clock: clock)
    self.settings = settings
    resolution = settings.weights?.resolution ?? .zero
  }

  /// `latency` is nil for an operation that did not succeed.
  mutating func record(group: Int, weight: Int, latency: TimeSpan?, isRead: Bool, isGood: Bool) {
    groups[group].offered += Double(weight)
    weights.all.add(Double(weight))
    if isGood { groups[group].good += Double(weight) }
    guard let latency else { return }
    if isRead {
      groups[group].reads.record(latency, weight: weight)
      weights.reads.add(Double(weight))
    } else {
      groups[group].writes.record(latency, weight: weight)
      weights.writes.add(Double(weight))
    }
    if let bound = isRead ? settings.objective.read : settings.objective.write,
      abs((latency - bound).nanoseconds) < resolution.nanoseconds
    {
      borderline += Double(weight)
    }
  }

  /// Counts a recorded operation as never sent.
  mutating func recordShed(weight: Int) { shed += Double(weight) }

  /// `outages` do not overlap, and are in simulated time, like `end`.
  func estimates(measured: TimeSpan, outages: [OutageDetector.Interval], end: Instant) -> [EstimatedMetric: Estimate] {
    var estimates: [EstimatedMetric: Estimate] = [
      .operations: count(groups.map(\.offered)),
      .unavailable: unavailability(outages, end: end).widened(by: 0, upTo: measured.seconds).scaled(by: 1e3),
    ]
    if measured > .zero {
      estimates[.goodput] = count(groups.map(\.good)).widened(by: doubtful).scaled(by: 1 / measured.seconds)
    }
    if weights.all.sum > 0 {
      estimates[.withinSLO] = share(groups.map { ($0.offered - $0.good, $0.offered) }, weight: weights.all.typical)
        .scaled(by: -1, offset: 1).widened(by: doubtful / weights.all.sum, upTo: 1)
    }
    let kinds: [([LatencyHistogram], Weights, [EstimatedMetric])] = [
      (groups.map(\.all), weights.all, [.p50, .p95, .p99]),
      (groups.map(\.reads), weights.reads, [.readP50, .readP95, .readP99]),
      (groups.map(\.writes), weights.writes, [.writeP50, .writeP95, .writeP99]),
    ]
    for (histograms, weights, metrics) in kinds {
      for (metric, level) in zip(metrics, [0.5, 0.95, 0.99]) {
        estimates[metric] = quantile(level, of: histograms, weight: weights.typical)?.scaled(by: 1e3)
      }
    }
    return estimates
  }

  /// The operations that weights may have put on the wrong side of the SLO.
  private var doubtful: Double {
    guard resolution > .zero else { return 0 }
    return borderline + min(shed, Self.capacityError * groups.reduce(0) { $0 + $1.good })
  }

  /// Whether the intervals of SLO misses and of each p99 would be narrow if their variance were scaled. Transients do not count,
  /// since longer windows do not reduce their variance.
  func areNarrow(varianceScale scale: Double) -> Bool {
    guard weights.all.sum > 0 else { return true }
    func margin(_ parts: [(events: Double, all: Double)], floor: Double = 0) -> Double {
      let (events, all) = parts.reduce((0.0, 0.0)) { ($0.0 + $1.events, $0.1 + $1.all) }
      let variance = method.windowVariance(of: parts.map { $0.events - $0.all * events / all }) / (all * all)
      return Estimate.studentT * (max(variance, floor) * scale).squareRoot()
    }
    let misses = groups.reduce(0) { $0 + $1.offered - $1.good } / weights.all.sum
    let unseen = 3 * weights.all.typical / weights.all.sum * scale
    guard
      margin(groups.map { ($0.offered - $0.good, $0.offered) }) + unseen
        <= max(Self.narrow.relative * misses, Self.narrow.misses)
    else { return false }
    return [(groups.map(\.reads), weights.reads), (groups.map(\.writes), weights.writes)].allSatisfy {
      histograms, weights in
      let all = histograms.reduce(into: LatencyHistogram()) { $0.merge($1) }
      guard let p99 = all.quantile(0.99) else { return true }
      let margin = margin(
        histograms.map { (Double($0.count(above: p99)), Double($0.count)) },
        floor: 0.99 * 0.01 * weights.typical / weights.sum)
      return margin < 0.01
        && [0.99 - margin, 0.99 + margin].compactMap { all.quantile($0) }.allSatisfy {
          abs(($0 - p99).seconds) <= Self.narrow.relative * p99.seconds
        }
    }
  }

  private func count(_ parts: [Double]) -> Estimate {
    Estimate(total: parts.reduce(0, +), variance: method.variance(of: parts), rareEvent: weights.all.typical)
  }

  /// A ratio estimate, linearised.
  private func share(_ parts: [(events: Double, all: Double)], weight: Double) -> Estimate {
    let (events, all) = parts.reduce((0.0, 0.0)) { ($0.0 + $1.events, $0.1 + $1.all) }
    let variance = method.variance(of: parts.map { $0.events - $0.all * events / all })
    return Estimate(total: events, variance: variance, rareEvent: weight).scaled(by: 1 / all)
  }

  /// Woodruff's interval, in seconds: that of the share above the quantile, mapped back through the distribution. Unlike the
  /// spread of the groups' own quantiles, it spans a gap in the distribution.
  private func quantile(_ level: Double, of histograms: [LatencyHistogram], weight: Double) -> Estimate? {
    let all = histograms.reduce(into: LatencyHistogram()) { $0.merge($1) }
    guard let value = all.quantile(level) else { return nil }
    let above = share(histograms.map { (Double($0.count(above: value)), Double($0.count)) }, weight: weight)
    // Ties in the quantile's bucket can hide all variance.
    let binomial = (level * (1 - level) * weight / Double(all.count)).squareRoot()
    let margin = Estimate.studentT * max(above.standardError, binomial)
    guard let low = all.quantile(level - margin), let high = all.quantile(level + margin) else { return nil }
    // Only the clients' deadline bounds a tail that the sample is too small for.
    let upper = level + margin < 1 ? high : max(high, settings.horizon)
    let bucket = value.seconds / 128
    let error = ((high - low).seconds / 2 + bucket) / Estimate.studentT
    return Estimate(standardError: error, interval: low.seconds...upper.seconds).widened(
      by: bucket + resolution.seconds)
  }

  /// In seconds.
  private func unavailability(_ outages: [OutageDetector.Interval], end: Instant) -> Estimate {
    let clock = method.clock
    var parts = groups.map { _ in 0.0 }
    for outage in outages {
      var start = outage.start
      while start < outage.end {
        let group = method.group(at: start)
        parts[group.index] += (min(group.end, outage.end) - start).seconds * Double(clock.weight(at: start))
        start = group.end
      }
    }
    let meanWeight = clock.run(end).seconds / max(end.seconds, 1e-9)
    return Estimate(
      total: parts.reduce(0, +), variance: method.variance(of: parts),
      rareEvent: settings.outageThreshold.seconds * meanWeight)
  }
}

import Raft
import RaftWorkload

/// When the offered load changes: at the start of each phase, and where a rate trace has moved by more than
/// `sampling.load_change` since the last change.
///
/// A recorded trace moves that much every second. So with `sampling: auto`, its noise is part of the steady state, and only a new
/// level or an outlier is a change.
package struct LoadChanges {
  /// In order.
  package let times: [Instant]
  /// The longest step of a noisy trace; zero without one.
  package private(set) var noiseStep = TimeSpan.zero

  package init(_ spec: ExperimentSpec, _ sampling: Sampling) {
    var changes: Set<Instant> = []
    for (index, phase) in spec.workload.enumerated() {
      let start = Instant.zero + phase.load.start
      let end = Instant.zero + (index + 1 < spec.workload.count ? spec.workload[index + 1].load.start : spec.duration)
      changes.insert(start)
      for case .trace(let all) in phase.sites.map(phase.arrival(at:)) {
        let points = Array(all.prefix { start + $0.time < end })
        let noise = sampling.isAutomatic ? TraceNoise(points, above: sampling.loadChange) : nil
        let moves = noise?.changes(in: points) ?? Self.moves(in: points.map(\.rate), beyond: sampling.loadChange)
        changes.formUnion(moves.map { start + points[$0].time })
        noiseStep = max(noiseStep, noise?.step ?? .zero)
      }
    }
    times = changes.sorted()
  }

  /// The indices at which the rate differs from that at the last such index by more than the relative `threshold`.
  fileprivate static func moves(in rates: [Double], beyond threshold: Double) -> [Int] {
    var reference = 0.0
    return rates.indices.filter { index in
      guard abs(rates[index] - reference) > threshold * reference else { return false }
      reference = rates[index]
      return true
    }
  }
}

/// The variation of a rate trace from one short step to the next.
private struct TraceNoise {
  /// Longer steps are steady states of their own.
  static let longestStep = TimeSpan.seconds(10)
  /// The level is the median of this many steps on either side, which preserves the position of a jump.
  static let reach = 15
  /// An outlier is this many standard deviations from the level.
  static let outlier = 4.0
  /// With this bound, a doubling of the load is never noise.
  static let largestDeviation = 0.25

  /// The median length of a step.
  let step: TimeSpan
  /// The standard deviation, as a share of the level.
  private let deviation: Double
  private let threshold: Double

  /// Nil if the trace has no noise that would exceed `threshold`.
  init?(_ points: [RatePoint], above threshold: Double) {
    guard points.count > 4 * Self.reach else { return nil }
    step = Self.median(zip(points.dropFirst(), points).map { $0.time - $1.time })
    let jumps = zip(points.dropFirst(), points).map { abs($0.rate - $1.rate) / max(($0.rate + $1.rate) / 2, 1e-9) }
    // The median distance of two normal draws is 0.954 standard deviations.
    deviation = min(Self.median(jumps) / 0.954, Self.largestDeviation)
    self.threshold = threshold
    guard step <= Self.longestStep, deviation * Self.outlier > threshold else { return nil }
  }

  func changes(in points: [RatePoint]) -> [Int] {
    let levels = points.indices.map {
      Self.median(points[($0 - Self.reach..<$0 + Self.reach + 1).clamped(to: points.indices)].map(\.rate))
    }
    let exceptions = points.indices.filter { index in
      abs(points[index].rate - levels[index]) >= Self.outlier * deviation * levels[index]
        && points[index].rate != levels[index]
        || index + 1 == points.count || points[index + 1].time - points[index].time > Self.longestStep
    }
    // One deviation is three standard errors of the difference of two levels.
    return LoadChanges.moves(in: levels, beyond: max(threshold, deviation))
      + exceptions.flatMap { [$0, min($0 + 1, points.count - 1)] }
  }

  private static func median<Value: Comparable>(_ values: [Value]) -> Value { values.sorted()[values.count / 2] }
}

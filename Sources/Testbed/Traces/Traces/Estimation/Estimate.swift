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
  case cost = "cost_usd"
}

/// How far a full run's value of a metric may be from a sampled run's.
struct Estimate: Sendable {
  /// The 97.5th percentile of Student's t distribution for ``RandomGroups/count`` groups.
  static let studentT = 2.365

  var standardError: Double
  /// The 95 % interval.
  var interval: ClosedRange<Double>

  init(standardError: Double, interval: ClosedRange<Double>) {
    (self.standardError, self.interval) = (standardError, interval)
  }

  /// The estimate of a total that cannot be negative.
  ///
  /// `rareEvent` is what one more event in the sample would add. It keeps the error above zero, and bounds what was never
  /// seen by the rule of three.
  init(total: Double, variance: Double, rareEvent: Double = 0) {
    standardError = (variance + rareEvent * rareEvent).squareRoot()
    let spread = Self.studentT * variance.squareRoot()
    interval = max(0, total - Self.studentT * standardError)...total + spread + 3 * rareEvent
  }

  /// The estimate of `offset + factor * self`.
  func scaled(by factor: Double, offset: Double = 0) -> Estimate {
    let (one, other) = (offset + factor * interval.lowerBound, offset + factor * interval.upperBound)
    return Estimate(standardError: abs(factor) * standardError, interval: min(one, other)...max(one, other))
  }

  /// Allows for a bias of up to `margin` in either direction.
  func widened(by margin: Double, upTo limit: Double = .infinity) -> Estimate {
    let wide = interval.lowerBound - margin...interval.upperBound + margin
    return Estimate(standardError: standardError, interval: wide.clamped(to: 0...limit))
  }
}

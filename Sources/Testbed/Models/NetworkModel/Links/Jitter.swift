import Raft

/// The distribution of a random addition to a link's one-way delay. ``JitterProcess`` says when it is drawn.
///
/// A draw is never negative. It is rounded to the nanosecond and capped at ``longest``.
package enum Jitter: Hashable, Sendable {
  /// None: every packet takes the link's delay.
  case none
  /// The absolute value of a normal draw with mean zero, whose own mean is `deviation · √(2/π)`.
  case normal(deviation: TimeSpan)
  /// A lognormal draw: `median · exp(sigma · N(0, 1))`, with mean `median · exp(sigma² / 2)`.
  case lognormal(median: TimeSpan, sigma: Double)
  /// A gamma draw with mean `shape · scale` and variance `shape · scale²`.
  case gamma(shape: Double, scale: TimeSpan)
  /// A Pareto (Lomax) draw: `scale · (U^(-1/shape) - 1)`, heavy-tailed, with mean `scale / (shape - 1)`.
  case pareto(shape: Double, scale: TimeSpan)
  /// A gamma draw for a link whose delay is a measured mean, and so includes the draws' mean already: see ``offset``.
  case centred(shape: Double, scale: TimeSpan)

  /// The longest draw: one minute. Only heavy tails ever reach this cap.
  package static let longest = TimeSpan.seconds(60)

  /// The mean of the uncapped draws; nil when it is infinite (Pareto with a shape of at most 1).
  package var mean: TimeSpan? {
    switch self {
    case .none: .zero
    case .normal(let deviation): Self.span(Double(deviation.nanoseconds) * (2 / Double.pi).squareRoot())
    case .lognormal(let median, let sigma): Self.span(Double(median.nanoseconds) * exponential(sigma * sigma / 2))
    case .gamma(let shape, let scale), .centred(let shape, let scale): Self.span(Double(scale.nanoseconds) * shape)
    case .pareto(let shape, let scale): shape > 1 ? Self.span(Double(scale.nanoseconds) / (shape - 1)) : nil
    }
  }

  /// What is subtracted from the link's delay before a draw is added.
  package var offset: TimeSpan { if case .centred = self { mean ?? .zero } else { .zero } }

  /// The 99th percentile; for a gamma distribution, an estimate that errs upwards.
  package var tail: TimeSpan {
    let span =
      switch self {
      case .none: TimeSpan.zero
      case .normal(let deviation): Self.span(Double(deviation.nanoseconds) * 2.576)
      case .lognormal(let median, let sigma): Self.span(Double(median.nanoseconds) * exponential(2.326 * sigma))
      case .gamma(let shape, let scale), .centred(let shape, let scale):
        Self.span(Double(scale.nanoseconds) * (shape + 2.326 * shape.squareRoot() + 1.5))
      case .pareto(let shape, let scale): Self.span(Double(scale.nanoseconds) * (exponential(4.605 / shape) - 1))
      }
    return min(span, Self.longest)
  }

  /// The jitter of a link whose delay is multiplied. A measured one belongs to the delay that it was measured with.
  package func withDelay(times factor: Double) -> Jitter {
    guard case .centred(let shape, let scale) = self else { return self }
    return factor > 0 ? .centred(shape: shape, scale: Self.span(Double(scale.nanoseconds) * factor)) : .none
  }

  /// Draws a delay in 0 ... ``longest``.
  package func sample(_ random: inout RandomSource) -> TimeSpan {
    let nanoseconds: Double
    switch self {
    case .none: return .zero
    case .normal(let deviation): nanoseconds = abs(random.nextNormal()) * Double(deviation.nanoseconds)
    case .lognormal(let median, let sigma):
      nanoseconds = Double(median.nanoseconds) * exponential(sigma * random.nextNormal())
    case .gamma(let shape, let scale), .centred(let shape, let scale):
      nanoseconds = random.nextGamma(shape: shape) * Double(scale.nanoseconds)
    case .pareto(let shape, let scale):
      nanoseconds = Double(scale.nanoseconds) * (random.nextPower(-1 / shape) - 1)
    }
    // This form also maps NaN to zero.
    guard nanoseconds > 0 else { return .zero }
    // Avoids `rounded()`, which calls into the C library.
    return nanoseconds < Double(Self.longest.nanoseconds)
      ? TimeSpan(nanoseconds: Int64(nanoseconds + 0.5)) : Self.longest
  }

  /// What is wrong with the parameters, or nil.
  ///
  /// Spans lie in 0 ... ``longest``, `sigma` in 0 ... 10, a shape in 0.01 ... 1,000,000.
  var fault: String? {
    func isSpan(_ span: TimeSpan) -> Bool { span >= .zero && span <= Self.longest }
    func isShape(_ shape: Double) -> Bool { shape >= 0.01 && shape <= 1_000_000 }
    switch self {
    case .none: return nil
    case .normal(let deviation):
      return isSpan(deviation) ? nil : "a normal jitter's deviation must lie in 0s ... \(Self.longest)"
    case .lognormal(let median, let sigma):
      if !isSpan(median) { return "a lognormal jitter's median must lie in 0s ... \(Self.longest)" }
      return sigma >= 0 && sigma <= 10 ? nil : "a lognormal jitter's sigma must lie in 0 ... 10"
    case .gamma(let shape, let scale), .pareto(let shape, let scale), .centred(let shape, let scale):
      if !isSpan(scale) { return "a jitter's scale must lie in 0s ... \(Self.longest)" }
      return isShape(shape) ? nil : "a jitter's shape must lie in 0.01 ... 1000000"
    }
  }

  /// Converts nanoseconds to a span, saturating at 292 years.
  private static func span(_ nanoseconds: Double) -> TimeSpan {
    TimeSpan(nanoseconds: nanoseconds < 9e18 ? Int64(nanoseconds.rounded()) : .max)
  }
}

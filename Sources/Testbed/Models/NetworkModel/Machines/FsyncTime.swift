import Raft

/// How long a durable write takes, whatever its size: a constant, or a floor plus a lognormal draw.
package struct FsyncTime: Hashable, Sendable {
  /// The standard normal quantiles of the two percentiles.
  private static let quantiles = (p99: 2.326_348, p999: 3.090_232)
  /// With a heavier tail, the cap on the draws would lower their mean.
  private static let sigmas = 0.01...2.5

  package let mean: TimeSpan
  /// Nil for a constant.
  package let tail: Tail?
  /// The lognormal's median, and the floor, in nanoseconds.
  private var median = 0.0
  private var floor = 0.0
  private var sigma = 0.0

  package struct Tail: Hashable, Sendable {
    package let p99: TimeSpan
    package let p999: TimeSpan
  }

  package init(constant: TimeSpan) { (mean, tail) = (constant, nil) }

  /// The distribution with this mean and these percentiles; nil if there is none.
  package init?(mean: TimeSpan, p99: TimeSpan, p999: TimeSpan) {
    func excess(at quantile: Double, _ sigma: Double) -> Double {
      exponential(quantile * sigma) - exponential(sigma * sigma / 2)
    }
    func steepness(_ sigma: Double) -> Double {
      excess(at: Self.quantiles.p999, sigma) / excess(at: Self.quantiles.p99, sigma)
    }
    let wanted = (p999 - mean).seconds / (p99 - mean).seconds
    var (low, high) = (Self.sigmas.lowerBound, Self.sigmas.upperBound)
    guard p99 > mean, (steepness(low)...steepness(high)).contains(wanted) else { return nil }
    while high - low > 1e-9 {
      if steepness((low + high) / 2) < wanted { low = (low + high) / 2 } else { high = (low + high) / 2 }
    }
    (self.mean, tail, sigma) = (mean, Tail(p99: p99, p999: p999), low)
    median = Double((p99 - mean).nanoseconds) / excess(at: Self.quantiles.p99, sigma)
    floor = Double(mean.nanoseconds) - median * exponential(sigma * sigma / 2)
    guard floor >= 0 else { return nil }
  }

  /// The time of one write, at most ten times the 99.9th percentile. A constant draws no random number.
  @inline(__always)
  package func draw(_ random: inout RandomSource) -> TimeSpan { tail == nil ? mean : time(at: random.nextNormal()) }

  /// What is left of the write that is in flight at a random moment, if that began at most `age` ago. A long write is more likely
  /// to be met.
  package func drawRemainder(age: TimeSpan, _ random: inout RandomSource) -> TimeSpan {
    for _ in 0..<8 {
      var whole = mean
      if tail != nil {
        // Weighting a lognormal draw by its value shifts it by sigma standard deviations.
        let isInFloor = random.nextBool(probability: floor / Double(mean.nanoseconds))
        whole = time(at: random.nextNormal() + (isInFloor ? 0 : sigma))
      }
      let remainder = TimeSpan.nanoseconds(Int64(Double(whole.nanoseconds) * random.nextUnit()))
      if whole - remainder <= age { return remainder }
    }
    // It has only just begun.
    return draw(&random)
  }

  private func time(at quantile: Double) -> TimeSpan {
    .nanoseconds(Int64(min(floor + median * exponential(sigma * quantile), 10 * Double(tail?.p999.nanoseconds ?? 0))))
  }
}

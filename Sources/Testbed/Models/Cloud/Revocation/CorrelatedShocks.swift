import Raft
import RaftNetworkModel

/// `correlated`: shocks that revoke several instances together, on top of any other model.
///
/// Our own model, based on measured co-interruptions: three Poisson processes, one per region (site), one per pool
/// (market) and one per instance. Markets of one site whose models have equal region shocks share them, which
/// correlates their losses. A shock is the provider's decision: victims are chosen and notified then, and are killed
/// after their market's rebalance and notice lead times.
package struct CorrelatedShocks: Hashable, Sendable {
  /// Shocks that choose victims among all instances of a region, or nil for none.
  package var region: Shock?
  /// Shocks that choose victims within one pool, or nil for none.
  package var pool: Shock?
  /// The mean time until a given instance is revoked by a shock of its own, or nil for none.
  package var instance: TimeSpan?

  package init(region: Shock? = nil, pool: Shock? = nil, instance: TimeSpan? = nil) {
    self.region = region
    self.pool = pool
    self.instance = instance
  }

  var fault: String? {
    if let fault = region?.fault { return "region shocks: \(fault)" }
    if let fault = pool?.fault { return "pool shocks: \(fault)" }
    if let instance, let fault = ExponentialLifetime(mean: instance).fault { return "instance shocks: \(fault)" }
    return nil
  }
}

/// A process of shocks to a region or a pool.
package struct Shock: Hashable, Sendable {
  /// The mean time between shocks, which form a Poisson process.
  package var interval: TimeSpan
  /// How many of the running instances a shock revokes.
  package var severity: Severity
  /// The mean of the exponentially distributed time for which affected pools have no capacity after a shock; zero for
  /// none.
  package var drought: TimeSpan

  package init(interval: TimeSpan, severity: Severity = .observed, drought: TimeSpan = .zero) {
    self.interval = interval
    self.severity = severity
    self.drought = drought
  }

  var fault: String? {
    if let fault = ExponentialLifetime(mean: interval).fault { return fault }
    if drought < .zero || drought > ExponentialLifetime.longest {
      return "the drought is \(drought); it must lie in 0s ... 100 years"
    }
    return severity.fault
  }
}

/// How many of the exposed instances a shock revokes.
package enum Severity: Hashable, Sendable {
  /// All of them with probability `all`, one with probability `one`, and otherwise a uniform number from one to all.
  case mixture(all: Double, one: Double)
  /// This fraction of them, with unbiased stochastic rounding.
  case share(Double)

  /// All with probability 0.45, one with 0.50: our reading of the loss events of four traces (16 and 4 nodes at AWS
  /// us-west-2 in 2023, Bamboo 2020).
  package static let observed = Severity.mixture(all: 0.45, one: 0.50)

  /// Draws how many of `count` instances are revoked.
  func draw(of count: Int, _ random: inout RandomSource) -> Int {
    guard count > 0 else { return 0 }
    switch self {
    case .mixture(let all, let one):
      let chance = random.nextUnit()
      if chance < all { return count }
      return chance < all + one ? 1 : 1 + Int(random.next(below: UInt64(count)))
    case .share(let share): return random.round(Double(count) * share)
    }
  }

  var fault: String? {
    switch self {
    case .mixture(let all, let one):
      all >= 0 && one >= 0 && all + one <= 1
        ? nil : "a shock takes all with \(all) and one with \(one); both must be at least 0 and their sum at most 1"
    case .share(let share): share >= 0 && share <= 1 ? nil : "a shock's share is \(share); it must lie in 0 ... 1"
    }
  }
}

extension RandomSource {
  /// Stochastic rounding: rounds up with a probability equal to the fractional part, so it is unbiased.
  mutating func round(_ number: Double) -> Int {
    let whole = number.rounded(.down)
    return Int(whole) + (nextBool(probability: number - whole) ? 1 : 0)
  }

  /// Chooses `count` of the candidates, each set equally likely; they keep their order.
  mutating func choose<Element>(_ count: Int, of candidates: [Element]) -> [Element] {
    guard count < candidates.count else { return candidates }
    var pool = Array(candidates.indices)
    for place in 0..<max(count, 0) {
      pool.swapAt(place, place + Int(next(below: UInt64(pool.count - place))))
    }
    return pool.prefix(max(count, 0)).sorted().map { candidates[$0] }
  }
}

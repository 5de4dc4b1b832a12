import Raft
import RaftBase

/// When a market's spot instances are taken back: one model, with correlated shocks on top if wanted.
package struct RevocationModel: Hashable, Sendable {
  /// What takes instances back one by one, or all of a market at once.
  package var base: Revocation
  /// Shocks on top of it, or nil for none.
  package var shocks: CorrelatedShocks?

  /// Makes a model.
  package init(_ base: Revocation, shocks: CorrelatedShocks? = nil) {
    self.base = base
    self.shocks = shocks
  }

  /// Nothing is ever taken back.
  package static let none = RevocationModel(.none)

  /// What is wrong with the parameters, or nil.
  package var fault: String? { base.fault ?? shocks?.fault.map { "correlated: \($0)" } }
}

/// A revocation model by itself.
package enum Revocation: Hashable, Sendable {
  /// Nothing is ever taken back.
  case none
  /// Memoryless.
  case exponential(ExponentialLifetime)
  /// A hazard that falls or rises with age.
  case weibull(WeibullLifetime)
  /// A heavy-tailed lifetime.
  case lognormal(LognormalLifetime)
  /// A bounded lifetime.
  case bathtub(BathtubLifetime)
  /// A bid against the market's price.
  case priceCrossing(PriceCrossing)
  /// An interruption band of the AWS Spot Instance Advisor.
  case advisor(AdvisorLifetime)
  /// What a market did once.
  case trace(TraceReplay)

  /// The distribution of lifetimes, when instances die independently of each other and of the time of day.
  package var lifetime: (any LifetimeModel)? {
    switch self {
    case .exponential(let model): model
    case .weibull(let model): model
    case .lognormal(let model): model
    case .bathtub(let model): model
    case .advisor(let model): model
    case .none, .priceCrossing, .trace: nil
    }
  }

  /// When an instance launched at `start` is revoked by a price or an availability trace; nil for never.
  ///
  /// Lifetimes and replayed counts are decided later, since they depend on what else runs in the pool.
  package func revocation(startedAt start: Instant, prices: PriceSeries) -> Instant? {
    switch self {
    case .priceCrossing(let model): model.revocation(startedAt: start, prices: prices)
    case .trace(.availability(let series)): series.first(from: start) { !$0 }
    case .none, .trace(.counts), .exponential, .weibull, .lognormal, .bathtub, .advisor: nil
    }
  }

  /// What is wrong with the parameters, or nil.
  package var fault: String? {
    switch self {
    case .none, .trace(.availability): nil
    case .trace(.counts(let series, _)):
      series.steps.contains { $0.value < 0 } ? "trace: a count is negative; counts must be at least 0" : nil
    case .priceCrossing(let model):
      model.bid < .free || model.bid > .highest
        ? "price-crossing: the bid is \(model.bid); it must lie in 0 ... \(HourlyRate.highest)" : nil
    case .exponential, .weibull, .lognormal, .bathtub, .advisor: lifetime?.fault.map { "\(kind.name): \($0)" }
    }
  }
}

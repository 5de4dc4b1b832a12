import Raft
import RaftBase

/// When a market's spot instances are revoked: one model, and optional correlated shocks.
package struct RevocationModel: Hashable, Sendable {
  package var base: Revocation
  /// Shocks on top of the base model, or nil for none.
  package var shocks: CorrelatedShocks?

  package init(_ base: Revocation, shocks: CorrelatedShocks? = nil) {
    self.base = base
    self.shocks = shocks
  }

  /// Instances are never revoked.
  package static let none = RevocationModel(.none)

  /// What is wrong with the parameters, or nil.
  package var fault: String? { base.fault ?? shocks?.fault.map { "correlated: \($0)" } }
}

/// A revocation model without shocks.
package enum Revocation: Hashable, Sendable {
  case none
  case rule(any RevocationRule)
  case trace(TraceReplay)

  package var kind: RevocationKind {
    switch self {
    case .none: .none
    case .rule(let rule): type(of: rule).kind
    case .trace: .trace
    }
  }

  /// The distribution of lifetimes, if instances are revoked independently of each other and of the time of day.
  package var lifetime: (any LifetimeModel)? {
    if case .rule(let rule) = self { rule as? any LifetimeModel } else { nil }
  }

  /// When and why an instance launched at `start` is revoked; nil for never.
  ///
  /// Lifetimes and replayed counts are decided later, since they depend on what else runs in the pool.
  func revocation(startedAt start: Instant, prices: PriceSeries) -> (at: Instant, cause: RevocationCause)? {
    switch self {
    case .rule(let rule): rule.revocation(startedAt: start, prices: prices).map { ($0, rule.cause) }
    case .trace(.availability(let series)): series.first(from: start) { !$0 }.map { ($0, .trace) }
    case .none, .trace(.counts): nil
    }
  }

  /// What is wrong with the parameters, or nil.
  package var fault: String? {
    switch self {
    case .none, .trace(.availability): nil
    case .trace(.counts(let series, _)):
      series.steps.contains { $0.value < 0 } ? "trace: a count is negative; counts must be at least 0" : nil
    case .rule(let rule): rule.fault.map { "\(kind.name): \($0)" }
    }
  }

  private var erased: AnyHashable? {
    switch self {
    case .none: nil
    case .rule(let rule): AnyHashable(rule)
    case .trace(let trace): AnyHashable(trace)
    }
  }

  package static func == (left: Self, right: Self) -> Bool { left.erased == right.erased }
  package func hash(into hasher: inout Hasher) { hasher.combine(erased) }
}

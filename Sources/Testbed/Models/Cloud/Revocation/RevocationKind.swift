/// The name of a revocation model in specs, and its description in one line.
package struct RevocationKind: Hashable, Sendable, CaseIterable {
  /// The models with parameters, in the order of the reference.
  package static let rules: [any RevocationRule.Type] = [
    ExponentialLifetime.self, WeibullLifetime.self, LognormalLifetime.self, BathtubLifetime.self, PriceCrossing.self,
    AdvisorLifetime.self,
  ]

  package static let none = Self(name: "none", summary: "instances are never revoked")
  package static let trace = Self(name: "trace", summary: "replays recorded instance counts or availability")
  package static let correlated = Self(
    name: "correlated", summary: "shocks per region, pool and instance on top of any other model")
  package static let allCases: [Self] = [Self.none] + rules.map { $0.kind } + [trace, correlated]

  package let name: String
  package let summary: String
}

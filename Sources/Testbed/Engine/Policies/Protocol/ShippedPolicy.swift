/// A built-in policy and its settings.
package enum ShippedPolicy: Hashable, Sendable {
  /// Maintains a fixed fleet.
  case fixed(StaticPolicy.Settings)
  /// Thresholds on utilisation.
  case reactive(ReactivePolicy.Settings)
  /// Maximizes goodput within an epoch's budget.
  case budget(BudgetPolicy.Settings)
  /// Like `budget`, with knowledge of future epochs.
  case peek(PeekPolicy.Settings)
  /// Like `budget`, for a forecast load.
  case predictive(PredictivePolicy.Settings)
  /// A fleet spread over spot pools.
  case spotDiversified(SpotDiversifiedPolicy.Settings)
  /// Moves leadership to the site that writes come from.
  case followLoad(FollowLoadPolicy.Settings)
  /// Adds and removes whole groups that span all sites.
  case multiRaft(MultiRaftPolicy.Settings)
  /// One that takes its settings from `policy.params`.
  case tunable(TunablePolicy, PolicyParameters)

  /// All of them with their default settings, in the order in which they are listed.
  package static let all: [ShippedPolicy] =
    [
      .fixed(.init()), .reactive(.init()), .budget(.init()), .peek(.init()), .predictive(.init()),
      .spotDiversified(.init()), .followLoad(.init()), .multiRaft(.init()),
    ] + TunablePolicy.allCases.map { .tunable($0, PolicyParameters()) }

  /// The name that specs use.
  package var name: String {
    switch self {
    case .fixed: "static"
    case .reactive: "reactive"
    case .budget: "budget"
    case .peek: "peek"
    case .predictive: "predictive"
    case .spotDiversified: "spot-diversified"
    case .followLoad: "follow-load"
    case .multiRaft: "multi-raft"
    case .tunable(let policy, _): policy.rawValue
    }
  }

  /// What it does, in one line.
  package var summary: String {
    switch self {
    case .fixed: "maintains a fixed fleet: replaces revoked nodes, and voters that lost their instances"
    case .reactive: "adds secretaries for a busy leader and observers for busy read servers, with hysteresis"
    case .budget: "maximises predicted goodput within the epoch's budget, greedily by gain per price"
    case .peek: "as budget, but knows the loads and prices of the next k epochs; a heuristic, not a bound"
    case .predictive: "as budget, for a load forecast by an exponential average or Holt-Winters smoothing"
    case .spotDiversified: "sizes the fleet by load and spreads it over pools by price and interruption rate"
    case .followLoad: "moves leadership to the site that most writes come from, with hysteresis"
    case .multiRaft: "adds or removes a whole group at all sites"
    case .tunable(let policy, _): policy.summary
    }
  }

  /// A fresh policy.
  package func makePolicy() -> any MembershipPolicy {
    switch self {
    case .fixed(let settings): StaticPolicy(settings)
    case .reactive(let settings): ReactivePolicy(settings)
    case .budget(let settings): BudgetPolicy(settings)
    case .peek(let settings): PeekPolicy(settings)
    case .predictive(let settings): PredictivePolicy(settings)
    case .spotDiversified(let settings): SpotDiversifiedPolicy(settings)
    case .followLoad(let settings): FollowLoadPolicy(settings)
    case .multiRaft(let settings): MultiRaftPolicy(settings)
    case .tunable(let policy, let parameters): policy.makePolicy(parameters)
    }
  }
}

/// `peek(k)`: plans as `budget` does, but knows the loads and prices of the next `k` epochs (paper 3.4).
///
/// * `k = 0` assumes that the next epoch is like the last one: the myopic choice.
/// * `k = 1` knows the next epoch.
/// * A larger `k` also shifts the budget: the known epochs' share of ``Budget/remaining`` goes to those of them in
///   which it gains most. This is still a greedy heuristic, not an upper bound for other policies.
///
/// Revocations are not foreseen, and capacities are those estimated from the last epoch.
package struct PeekPolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// How many epochs it sees ahead; one by default.
    package var lookahead: Lookahead
    /// How the fleet is sized.
    package var sizing: FleetSizing

    package init(lookahead: Lookahead = .epochs(1), sizing: FleetSizing = FleetSizing()) {
      self.lookahead = lookahead
      self.sizing = sizing
    }
  }

  package let settings: Settings
  private var controller: FleetController

  package init(_ settings: Settings = Settings()) {
    self.settings = settings
    controller = FleetController(settings.sizing)
  }

  package var lookahead: Lookahead { settings.lookahead }

  /// Dismisses nodes that are not worth their price in the next epoch, and hires those that are.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let known = observation.forecasts.prefix(settings.lookahead.epochs(outOf: observation.budget.epochsLeft))
    return controller.decide(observation, expecting: known.isEmpty ? [observation.persistence] : Array(known))
  }
}

/// `peek(k)`: plans as `budget` does, but knows the loads and prices of the next `k` epochs (paper 3.4).
///
/// * `k = 0` takes the next epoch to be like the last one: the myopic choice.
/// * `k = 1` knows the next epoch.
/// * A larger `k` also moves money: the share of ``Budget/remaining`` that falls to the known epochs goes to those of
///   them in which it buys most. It stays a greedy heuristic, and is no bound on what other policies can do.
///
/// Revocations are not foreseen, and capacities are those estimated from the last epoch.
package struct PeekPolicy: MembershipPolicy {
  /// What may be set.
  package struct Settings: Hashable, Sendable {
    /// How far it sees; by default one epoch.
    package var lookahead: Lookahead
    /// How the fleet is sized.
    package var sizing: FleetSizing

    /// Makes settings.
    package init(lookahead: Lookahead = .epochs(1), sizing: FleetSizing = FleetSizing()) {
      self.lookahead = lookahead
      self.sizing = sizing
    }
  }

  /// The settings.
  package let settings: Settings
  private var controller: FleetController

  /// Creates the policy.
  package init(_ settings: Settings = Settings()) {
    self.settings = settings
    controller = FleetController(settings.sizing)
  }

  /// As the settings say.
  package var lookahead: Lookahead { settings.lookahead }

  /// Dismisses what is not worth its price in the next epoch and hires what is.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    let known = observation.forecasts.prefix(settings.lookahead.epochs(outOf: observation.budget.epochsLeft))
    return controller.decide(observation, expecting: known.isEmpty ? [observation.persistence] : Array(known))
  }
}

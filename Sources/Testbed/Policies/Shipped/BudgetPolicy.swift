import RaftBase

/// `budget`: the most predicted goodput for what an epoch may cost, greedy by gain over price (paper 3.4).
///
/// The next epoch is taken to be like the last one. What members cost is set aside first; what is left of the lower of
/// ``Settings/perEpoch``, ``Budget/perEpoch`` and this epoch's even share of ``Budget/remaining`` goes to the fleet.
package struct BudgetPolicy: MembershipPolicy {
  /// What may be set.
  package struct Settings: Hashable, Sendable {
    /// The most that an epoch may cost, members included; nil (the default) leaves it to the experiment's budget.
    package var perEpoch: Money?
    /// How the fleet is sized.
    package var sizing: FleetSizing

    /// Makes settings.
    package init(perEpoch: Money? = nil, sizing: FleetSizing = FleetSizing()) {
      self.perEpoch = perEpoch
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

  /// Dismisses what is not worth its price and hires what is.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    controller.decide(observation, expecting: [observation.persistence], perEpoch: settings.perEpoch)
  }
}

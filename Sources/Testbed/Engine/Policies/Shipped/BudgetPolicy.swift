import RaftBase

/// `budget`: maximises predicted goodput within an epoch's budget, greedily by gain-to-price ratio (paper 3.4).
///
/// Assumes that the next epoch is like the last one. The budget is the lowest of ``Settings/perEpoch``,
/// ``Budget/perEpoch`` and this epoch's even share of ``Budget/remaining``. The members' cost is deducted first; the
/// rest goes to the fleet.
package struct BudgetPolicy: MembershipPolicy {
  package struct Settings: Hashable, Sendable {
    /// The maximum cost of an epoch, members included; nil (the default) defers to the experiment's budget.
    package var perEpoch: Money?
    /// How the fleet is sized.
    package var sizing: FleetSizing

    package init(perEpoch: Money? = nil, sizing: FleetSizing = FleetSizing()) {
      self.perEpoch = perEpoch
      self.sizing = sizing
    }
  }

  package let settings: Settings
  private var controller: FleetController

  package init(_ settings: Settings = Settings()) {
    self.settings = settings
    controller = FleetController(settings.sizing)
  }

  /// Dismisses nodes that are not worth their price, and hires those that are.
  package mutating func decide(_ observation: Observation) -> [ProposedAction] {
    controller.decide(observation, expecting: [observation.persistence], perEpoch: settings.perEpoch)
  }
}

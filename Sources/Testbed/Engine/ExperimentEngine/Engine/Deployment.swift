import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// The components that policies and faults act on. Each depends only on those before it.
struct Deployment {
  let run: RunContext
  let fleet: Fleet
  let members: Members
  let leadership: Leadership
  let groups: GroupScaler
  let bill: Bill
  let budget: BudgetEnforcer
  let replacements: Replacements
  let health: HealthMonitor

  init(_ run: RunContext, markets: MarketFeed) {
    self.run = run
    fleet = Fleet(run, feed: markets)
    members = Members(run, fleet: fleet)
    leadership = Leadership(run, fleet: fleet)
    groups = GroupScaler(run, fleet: fleet, leadership: leadership)
    bill = Bill(run, fleet: fleet, members: members)
    budget = BudgetEnforcer(run, fleet: fleet, members: members, bill: bill)
    replacements = Replacements(run, fleet: fleet, members: members, bill: bill)
    health = HealthMonitor(run)
  }

  /// Advances the markets to the current time, and starts a node on each instance that has booted.
  func advanceMarkets() throws {
    try fleet.advanceMarkets { instance in
      if instance.group == groups.nextGroup {
        try groups.instanceBooted(instance)
      } else if instance.isMember {
        try members.instanceBooted(instance)
      } else {
        try fleet.startNode(on: instance)
      }
    }
  }

  /// Requests the spec's secretaries and observers, as far as the budget allows.
  func requestFirstFleet() throws {
    let reason = "the spec's fleet"
    for node in run.spec.initialFleet {
      let (role, placement) = (node.role == .secretary ? NodeRole.secretary : .observer, node.placement)
      if let excess = bill.excess(withNew: role, at: placement) {
        let target =
          "\(role.rawValue) on \(placement.market.rawValue) \(placement.instance)@\(run.name(of: placement.site))"
        run.actions.add(
          ActionRow(
            epoch: 0, at: .zero, policy: "spec", action: Action.Kind.hire.rawValue, target: target, reason: reason,
            outcome: .skipped, refusal: "\(excess)"), awaiting: nil)
        continue
      }
      let id = try fleet.request(role, at: placement, Origin(decidedBy: "spec", reason: reason))
      if run.spec.start == .ready { fleet.skipStartUp(of: id) }
    }
    try advanceMarkets()
    budget.enforce()
  }
}

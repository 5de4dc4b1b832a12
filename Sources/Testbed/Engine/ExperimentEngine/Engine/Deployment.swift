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
    bill = Bill(run, fleet: fleet)
    budget = BudgetEnforcer(run, fleet: fleet, bill: bill)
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
    let (type, purchase, reason) = (run.spec.fleet.instance, run.spec.fleet.purchase, "the spec's fleet")
    for (role, counts) in [(NodeRole.secretary, run.spec.fleet.secretaries), (.observer, run.spec.fleet.observers)] {
      for entry in counts {
        guard let site = run.spec.siteID(of: entry.site) else { continue }
        for _ in 0..<entry.count {
          let placement = Placement(site: site, instance: type, market: purchase)
          if let excess = bill.excess(withNew: role, at: placement) {
            run.actions.add(
              ActionRow(
                epoch: 0, at: .zero, policy: "spec", action: Action.Kind.hire.rawValue,
                target: "\(role.rawValue) on \(purchase.rawValue) \(type)@\(entry.site)", reason: reason,
                outcome: .skipped, refusal: "\(excess)"), awaiting: nil)
          } else {
            try fleet.request(role, at: placement, Origin(decidedBy: "spec", reason: reason))
          }
        }
      }
    }
    try advanceMarkets()
    budget.enforce()
  }
}

import RaftBase
import RaftCloud
import RaftPolicies

/// A secretary or observer that a run starts with.
package struct FleetNodePlan: Hashable, Sendable {
  package var role: FleetRole
  /// Such as `us-east-1.s0` or `us-east-1.o0`.
  package var name: String
  package var placement: Placement
}

extension ExperimentSpec {
  /// Secretaries site by site, then observers.
  package var initialFleet: [FleetNodePlan] {
    [(FleetRole.secretary, fleet.secretaries), (.observer, fleet.observers)].flatMap { role, counts in
      counts.flatMap { entry in (0..<entry.count).compactMap { fleetNode(role, at: entry.site, number: $0) } }
    }
  }

  private func fleetNode(_ role: FleetRole, at site: String, number: Int) -> FleetNodePlan? {
    guard let id = siteID(of: site) else { return nil }
    let name = "\(site).\(role == .secretary ? "s" : "o")\(number)"
    let own = fleet.overrides.values(at: site, node: name)
    return FleetNodePlan(
      role: role, name: name,
      placement: Placement(site: id, instance: own.instance ?? fleet.instance, market: own.market ?? fleet.purchase))
  }
}

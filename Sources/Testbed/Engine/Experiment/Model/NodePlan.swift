import Raft
import RaftBase
import RaftNetworkModel
import RaftPolicies

/// A node that takes part in an experiment, from the start or from the fault that adds it.
package struct NodePlan: Hashable, Sendable {
  /// The node ID, dense from 0 in the order of ``ExperimentSpec/nodes``.
  package var id: NodeID
  /// Its name, such as `us-east-1.0`: the site and its number within the site.
  package var name: String
  package var site: SiteID
  package var origin: Origin
  package var overrides: MemberOverrides
  /// Its instance type and market, with the overrides applied.
  package var placement: Placement

  /// Whether it votes from the start, and has a state machine.
  package var isFullVoter: Bool { origin == .voter && !overrides.isWitness }

  /// How a node joins its group.
  package enum Origin: Hashable, Sendable {
    /// It is a voter or a witness from the start.
    case voter
    /// It is a learner from the start.
    case learner
    /// It is added by the fault at this index in ``ExperimentSpec/faults``.
    case added(byFault: Int)
  }
}

extension ExperimentSpec {
  /// All nodes: voters site by site, then witnesses, then learners, then those that faults add, numbered within each site in this order.
  package var nodes: [NodePlan] {
    var plans: [NodePlan] = []
    var counts = Array(repeating: 0, count: sites.count)
    func place(at site: String, _ origin: NodePlan.Origin, isWitness: Bool = false) {
      guard let siteID = siteID(of: site) else { return }
      let name = "\(site).\(counts[siteID.slot])"
      var own = overrides(at: site, node: name)
      own.isWitness = isWitness
      let market = own.market ?? (origin == .learner ? group.learnerMarket : nil) ?? group.market
      plans.append(
        NodePlan(
          id: NodeID(UInt32(plans.count)), name: name, site: siteID, origin: origin, overrides: own,
          placement: Placement(site: siteID, instance: own.instance ?? memberType, market: market)))
      counts[siteID.slot] += 1
    }
    for entry in group.voters {
      for _ in 0..<entry.count { place(at: entry.site, .voter) }
    }
    for entry in group.witnesses {
      for _ in 0..<entry.count { place(at: entry.site, .voter, isWitness: true) }
    }
    for entry in group.learners {
      for _ in 0..<entry.count { place(at: entry.site, .learner) }
    }
    for (position, timed) in faults.enumerated() {
      if let site = addedSite(timed.fault) { place(at: site, .added(byFault: position)) }
    }
    return plans
  }

  /// The group when the run begins.
  package var firstConfiguration: Configuration {
    let nodes = nodes
    func ids(where matches: (NodePlan) -> Bool) -> [NodeID] { nodes.filter(matches).map(\.id) }
    return Configuration(
      voters: ids { $0.origin == .voter }, learners: ids { $0.origin == .learner },
      witnesses: ids(where: \.overrides.isWitness),
      commitQuorum: group.commitQuorum)
  }

  /// The site of the node that a fault adds.
  func addedSite(_ fault: Fault) -> String? { fault.addedMember.flatMap { place(named: $0.place)?.site } }

  /// The ID of a site; nil if the experiment has none of that name.
  package func siteID(of name: String) -> SiteID? {
    sites.firstIndex(of: name).map { SiteID(UInt16($0)) }
  }
}

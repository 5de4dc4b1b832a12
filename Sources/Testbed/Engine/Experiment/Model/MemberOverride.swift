import RaftBase
import RaftCloud
import RaftPolicies

/// An item of `group.overrides` or `fleet.overrides`.
package struct MemberOverride: Hashable, Sendable {
  /// Sites, and names of nodes such as `us-east-1.0`.
  package var nodes: [String] = []
  package var values = MemberOverrides()

  package init(nodes: [String] = [], values: MemberOverrides = MemberOverrides()) {
    self.nodes = nodes
    self.values = values
  }

  /// Whether it selects any node at a site.
  func concerns(_ site: String) -> Bool { nodes.contains { $0 == site || $0.hasPrefix("\(site).") } }
}

extension [MemberOverride] {
  func values(at site: String, node name: String?) -> MemberOverrides {
    filter { $0.nodes.contains(site) || name.map($0.nodes.contains) == true }
      .reduce(MemberOverrides()) { $0.overridden(by: $1.values) }
  }
}

extension ExperimentSpec {
  /// The overrides of a member. One that the spec does not name gets those of its site.
  package func overrides(at site: String, node name: String? = nil) -> MemberOverrides {
    group.overrides.values(at: site, node: name)
  }

  /// The instance types that members may have at a site, unless a policy asks for another.
  package func memberTypes(at site: String) -> [InstanceTypeName] {
    [memberType] + group.overrides.filter { $0.concerns(site) }.compactMap(\.values.instance)
  }

  /// The pools that exist only for members that the overrides put there.
  package var reservedPools: [PoolPlan] { pools.filter { !$0.isListed && $0.id.type != memberType } }

  package var setsPriorities: Bool { group.overrides.contains { $0.values.priority != nil } }

  /// Whether a voter at another site has a higher priority than all at the site of `group.leader`.
  package var isFirstLeaderOutranked: Bool {
    guard let site = group.leader.flatMap(siteID), setsPriorities else { return false }
    let voters = nodes.filter(\.isFullVoter)
    let highest = voters.map(\.overrides.effectivePriority).max()
    return !voters.contains { $0.placement.site == site && $0.overrides.effectivePriority == highest }
  }
}

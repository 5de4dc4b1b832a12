import Raft
import RaftBase
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Notes the limits that a policy ran into although the spec did not set them. Policies stay within them without a trace.
struct LimitWatch {
  private var reached: [Remark] = []
  /// The first failed site at which a built-in policy left a voter down.
  private var awaitedSite: String?

  var remarks: [Remark] { reached + (awaitedSite.map { [Remark(.siteAwaited, ["site": $0])] } ?? []) }

  mutating func check(_ observation: Observation, _ plan: PolicyPlan) {
    let limits = observation.limits
    let instances = Dictionary(grouping: observation.nodes, by: \.site).values.map { Set($0.map(\.instanceID)).count }
    if plan.instancesPerSite == nil, instances.max() ?? 0 >= limits.instancesPerSite {
      add("policy.instances_per_site", limits.instancesPerSite)
    }
    if plan.instances == nil, instances.reduce(0, +) >= limits.instances {
      add("policy.instances", limits.instances)
    }
    if plan.groups == PolicyPlan.defaultGroups, observation.groups.count >= plan.groups {
      add("policy.groups", plan.groups)
    }
    guard case .shipped = plan.choice, awaitedSite == nil else { return }
    let stranded = observation.nodes.first { node in
      node.role == .voter && node.state == .down
        && !observation.withoutFailedZones.offers.contains { $0.placement.site == node.site }
    }
    awaitedSite = stranded.map { observation.sites[$0.site.slot].name }
  }

  private mutating func add(_ key: String, _ limit: Int) {
    guard !reached.contains(where: { $0["key"] == .text(key) }) else { return }
    reached.append(Remark(.defaultLimitReached, ["key": key, "limit": limit]))
  }
}

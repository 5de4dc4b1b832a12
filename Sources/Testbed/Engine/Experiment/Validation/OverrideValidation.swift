import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies

extension Validation {
  /// Checks that each item of `group.overrides` selects members, and that the run can honour it.
  func checkMemberOverrides() {
    guard !spec.group.overrides.isEmpty else { return }
    guard spec.system != .multiRaft else {
      return reading.refuse(
        "group.overrides", "found it with system: multi-raft, expected one group: group.leader sets the groups' home")
    }
    guard !reading.blames("group.voters"), !reading.blames("group.learners"), !reading.blames("sites") else { return }
    let names = spec.sites + spec.nodes.map(\.name)
    for (position, item) in spec.group.overrides.enumerated() {
      let key = "group.overrides[\(position)]"
      requireNodes(of: item, among: names, "a member", key)
      if item.values.priority != nil, spec.adapter != nil {
        reading.refuse("\(key).priority", "found it with an adapter, expected implementation: eraft")
      }
      if let type = item.values.instance, spec.resourcesReplaceBuiltInTypes, spec.definition(of: type) == nil {
        reading.warn(
          "\(key).instance",
          "found \(type) with resources: \(spec.baseType(of: spec.memberType)), which apply to all built-in types: it differs in price only"
        )
      }
    }
  }

  /// Checks that each item of `fleet.overrides` selects initial nodes, and that their pools exist.
  func checkFleetOverrides() {
    guard !spec.fleet.overrides.isEmpty, !reading.blames("fleet"), !reading.blames("spot") else { return }
    let (fleet, pools) = (spec.initialFleet, spec.pools.filter(\.isListed))
    let names =
      spec.sites.filter { site in fleet.contains { spec.sites[$0.placement.site.slot] == site } } + fleet.map(\.name)
    for (position, item) in spec.fleet.overrides.enumerated() {
      requireNodes(of: item, among: names, "an initial secretary or observer", "fleet.overrides[\(position)]")
    }
    for node in fleet
    where !pools.contains(where: { $0.id.site == node.placement.site && $0.id.type == node.placement.instance }) {
      return reading.refuse(
        "fleet.overrides",
        "found \(node.placement.instance) for \(node.name), expected a type that spot.pools offers there")
    }
  }

  private func requireNodes(of item: MemberOverride, among names: [String], _ kind: String, _ key: String) {
    for name in item.nodes where !names.contains(name) {
      let shown = names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", …" : "")
      reading.refuse(
        "\(key).nodes",
        "found \(name), expected a site or \(kind): \(shown)\(ProblemPhrases.suggestion(for: name, among: names))")
    }
  }
}

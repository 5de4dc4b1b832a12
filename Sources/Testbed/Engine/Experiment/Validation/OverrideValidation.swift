import RaftBase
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
      for name in item.nodes where !names.contains(name) {
        let shown = names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", …" : "")
        reading.refuse(
          "\(key).nodes",
          "found \(name), expected a site or a member: \(shown)\(ProblemPhrases.suggestion(for: name, among: names))")
      }
      if item.values.priority != nil, spec.adapter != nil {
        reading.refuse("\(key).priority", "found it with an adapter, expected implementation: eraft")
      }
      if let type = item.values.instance, spec.resourcesApplyToBuiltInTypes, spec.definition(of: type) == nil {
        reading.warn(
          "\(key).instance",
          "found \(type) with resources: \(spec.resources.name), which apply to all built-in types: it differs in price only"
        )
      }
    }
  }
}

import RaftBase
import RaftCloud
import RaftPolicies

extension Validation {
  /// Checks `group.machines`, and rejects what assumes one node per instance.
  func checkSharedMachines() {
    guard let machines = spec.group.machines else { return }
    let conflicts = [
      (spec.system != .multiRaft, "system: \(spec.system.rawValue), expected multi-raft"),
      (
        spec.world != .simulated, "world: \(spec.world.rawValue), expected simulated: real replicas have a process each"
      ),
      (spec.policy.choice != .none, "the policy \(spec.policy.choice.name), expected none: shared machines are fixed"),
      (spec.group.market == .spot, "group.market: spot, expected on-demand: a revoked machine would not be replaced"),
      (!spec.budget.isUnlimited, "a budget, expected none: shared machines are fixed"),
    ]
    for (applies, text) in conflicts where applies { reading.refuse("group.machines", "found it with \(text)") }
    guard spec.system == .multiRaft, !reading.blames("group.voters"), !reading.blames("group.count") else { return }
    for entry in machines {
      let key = "group.machines.\(entry.site)"
      guard requireSite(entry.site, key) else { continue }
      let voters = spec.group.voters.first { $0.site == entry.site }?.count ?? 0
      if entry.count < voters {
        reading.refuse(
          key, "found \(entry.count), expected at least \(voters): a group's voters cannot share a machine")
      } else if entry.count > voters * spec.group.count {
        reading.refuse(
          key, "found \(entry.count), expected at most \(voters * spec.group.count), the number of replicas there")
      }
    }
  }
}

import Raft
import RaftPolicies
import RaftWorkload

extension Validation {
  /// Rejects what no adapter can do. Each one's own limits are known only once it has described itself.
  func checkAdapter() {
    guard spec.adapter != nil else { return }
    if spec.world != .netns {
      reading.refuse(
        "implementation",
        "found an adapter with world: \(spec.world.rawValue), expected world: netns, or implementation: eraft")
    }
    if spec.system != .raft { reading.refuse("system", "found \(spec.system.rawValue) with an adapter, expected raft") }
    if spec.group.learners.contains(where: { $0.count > 0 }) {
      reading.refuse(
        "group.learners", "found learners with an adapter, expected none: a fault or a policy can add them")
    }
    if spec.clients.maximumQueueing != nil {
      reading.refuse("clients.max_queueing", "found overload control with an adapter, expected none")
    }
    if spec.group.raft.readLeases != nil {
      reading.refuse("group.read_leases", "found read leases with an adapter, expected none")
    }
  }
}

extension ExperimentSpec {
  /// The Raft settings that differ from their defaults, although another system runs.
  var settingsIgnoredByAdapter: [SpecWarning] {
    guard adapter != nil else { return [] }
    var usual = group
    usual.shared = GroupSettings()
    let defaults = GroupKeys.codec.write(usual)?.entries ?? []
    let cold = SpecWarning(
      key: "start", message: "is always ready with another system, whose keys are loaded through its leader")
    return (start == .cold ? [cold] : [])
      + (GroupKeys.codec.write(group)?.entries ?? []).filter { entry in
        !defaults.contains { $0.key == entry.key && YAMLText.inline($0.value) == YAMLText.inline(entry.value) }
      }.map {
        SpecWarning(key: "group.\($0.key)", message: "does not reach another system; use implementation.params")
      }
  }
}

import Raft
import RaftBase
import RaftCloud
import RaftLinkPlans
import RaftPolicies

/// Rejects specs whose keys are valid, but describe a run that cannot happen as they say.
extension Validation {
  func checkFeasibility() {
    guard !reading.hasErrors else { return }
    checkMemory()
    checkRecordings()
    checkFirstDecision()
    if spec.start == .ready, spec.isFirstLeaderOutranked {
      reading.refuse(
        "group.leader",
        "found \(spec.group.leader ?? ""), expected a site with the highest priority, since leadership moves there "
          + "before the run begins; or set start: cold")
    }
    if spec.policy.voters != nil, case .external(let command, _, _) = spec.policy.choice,
      let policy = BundledCommand.allCases.first(where: { $0.command == command })
    {
      reading.refuse(
        "policy.voters",
        "found it with \(policy.rawValue), expected one of the two: that policy manages the voters itself, and each would undo "
          + "the other's changes")
    }
  }

  /// The results of a policy that never decides would be taken for its own.
  private func checkFirstDecision() {
    guard case .shipped(let policy) = spec.policy.choice, spec.policy.voters == nil, spec.policy.learners == nil,
      !reading.gives("policy.epoch"), spec.policy.epoch >= spec.duration
    else { return }
    switch policy {
    // Events wake these.
    case .fixed, .tunable: return
    case .reactive, .budget, .peek, .predictive, .spotDiversified, .followLoad, .multiRaft: break
    }
    reading.refuse(
      "duration",
      "found \(DurationText.format(spec.duration)), expected more than the \(DurationText.format(spec.policy.epoch)) "
        + "after which \(spec.policy.choice.name) first decides: run for longer, or set policy.epoch")
  }

  /// The simulator does not model memory, so it would report results and a bill for machines that cannot run.
  private func checkMemory() {
    func key(of type: InstanceTypeName, otherwise key: String) -> String {
      spec.overriddenTypes.last { $0.type == type }?.key ?? key
    }
    let members = spec.nodes.filter { !$0.overrides.isWitness }.map(\.placement.instance)
    let observers = spec.initialFleet.filter { $0.role == .observer }.map(\.placement.instance)
    var hosts = members.map { (key: key(of: $0, otherwise: "resources"), type: $0) }
    hosts += observers.map { ("fleet.instance", $0) }
    let state = spec.stateBytesPerMachine
    if let (key, type) = hosts.first(where: { state > Double(spec.memoryBytes(of: $0.type) ?? .max) }) {
      let owner = spec.group.machines == nil ? "a replica" : "a shared machine"
      reading.refuse(
        key,
        "found \(describeMemory(of: type)), expected room for \(owner)'s state of about "
          + "\(Int(min(state / 0x1p20, 1e18).rounded(.up)))MiB: choose a larger type, or define one in instance_types")
    }
    let log = spec.witnessLogBytes
    let witnesses = spec.nodes.filter(\.overrides.isWitness).map(\.placement.instance)
    if let type = witnesses.first(where: { log > spec.memoryBytes(of: $0) ?? .max }) {
      reading.refuse(
        "group.witness_log", "found \(SizeText.format(log)), expected less than a witness's \(describeMemory(of: type))"
      )
    }
  }

  private func describeMemory(of type: InstanceTypeName) -> String {
    "\(spec.baseType(of: type)) with \(SizeText.format(spec.memoryBytes(of: type) ?? .max)) of memory"
  }

  /// A recording of round trips applies in both directions, so one from the other end would replace it without a word.
  private func checkRecordings() {
    let recordings = spec.links.overrides.enumerated().filter { $0.element.trace != nil }
    for (position, later) in recordings {
      let opposite = recordings.first { other, earlier in
        other < position && earlier.trace != later.trace
          && later.from.contains { earlier.to.contains($0) && !earlier.from.contains($0) }
          && later.to.contains { earlier.from.contains($0) && !earlier.to.contains($0) }
      }
      guard let opposite else { continue }
      reading.refuse(
        "links.overrides[\(position)].round_trips",
        "found a second recording of the link in links.overrides[\(opposite.offset)], from its other end, expected one of "
          + "the two: a round trip covers both directions")
    }
  }
}

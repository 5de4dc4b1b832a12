import RaftNetworkModel
import RaftPolicies

/// Rejects settings that real processes on one machine cannot support, before anything starts.
extension Validation {
  func checkRealWorld() {
    if spec.record.packets, spec.world != .netns {
      reading.refuse(
        "record.pcap",
        "found true with world: \(spec.world.rawValue), expected false, or world: netns, which has packets")
    }
    guard spec.world.isReal else { return }
    let world = "world: \(spec.world.rawValue)"
    if spec.system == .multiRaft, spec.world == .remote {
      reading.refuse(
        "system", "found multi-raft with \(world), expected a system of one group, or a world on this machine")
    }
    if spec.sampling != nil {
      reading.refuse(
        "sampling",
        "found sampling with \(world), expected none: real time cannot be skipped; eraft run --interval runs a part")
    }
    if spec.record.checks == .everyStep {
      reading.refuse(
        "record.checks", "found every-step with \(world), expected end: the steps of real processes cannot be observed")
    }
    // They must fit into a node file.
    let samples = spec.laidLinks.overrides.reduce(0) { $0 + ($1.trace?.samples.count ?? 0) }
    if samples > 15_000 {
      reading.refuse(
        "links.overrides", "found \(samples) recorded round trips within the run with \(world), expected at most 15000")
    }
    for (position, timed) in spec.faults.enumerated() {
      timed.fault.kind.validateRealWorld(timed.fault, "faults[\(position)]", self)
    }
  }
}

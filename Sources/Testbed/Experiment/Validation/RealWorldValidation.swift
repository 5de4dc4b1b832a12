import RaftPolicies

/// Refuses what real processes on one machine cannot do, and warns of what a world ignores, before anything starts.
extension Validation {
  func checkRealWorld() {
    for setting in spec.ignoredSettings { reading.warn(setting.key, setting.message) }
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
      reading.refuse("sampling", "found sampling with \(world), expected none: real time cannot be skipped")
    }
    if spec.record.checks == .everyStep {
      reading.refuse(
        "record.checks", "found every-step with \(world), expected end: the steps of real processes cannot be observed")
    }
    for (position, timed) in spec.faults.enumerated() { checkRealWorld(timed.fault, "faults[\(position)]") }
  }

  private func checkRealWorld(_ fault: Fault, _ key: String) {
    let world = "world: \(spec.world.rawValue)"
    switch fault {
    case .clock:
      reading.refuse(
        "\(key).clock",
        "found a clock fault with \(world), expected world: simulated: processes on one machine share its clock")
    case .disk:
      reading.refuse(
        "\(key).disk",
        "found a disk fault with \(world), expected world: simulated: faults cannot be injected into real disks"
      )
    // The switch of the other world has all that links have.
    case .link(let patch, _) where spec.world != .netns:
      let names = [
        ("duplication", patch.duplication != nil), ("queue_limit", patch.queueLimit != nil),
        ("ordering", patch.ordering != nil),
      ].filter(\.1).map(\.0)
      for name in names {
        reading.refuse(
          "\(key).link.\(name)",
          "found it with \(world), expected delay, jitter, loss or bandwidth: only those change "
            + "while real processes run")
      }
    case .crash, .restart, .pause, .link, .partition, .heal, .transfer, .add, .remove, .promote, .revoke: break
    }
  }
}

import Raft
import RaftKeyValue
import RaftVerification

/// Checks the invariants that a node's step could have violated, before its effects are executed.
struct StepChecker {
  private let checksReadLeases: Bool
  /// By the slot of each member: its own invariants, and the configuration in force when it was checked last.
  private var nodes: [Invariants] = []
  private var checked: [Configuration] = []

  init(_ settings: Settings) { checksReadLeases = settings.readLeases != nil }

  /// Forgets the earlier process in a member's slot, or adds the next slot.
  mutating func restart(_ slot: Int, with configuration: Configuration) {
    guard slot == nodes.count else { return (nodes[slot], checked[slot]) = (Invariants(), configuration) }
    nodes.append(Invariants())
    checked.append(configuration)
  }

  mutating func check(_ slot: Int, in group: inout Group, _ machines: MachineTable, at now: Instant) -> InvariantBreach?
  {
    if checksReadLeases {
      for holder in group.members + (machines[slot].group == .first ? machines.fleet : []) {
        if let breach = checkReadLease(of: holder.slot, members: group.members, machines, at: now) { return breach }
      }
    }
    return machines[slot].process.isFleet
      ? checkFleetNode(slot, in: &group, machines, at: now) : checkMember(slot, in: &group, machines, at: now)
  }

  private mutating func checkMember(_ slot: Int, in group: inout Group, _ machines: MachineTable, at now: Instant)
    -> InvariantBreach?
  {
    let (id, members) = (machines[slot].id, group.members)
    func leases() -> [LeaseStatus] {
      members.compactMap { member in
        let other = member.slot
        guard machines[other].isUp else { return nil }
        let local = machines[other].clock.local(now)
        return machines[other].process.server.withNode { $0.pointee.lease(at: local) }
      }
    }
    for place in machines[slot].process.server.effects.messages.indices {
      if let found = group.checker.observe(
        sent: machines[slot].process.server.effects.messages[place], leases: leases)
      {
        return InvariantBreach(found, at: now)
      }
    }
    var configurations = [checked[slot]]
    var jumps = false
    for place in machines[slot].process.server.effects.events.indices {
      switch machines[slot].process.server.effects.events[place] {
      case .roleChanged(.leader, let term):
        if let found = group.checker.observe(elected: id, in: term, leases: leases()) {
          return InvariantBreach(found, at: now)
        }
      case .snapshotInstalled:
        // The configuration that follows may be many changes away.
        jumps = true
      case .configurationApplied(let configuration, _):
        if !jumps, let found = ConfigurationOverlap.check(id, from: checked[slot], to: configuration) {
          return InvariantBreach(found, at: now)
        }
        jumps = false
        configurations.append(configuration)
        checked[slot] = configuration
      default: break
      }
    }
    let incarnation = Int(machines[slot].incarnation)
    let found = machines[slot].process.server.withNode { node in
      group.checker.observe(node, incarnation: incarnation, configurations: configurations) { voter, position in
        voter.slot < machines.memberCount && machines[voter.slot].disk.holds(position)
      }
    }
    if let found { return InvariantBreach(found, at: now) }
    if machines.fleetCount > 0,
      let found = machines[slot].process.server.withNode({ group.checker.observeCounting($0) })
    {
      return InvariantBreach(found, at: now)
    }
    return machines[slot].process.server.check(with: &nodes[slot]).map {
      InvariantBreach(property: "node invariants", text: "\(id): \($0)", at: now)
    }
  }

  private func checkFleetNode(_ slot: Int, in group: inout Group, _ machines: MachineTable, at now: Instant)
    -> InvariantBreach?
  {
    let id = machines[slot].id
    for place in machines[slot].process.effects.messages.indices {
      if let found = group.checker.observe(machines[slot].process.effects.messages[place], sentBy: id) {
        return InvariantBreach(found, at: now)
      }
    }
    for place in machines[slot].process.effects.observed.indices {
      let observed = machines[slot].process.effects.observed[place]
      if let found = group.checker.observe(id, applied: observed.entry, at: observed.position) {
        return InvariantBreach(found, at: now)
      }
    }
    guard case .observer(let server) = machines[slot].process, server.pointee.node.isContradicted else { return nil }
    return InvariantBreach(
      property: Invariant.committedFeed.rawValue,
      text: "\(id) was fed an entry that does not follow \(server.pointee.node.last)", at: now)
  }

  /// Checks a lease that is valid by its holder's clock against every member.
  private func checkReadLease(of slot: Int, members: ContiguousArray<NodeID>, _ machines: MachineTable, at now: Instant)
    -> InvariantBreach?
  {
    guard machines[slot].isUp, let lease = machines[slot].process.readLease(at: machines[slot].clock.local(now)) else {
      return nil
    }
    for member in members where machines[member.slot].isUp {
      let process = machines[member.slot].process
      let end = member == lease.grantor ? process.server.readLeaseEnd(of: lease.holder, lease.incarnation) : nil
      let isCounted = end.map { $0 > machines[member.slot].clock.local(now) } ?? false
      if let found = process.server.withNode({ ReadLeaseSafety.check(lease, against: $0, isCounted: isCounted) }) {
        return InvariantBreach(found, at: now)
      }
    }
    return nil
  }
}

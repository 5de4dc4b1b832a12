import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces

/// Starts nodes and groups, in the slots of departed ones where that is safe.
extension SimulatedWorld {
  func launch(_ request: NodeRequest) throws(RunError) -> NodeID {
    disturb(.planned)
    return try endingRunOnFailure(to: "launch a node at \(plan.spec.sites[request.site.slot])") {
      let node = try addNode(request)
      register(node, name: request.name)
      return node
    }
  }

  func addGroup(on type: InstanceTypeName, ledFrom home: SiteID, by decidedBy: String, reason: String)
    throws(RunError) -> GroupID
  {
    let group = try endingRunOnFailure(to: "add a group") { () -> GroupID? in
      try reclaimSlots()
      guard let group = try simulation.scaleOut(plan.groupNodes(on: type), ledFrom: home) else { return nil }
      for node in simulation.members(of: group) { register(node) }
      return group
    }
    guard let group else { throw RunError(SkipReason.changePending.rawValue) }
    traces.recorder.groupBegan(group.place, at: simulation.now)
    memberships.append(MembershipTracker(simulation.configuration(of: group), group: group.place, decidedBy: decidedBy))
    memberships[group.place].reportAdded(at: simulation.now, reason: reason, into: traces)
    return group
  }

  func removeGroup(_ group: GroupID) throws(RunError) {
    guard let leader = simulation.leader(of: group) else { throw RunError("nobody leads") }
    let site = simulation.site(of: leader)
    let hasBegun = try endingRunOnFailure(to: "remove a group") { try simulation.scaleIn(group, from: site) }
    guard hasBegun else { throw RunError(SkipReason.changePending.rawValue) }
  }

  /// Names a new node, and separates its records from those of the last one with its ID.
  func register(_ node: NodeID, name: String? = nil) {
    naming.add(
      node, name: name, site: simulation.site(of: node), at: simulation.now,
      to: &traces.recorder.names)
  }

  private func addNode(_ request: NodeRequest) throws -> NodeID {
    let (site, machine) = (request.site, plan.machine(of: request.type))
    switch request.role {
    case .secretary: return try hire(.secretary(capacity: UInt16(clamping: plan.spec.fleet.capacity)), site, machine)
    case .observer: return try hire(.observer(plan.observerSettings), site, machine)
    default:
      try reclaimSlots()
      return try simulation.addMachine(SimulationSetup.Node(site: site, machine: machine), to: request.group)
    }
  }

  private func hire(_ role: FleetMachineRole, _ site: SiteID, _ machine: MachineModel) throws -> NodeID {
    let inUse = simulation.departedFleetInUse
    if let predecessor = simulation.vacancy(at: site, machine: machine, avoiding: inUse) {
      traffic.recordDeparture(of: predecessor, simulation, names: traces.recorder.names)
    }
    guard let node = try simulation.hire(role, at: site, machine: machine, avoiding: inUse) else {
      throw SimulationLimit.fleet
    }
    return node
  }

  /// Only launches reclaim slots, so that node IDs do not depend on what is recorded or when.
  private func reclaimSlots() throws {
    guard simulation.isReclaimingDue else { return }
    let (names, configured) = (traces.recorder.names, simulation.groupIDs.flatMap { memberships[$0.place].members })
    try simulation.reclaimSlots(keeping: configured) { node, simulation in
      traffic.recordDeparture(of: node, simulation, names: names)
      if plan.spec.record.checks != .none { violationsOfReleased += Self.violations(of: node, simulation, names) }
    }
  }

  private func endingRunOnFailure<Value>(to action: String, _ body: () throws -> Value) throws(RunError) -> Value {
    do { return try body() } catch {
      let refusal = RunError("the simulator cannot \(action): \(error)")
      failure = failure ?? refusal
      throw refusal
    }
  }
}

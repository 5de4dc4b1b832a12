import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftVerification
import RaftWorkload

/// Gives slots to new members, and reclaims those of departed ones; see ``MemberSlots``.
extension Simulation {
  /// The members of all groups, ascending; departed ones are included until they are released.
  package var memberIDs: [NodeID] { slots.occupied }

  /// Adds a machine with an empty disk to a group; it serves once the group's leader adds it to the configuration.
  package mutating func addMachine(
    _ node: SimulationSetup.Node, configuration: Configuration? = nil, to group: GroupID = .first
  ) throws -> NodeID {
    let id = slots.nextIDs(1, in: group, slotCount: machineCount)[0]
    guard id < Simulation.firstFleetNode else { throw SimulationLimit.members }
    let slot = id.slot
    let incarnation = slot < machineCount ? machines[slot].incarnation + 1 : 1
    let endpoint =
      try node.host.map { machines[$0.slot].endpoint } ?? transport.takeEndpoint(at: node.site)
    let bootstrap = configuration ?? Configuration(voters: [])
    if setup.modelsSnapshots, groups[group.slot].snapshots == nil {
      (groups[group.slot].snapshots, groups[group.slot].commands) = (SnapshotModel(), CommandCache())
      groups[group.slot].hashes = EntryHashCache()
    }
    let initial = configuration.flatMap { initialSnapshot(of: group, $0, for: id) }
    var state = DurableState(bootstrap: bootstrap)
    if let initial { state.snapshot = initial.description }
    let server = try makeServer(
      id, of: group, at: node.site, on: node.machine, state, snapshot: initial?.content, incarnation: incarnation,
      now: correctClock.local(now))
    // Every storage gets a unique number.
    let identity = StorageIdentity(
      cluster: ClusterID(high: 0, low: 0), node: id, incarnation: UInt64(incarnation - 1) << 32 + UInt64(slot) + 1)
    let files = try setup.storage.map {
      try FileDisk(identity, bootstrap: bootstrap, settings: $0, defect: setup.storageDefect)
    }
    var machine = Machine(
      identity: identity, group: group, site: node.site, endpoint: endpoint, model: node.machine,
      process: .member(server), bootstrap: bootstrap, files: files, burst: weights.resolution)
    machine.incarnation = incarnation
    machine.clock = correctClock
    machine.launch = (now, configuration == nil ? groups[group.slot].highestCommitIndex(machines) : .zero)
    if let initial { machine.disk.contents.store(.snapshot(initial)) }
    install(machine)
    if let host = node.host { machines.share(host.slot, with: slot) }
    for place in clients.indices { clients[place].setSite(of: id, to: node.site) }
    armTimer(slot)
    placeMembers()
    refreshFleet()
    return id
  }

  private mutating func install(_ machine: Machine) {
    let (id, slot, configuration) = (machine.id, machine.id.slot, machine.process.server.node.configuration)
    machines.addMember(machine)
    checker.restart(slot, with: configuration)
    if slot == localities.count { localities.append(nil) }
    localities[slot] = Locality(machine.site.rawValue)
    slots.occupy(id, in: machine.group)
    groups[machine.group.slot].members.append(id)
    groups[machine.group.slot].members.sort()
    // Connections of the endpoint's last owner have kept their windows.
    transport.resetConnections(of: machine.endpoint)
    transport.closeConnections(of: machine.endpoint, at: now, in: &queue)
  }

  // MARK: Reclaiming

  /// Whether enough members have departed to amortise ``reclaimSlots(keeping:willRelease:)``.
  package var isReclaimingDue: Bool { slots.isSweepDue }

  /// Releases the machines of departed members, and frees the node IDs that nothing names any more. Without it no ID is reused.
  ///
  /// - Parameters:
  ///   - kept: The members that the owner still refers to.
  ///   - willRelease: Called before a server is released. Its site, group, status and counters stay until ID reuse.
  /// - Throws: ``RaftReplica/ServerStartError`` when the setup allows no server.
  package mutating func reclaimSlots(
    keeping kept: [NodeID] = [], willRelease: (NodeID, borrowing Simulation) -> Void = { _, _ in }
  ) throws {
    for place in clients.indices { clients[place].forgetGroups(except: groupIDs) }
    var references = findMemberReferences()
    for node in kept { references.markActive(node) }
    for node in slots.departed.sorted() where !references.isActive(node) {
      guard !transport.isPinned(endpoint(of: node)), !machines[node.slot].nic.isBusy(at: now) else { continue }
      willRelease(node, self)
      try release(node)
    }
    // Soft state that cannot be inspected expires in this time: leases, feeds, and batches that secretaries hold.
    let quarantine = setup.raft.electionTimeout.upperBound * 2 + setup.raft.feedExpiry * 2
    let freed = slots.sweep(at: now, quarantine: quarantine) { [clients] node in
      references.isNamed(node) || clients.all.contains { $0.hasReads(admittedAt: node) }
    }
    for node in freed {
      if !groups[group(of: node).slot].isRemoved { groups[group(of: node).slot].checker.forget(node) }
      for place in clients.indices { clients[place].forget(node) }
    }
  }

  private mutating func release(_ node: NodeID) throws {
    let (machine, group) = (machines.pointer(to: node.slot), group(of: node))
    let nobody = Configuration(voters: [])
    let blank =
      try placeholder
      ?? .member(
        makeServer(
          NodeID(0), of: .first, at: SiteID(0), on: .ideal, DurableState(bootstrap: nobody), snapshot: nil,
          incarnation: 0, now: now))
    placeholder = blank
    retiredCounters = retiredCounters + machine.pointee.process.server.node.counters
    exchange(&machine.pointee.process, with: blank).deallocate()
    machine.pointee.disk.contents = .wiped
    // Save the weighted busy time, which would be lost with the NIC.
    if isWeighted { machine.pointee.counters = machine.pointee.counters(at: now) }
    machine.pointee.nic = SimulatedNIC(burst: .zero, egress: nil)
    meter.remove(machine.pointee.endpoint)
    machine.pointee.endpoint = transport.release(machine.pointee.endpoint, at: machine.pointee.site)
    checker.restart(node.slot, with: nobody)
    forgetSkippedWrites(missedBy: node)
    slots.release(node, of: group)
    groups[group.slot].members.removeAll { $0 == node }
    if groups[group.slot].isRemoved, groups[group.slot].members.isEmpty { groups[group.slot] = Group(isRemoved: true) }
  }
}

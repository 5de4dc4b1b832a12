import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Fault injection, repair and administration. An operation that is not possible at present is rejected and has no
/// effect.
extension Simulation {
  /// Crashes a machine, which loses its memory and its unsynced writes; false if it is already down. `cause` is what the
  /// observations call it.
  @discardableResult
  package mutating func crash(_ node: NodeID, cause: LeaderLoss = .crash) -> Bool {
    let slot = node.slot
    guard machines.contains(node), machines[slot].isUp else { return false }
    disks.crash(&machines[slot], &random, at: now)
    for place in machines[slot].crash(at: now) { _ = queue.remove(place) }
    transport.resetConnections(of: machines[slot].endpoint)
    transport.closeConnections(of: machines[slot].endpoint, at: now, in: &queue)
    tracer?.recordCrash(of: slot, wasStopped: cause == .stop, among: memberIDs + fleet, scene)
    report(groups[machines[slot].group.slot].tracker.lost(node, cause: cause, at: now))
    reviewLeader(of: machines[slot].group, after: cause)
    return true
  }

  /// Ends a node permanently. A member loses its disk, so it cannot restart, and the fleet no longer contacts it.
  package mutating func terminate(_ node: NodeID, cause: LeaderLoss = .crash) {
    if isFleet(node) {
      dismiss(node)
      return
    }
    crash(node, cause: cause)
    machines[node.slot].status = .failed
    slots.depart(node)
    refreshFleet()
  }

  /// Restarts a machine from its disk. Returns false if it is up, or if its disk is unusable: then ``failure(_:)``
  /// gives the reason, and the machine never runs again. The machines of a removed group stay down.
  @discardableResult
  package mutating func restart(_ node: NodeID) -> Bool {
    let slot = node.slot
    guard slot < machineCount, machines[slot].status == .down, !groups[machines[slot].group.slot].isRemoved else {
      return false
    }
    // Messages sent while the machine was down are not delivered after the restart.
    machines[slot].incarnation += 1
    transport.closeConnections(of: machines[slot].endpoint, at: now, in: &queue)
    let counted = machines[slot].process.server.node.counters
    do throws(MachineFailure) {
      machines[slot].process.server = try recover(slot, at: machines[slot].clock.local(now))
    } catch {
      machines[slot].status = .failed
      machines[slot].failure = error
      return false
    }
    retiredCounters = retiredCounters + counted
    machines[slot].status = .running
    machines[slot].process.setPriority(machines[slot].priority)
    if machines[slot].hasNotice { machines[slot].process.prepareToLeave(at: machines[slot].clock.local(now)) }
    placeMembers()
    checker.restart(slot, with: machines[slot].process.server.node.configuration)
    reportFreeSpace(slot)
    endTurn(slot)
    reviewLeader(of: machines[slot].group, after: .crash)
    return true
  }

  /// Pauses the machine until ``resume(_:)``; incoming messages queue.
  @discardableResult
  package mutating func pause(_ node: NodeID) -> Bool {
    guard machines.contains(node), machines[node.slot].status == .running else { return false }
    machines[node.slot].status = .paused
    trace?.pauses.append((node, now, .distantFuture))
    machines[node.slot].cpu.pause(at: now)
    let group = machines[node.slot].group
    report(groups[group.slot].tracker.lost(node, cause: .pause, at: now))
    reviewLeader(of: group, after: .pause)
    return true
  }

  /// Resumes a paused machine.
  @discardableResult
  package mutating func resume(_ node: NodeID) -> Bool {
    let slot = node.slot
    guard machines.contains(node), machines[slot].status == .paused else { return false }
    machines[slot].status = .running
    trace?.endPause(of: node, at: now)
    machines[slot].cpu.resume(at: now)
    machines[slot].process.resume(at: machines[slot].clock.local(now), busyFor: .zero)
    if let end = machines[slot].cpu.turnEnd {
      queue.schedule(at: end, .cpu(slot, incarnation: machines[slot].incarnation))
    }
    if isFleet(node) { deliverRevocationNotice(slot) } else { reportFreeSpace(slot) }
    reviewLeader(of: machines[slot].group, after: .pause)
    // The inbox of a shared machine has messages for all its replicas, so it waits for the last.
    if !machines.host(of: slot).pointee.replicas.contains(where: { machines[$0].status == .paused }) { serve(slot) }
    return true
  }

  /// Starts a partition.
  package mutating func begin(_ partition: Partition) throws(NetworkError) -> PartitionID {
    let id = try transport.begin(partition)
    reviewNetwork()
    return id
  }

  /// Ends one partition; false when it is not in force.
  @discardableResult
  package mutating func heal(_ partition: PartitionID) -> Bool {
    let healed = transport.change { $0.heal(partition) }
    reviewNetwork()
    return healed
  }

  /// Ends all partitions.
  package mutating func healAll() {
    transport.change { $0.healAll() }
    reviewNetwork()
  }

  /// Changes links, and returns how many directions changed.
  @discardableResult
  package mutating func apply(_ change: LinkChange) throws(NetworkError) -> Int {
    defer { reviewLinks() }
    return try transport.change { [now] network throws(NetworkError) in try network.apply(change, at: now) }
  }

  /// Starts a link fault on top of those in force.
  package mutating func beginLinkFault(_ changes: [LinkChange]) throws(NetworkError) -> LinkFaultID {
    defer { reviewLinks() }
    return try transport.change { [now] network throws(NetworkError) in try network.beginLinkFault(changes, at: now) }
  }

  /// Ends one link fault.
  package mutating func endLinkFault(_ id: LinkFaultID) {
    transport.change { [now] in $0.endLinkFault(id, at: now) }
    reviewLinks()
  }

  private mutating func reviewNetwork() {
    for group in groupIDs { reviewLeader(of: group, after: .partition) }
  }

  /// Makes the machine's clock run faster (positive) or slower by parts per million, at most by half.
  package mutating func setClockError(_ node: NodeID, partsPerMillion: Int64) {
    guard machines.contains(node) else { return }
    let rate = max(-500_000, min(500_000, partsPerMillion)) * 1_000
    machines[node.slot].clock.setRate(rate, at: now)
    machines[node.slot].timerArmed = .distantFuture
    if machines[node.slot].isUp { armTimer(node.slot) }
  }

  // MARK: Administration

  /// Sets a member's priority as leader, also for its later starts.
  package mutating func setPriority(_ priority: UInt8, of node: NodeID) {
    machines[node.slot].priority = priority
    machines[node.slot].process.setPriority(priority)
  }

  /// Sets whether a member's machine is about to be revoked. A process that has had the notice keeps it.
  package mutating func setNotice(_ hasNotice: Bool, of node: NodeID) {
    let slot = node.slot
    machines[slot].hasNotice = hasNotice
    guard hasNotice, machines[slot].isUp else { return }
    machines[slot].process.prepareToLeave(at: machines[slot].clock.local(now))
    if machines[slot].status == .running, role(of: node) == .leader { endTurn(slot) }
  }

  /// Asks a node to append a change of the configuration.
  package mutating func propose(
    _ change: ConfigurationChange, to node: NodeID, requiresSuccessor: Bool = true
  ) throws(ConfigurationRefusal) -> LogPosition {
    guard machines[node.slot].status == .running else { throw .proposal(.notLeader(hint: nil)) }
    // A rejection may have started the check of a successor.
    defer { endTurn(node.slot) }
    return try machines[node.slot].process.server.propose(change, requiresSuccessor: requiresSuccessor)
  }

  /// Asks a node to transfer leadership.
  package mutating func transferLeadership(from node: NodeID, to target: NodeID, isRetiring: Bool = false)
    throws(TransferRefusal)
  {
    guard machines[node.slot].status == .running else { throw .notLeader(hint: nil) }
    try machines[node.slot].process.server.transferLeadership(
      to: target, isRetiring: isRetiring, at: machines[node.slot].clock.local(now))
    endTurn(node.slot)
  }

  /// Submits a request directly to a running server, bypassing the network. Clients ignore the reply, since none of
  /// them sent the request.
  package mutating func submit(_ request: ClientRequest, to node: NodeID) {
    guard machines[node.slot].status == .running else { return }
    machines[node.slot].process.server.receive(
      request, from: ClientAddress(0), at: machines[node.slot].clock.local(now))
    endTurn(node.slot)
  }

  /// Tells all clients and the key mover of a new list of a group's servers, nearest first for each site.
  package mutating func setServers(of group: GroupID = .first, _ nodes: (SiteID) -> [NodeID]) {
    if let endpoint = resharder.endpoint { resharder.setServers(nodes(network.sites[endpoint.slot]), of: group) }
    updateClients { $0.setServers(nodes($0.site), of: group) }
  }

  /// Begins a graceful shutdown, as SIGTERM does: the node hands its duties over, and runs until ``finishShutdown(_:hasNotice:)``.
  package mutating func beginShutdown(_ node: NodeID) {
    guard machines[node.slot].status == .running else { return }
    guard !isFleet(node) else { return _ = noticeRevocation(node) }
    machines[node.slot].process.leaveCommitPath()
    let connected = connectedMembers(of: node)
    machines[node.slot].process.server.prepareToStop(
      at: machines[node.slot].clock.local(now), isConnected: connected.contains)
    endTurn(node.slot)
  }

  /// The best running voter that could take over from a leader; nil for other nodes.
  package mutating func successor(of node: NodeID) -> NodeID? {
    guard !isFleet(node) else { return nil }
    let connected = connectedMembers(of: node)
    return machines[node.slot].process.server.successor(among: connected.contains)
  }

  private func connectedMembers(of node: NodeID) -> [NodeID] {
    let own = machines[node.slot].endpoint
    return members(of: group(of: node)).filter {
      machines[$0.slot].isUp && !transport.isCut(own, machines[$0.slot].endpoint)
    }
  }

  /// Ends the process, which can be restarted. `hasNotice` says whether its machine is about to be revoked anyway.
  package mutating func finishShutdown(_ node: NodeID, hasNotice: Bool) {
    if isFleet(node) {
      crashFleetNode(node, cause: .stop)
      machines[node.slot].isLeaving = hasNotice
    } else {
      crash(node, cause: .stop)
    }
    updateClients { [now] in $0.recordShutdown(of: node, at: now) }
  }

  /// Tells a member that its machine is about to be terminated, so that it stops holding a lease and relaying.
  package mutating func drain(member: NodeID) {
    guard machines[member.slot].isUp else { return }
    machines[member.slot].process.leaveCommitPath()
    if machines[member.slot].status == .running { endTurn(member.slot) }
  }

  /// A replica that is no longer a holder releases its lease at its next turn, which a renewal or a read causes.
  package mutating func setLeaseSites(_ sites: Set<SiteID>?) {
    leaseSites = sites
    for node in memberIDs + fleet where machines[node.slot].isUp {
      machines[node.slot].process.setLeaseHolder(sites?.contains(site(of: node)) ?? true)
    }
  }
}

import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces

/// The engine's queries and operations, on simulated machines.
extension SimulatedWorld {
  // MARK: State

  var groups: [(id: GroupID, configuration: Configuration)] {
    simulation.groupIDs.map { ($0, memberships[$0.place].current) }
  }

  func state(of group: GroupID) -> GroupState {
    let isUnconfirmed = memberships[group.place].isChangePending
    guard let leader = simulation.leader(of: group) else {
      return GroupState(leader: nil, isChangePending: isUnconfirmed)
    }
    return GroupState(
      leader: leader,
      isChangePending: isUnconfirmed || simulation.hasPendingConfiguration(leader)
        || simulation.configuration(of: leader).isJoint)
  }

  func holdEveryWrite(_ members: [NodeID], of group: GroupID) -> Bool? {
    guard plan.spec.record.checks != .none else { return nil }
    let lastWrite = group.place < lastAudited.count ? lastAudited[group.place] : .zero
    // A deposed leader's log may be as long, with other entries.
    let committed = simulation.members(of: group).map { simulation.node($0) }.filter { $0.commitIndex >= lastWrite }
    let last = LogPosition(index: lastWrite, term: committed.compactMap { $0.term(at: lastWrite) }.first ?? .zero)
    let nodes = members.map { simulation.node($0) }
    let holders = nodes.filter { $0.lastPosition.index >= lastWrite && $0.lastPosition >= last }
    return nodes.contains { full in
      !full.isWitness && holders.contains { $0.firstIndex <= full.lastPosition.index.next }
    }
  }

  func state(of node: NodeID) -> NodeState {
    let status: ProcessStatus =
      switch simulation.status(node) {
      case .running: .running
      case .paused: .paused
      case .down: startups.contains(node) ? .starting : .down
      case .failed: .over
      }
    let failure = simulation.failure(node)
    var state = NodeState(
      site: simulation.site(of: node), endpoint: simulation.endpoint(of: node), status: status,
      failure: failure?.description)
    state.hasLostDisk = failure?.losesDisk == true
    return state
  }

  func counters(of node: NodeID) -> MachineCounters { simulation.counters(node) }

  func bytes(from: SiteID, to: SiteID) -> UInt64 {
    let skipped = recording.transfer?.skipped.bytes[from.slot * plan.spec.sites.count + to.slot] ?? 0
    return UInt64(simulation.bytesSent(from: from, to: to) + skipped)
  }

  func crossZoneBytes(at site: SiteID) -> UInt64 {
    UInt64(simulation.crossZoneBytes(at: site) + (recording.transfer?.skipped.crossZoneBytes[site.slot] ?? 0))
  }

  func roundTrip(between one: SiteID, and other: SiteID) -> TimeSpan {
    simulation.network.roundTrip(between: one, and: other)
  }

  func leaseHolders(of leader: NodeID) -> [NodeID] { simulation.leaseHolders(of: leader) }
  func relayRoutes(of leader: NodeID) -> [NodeID: NodeID] { simulation.relayRoutes(of: leader) }

  // MARK: Nodes

  var leaseSites: Set<SiteID>? {
    get { simulation.leaseSites }
    set {
      disturb(.planned)
      simulation.setLeaseSites(newValue)
    }
  }

  func perform(_ operation: NodeOperation, on node: NodeID) {
    switch operation {
    case .setZone, .setPriority: disturb(.planned)
    case .setNotice:
      // Only a leader or a relay acts on it.
      if simulation.role(of: node) == .leader || plan.spec.group.relay.followers { disturb(.planned) }
    case .notice:
      // Its clients may move to a connection that has carried little.
      simulation.expectFailover()
      disturb(.planned)
    // A node that was told to leave has handed its work over.
    case .terminate where simulation.isFleet(node) && simulation.fleetStatus(node) == .leaving: break
    default: disturb(.fault)
    }
    switch operation {
    case .setZone(let zone, let count): simulation.place(node, inZone: zone, of: count)
    case .setPriority(let priority): simulation.setPriority(priority, of: node)
    case .setNotice(let hasNotice): simulation.setNotice(hasNotice, of: node)
    case .crash(let isRevoked):
      shutdowns.recordCrash(of: node)
      startups.cancel(node)
      if simulation.isFleet(node) {
        simulation.crashFleetNode(node)
      } else {
        simulation.crash(node, cause: isRevoked ? .revocation : .crash)
      }
    case .stop: shutdowns.begin(node, in: &simulation)
    case .restart: if !shutdowns.deferRestart(of: node) { restart(node) }
    case .pause: simulation.pause(node)
    case .resume: simulation.resume(node)
    case .notice where simulation.isFleet(node):
      shutdowns.recordNotice(of: node)
      simulation.noticeRevocation(node)
    case .notice: simulation.drain(member: node)
    case .terminate(let isRevoked):
      shutdowns.forget(node)
      startups.cancel(node)
      simulation.terminate(node, cause: isRevoked ? .revocation : .crash)
      // The next node may get this ID before the engine collects.
      simulation.observations.ready.removeAll { $0.node == node }
    case .setClockError(let error): simulation.setClockError(node, partsPerMillion: error)
    case .beginDiskFault(let fault): set(fault, of: node, isInForce: true)
    case .endDiskFault(let fault): set(fault, of: node, isInForce: false)
    }
  }

  private func restart(_ node: NodeID) {
    guard !simulation.isFleet(node) else {
      shutdowns.forget(node)
      return simulation.restartFleetNode(node)
    }
    startups.begin(node, isCached: shutdowns.cached.contains(node), in: simulation, at: now)
    finishStartups()
  }

  func finishStartups() {
    for node in startups.removeFinished(at: now) {
      disturb(.fault)
      simulation.restart(node)
      if shutdowns.forget(node) { tellClients(about: node) }
    }
  }

  func finishShutdowns() {
    for (node, restarts) in shutdowns.poll(&simulation) {
      disturb(.fault)
      if !simulation.isFleet(node) { tellClients(about: node) }
      if restarts { restart(node) }
    }
  }

  private func set(_ fault: DiskFault, of node: NodeID, isInForce: Bool) {
    switch fault.problem {
    case .slow: simulation.slowDisk(node, by: isInForce ? fault.delay : .zero)
    case .stall: simulation.stallDisk(node, isInForce)
    case .full: simulation.fillDisk(node, isInForce)
    case .tornTail: simulation.setDiskTail(node, isInForce ? .torn : .lost)
    case .lostTail: simulation.setDiskTail(node, .lost)
    case .readError: if isInForce { simulation.failNextRead(node) }
    }
  }

  // MARK: Groups

  func send(_ command: LeaderCommand, to leader: NodeID) {
    disturb(.planned)
    switch command {
    case .transferLeadership(let node, let isRetiring, let effect):
      do throws(TransferRefusal) {
        try simulation.transferLeadership(from: leader, to: node, isRetiring: isRetiring)
      } catch {
        events.append(.transferRejected(effect, reason: "\(error)"))
      }
    case .propose(let change, _):
      do throws(ConfigurationRefusal) { _ = try simulation.propose(change, to: leader) } catch {
        // Expected of a leader that has stepped down or has a change pending. As with real nodes, the membership procedure
        // sees no change in its next view, and retries until its timeout.
      }
    }
  }

  func requestView(of group: GroupID) {
    let view = simulation.leader(of: group).flatMap { simulation.view(from: $0) }
    // A learner that catches up is a transient.
    if view != nil { disturb(.planned) }
    events.append(.groupViewed(group, view))
  }

  private func tellClients(about member: NodeID) {
    let group = simulation.group(of: member)
    tellClients(of: group, memberships[group.place].current.members)
  }

  /// Tells all clients which members of a group have caught up and are not stopped, as a load balancer's health check would.
  func tellClients(of group: GroupID, _ members: [NodeID]) {
    let (plan, nodes) = (
      plan,
      members.filter { simulation.hasCaughtUp($0) && !simulation.isWitness($0) && !shutdowns.stopped.contains($0) }
    )
    unlistedMembers.formUnion(members.filter { !simulation.hasCaughtUp($0) })
    let sites = nodes.map { simulation.site(of: $0) }
    simulation.setServers(of: group) { site in
      plan.servers(nearest: site, among: nodes, at: { node in sites[nodes.firstIndex(of: node) ?? 0] })
    }
  }

  // MARK: Network

  func begin(_ partition: Partition) throws(NetworkError) -> PartitionID {
    disturb(.fault)
    return try simulation.begin(partition)
  }

  func beginLinkFault(_ changes: [LinkChange]) throws(NetworkError) -> LinkFaultID {
    disturb(.fault)
    return try simulation.beginLinkFault(changes)
  }

  func perform(_ operation: NetworkOperation) {
    disturb(.fault)
    switch operation {
    case .heal(let partition): simulation.heal(partition)
    case .healAll: simulation.healAll()
    case .endLinkFault(let id): simulation.endLinkFault(id)
    }
  }
}

import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftRecords
import RaftRuntime
import RaftTraces
import RaftWire

/// The engine's queries and operations, on real processes.
extension ProcessWorld {
  // MARK: State

  var groups: [(id: GroupID, configuration: Configuration)] {
    memberGroups.indices.filter { !memberGroups[$0].isRemoved }.map { place in
      (GroupID(UInt16(place)), memberGroups[place].configuration)
    }
  }

  func state(of group: GroupID) -> GroupState {
    let group = memberGroups[group.place]
    return GroupState(
      leader: group.leader, isChangePending: group.configuration.isJoint || group.confirmations.hasPending)
  }

  func state(of id: NodeID) -> NodeState {
    let node = nodes[id.slot]
    return NodeState(site: node.site, endpoint: endpoint(of: id), status: node.status, failure: node.failure)
  }

  func counters(of node: NodeID) -> MachineCounters { epochSamples?.counters(of: node, at: now) ?? MachineCounters() }

  func bytes(from: SiteID, to: SiteID) -> UInt64 {
    epochSamples?.traffic.bytes(from: from, to: to) ?? merger.bytes(from: from, to: to)
  }

  func crossZoneBytes(at site: SiteID) -> UInt64 {
    epochSamples.map { $0.traffic.crossZoneBytes(at: site) } ?? merger.crossZoneBytes(at: site)
  }

  func roundTrip(between one: SiteID, and other: SiteID) -> TimeSpan {
    network.roundTrip(between: one, and: other)
      + testbed.physicalRoundTrip(between: plan.spec.sites[one.slot], and: plan.spec.sites[other.slot])
  }

  func leaseHolders(of leader: NodeID) -> [NodeID] { nodes[leader.slot].leaseHolders }
  func relayRoutes(of leader: NodeID) -> [NodeID: NodeID] { nodes[leader.slot].relayRoutes }

  // MARK: Nodes

  /// A process that starts later finds the sites in its node file.
  func sendLeaseSites() {
    for node in nodes { node.child?.send(leaseSites?.contains(node.site) == false ? "lease off" : "lease on") }
  }

  func perform(_ operation: NodeOperation, on id: NodeID) {
    switch operation {
    case .setZone(let zone, let count):
      network.place(endpoint(of: id), inZone: zone)
      merger.place(id, inZone: zone, of: count)
      epochSamples?.place(id, inZone: zone, of: count)
    case .setPriority(let priority):
      nodes[id.slot].priority = priority
      nodes[id.slot].child?.send("priority \(priority)")
    case .setNotice(let hasNotice):
      nodes[id.slot].hasNotice = hasNotice
      sendNotice(to: id)
    case .crash(let isRevoked): kill(id, isRevoked: isRevoked, leaving: .down)
    case .stop:
      nodes[id.slot].shutdown = nodes[id.slot].shutdown ?? .inProgress(restarts: false)
      nodes[id.slot].child?.send("stop")
    case .restart: restart(id)
    case .pause:
      signal(SIGSTOP, to: id)
      nodes[id.slot].status = .paused
      merger.set(id, running: false, cause: .pause, at: now)
    case .resume: resume(id)
    case .notice(let timeLeft):
      nodes[id.slot].isLeaving = true
      implementation.warn(id, ofTerminationIn: timeLeft)
      if nodes[id.slot].role == .observer { tellReaders() }
    case .terminate(let isRevoked):
      kill(id, isRevoked: isRevoked, leaving: .over)
      if nodes[id.slot].role == .observer { tellReaders() }
    case .setClockError, .beginDiskFault, .endDiskFault:
      failures.append("\(nodes[id.slot].name): real processes have no clock or disk faults")
    }
  }

  /// Call it also when a process is ready, since it may have started after the notice. The engine handles an adapter's notices.
  func sendNotice(to id: NodeID) {
    if nodes[id.slot].hasNotice, plan.spec.adapter == nil { nodes[id.slot].child?.send("leave") }
  }

  private func signal(_ number: Int32, to node: NodeID) { nodes[node.slot].child?.deliver(signal: number) }

  private func kill(_ id: NodeID, isRevoked: Bool, leaving status: ProcessStatus) {
    // The process stops at the signal, although reaping it may take a while.
    merger.set(id, running: false, cause: isRevoked ? .revocation : .crash, at: now)
    signal(SIGKILL, to: id)
    (nodes[id.slot].status, nodes[id.slot].shutdown) = (status, nil)
    handleNodeLost(id)
  }

  /// A node has exited after a graceful shutdown. Its clients have seen their connections close.
  func handleShutdown(of id: NodeID, restarts: Bool) {
    nodes[id.slot].shutdown = .done
    if nodes[id.slot].role.isMember { tellServers(of: nodes[id.slot].group) } else { tellReaders() }
    for load in loads { load.child.send("stopped \(id.rawValue)") }
    if restarts { restart(id) }
  }

  private func restart(_ id: NodeID) {
    if case .inProgress = nodes[id.slot].shutdown { return nodes[id.slot].shutdown = .inProgress(restarts: true) }
    guard nodes[id.slot].status == .down else { return }
    do {
      try start(id)
      nodes[id.slot].failure = nil
    } catch {
      nodes[id.slot].status = .down
      nodes[id.slot].failure = "\(error)"
    }
  }

  private func resume(_ id: NodeID) {
    guard nodes[id.slot].status == .paused else { return }
    hostDelays.recordResumption(of: nodes[id.slot].name, at: MonotonicClock.now)
    signal(SIGCONT, to: id)
    nodes[id.slot].status = .running
    merger.set(id, running: true, cause: .pause, at: now)
    tellLinks()
  }

  /// Tells the clients which observers serve reads.
  func tellReaders() {
    let readers = nodes.filter { $0.role == .observer && $0.status.isUp && $0.hasCaughtUp && !$0.isLeaving }
    for load in loads { load.child.send("readers \(readers.map { "\($0.id.rawValue)" }.joined(separator: " "))") }
  }

  // MARK: Network

  func begin(_ partition: Partition) throws(NetworkError) -> PartitionID {
    defer { networkChanged() }
    return try network.begin(partition)
  }

  func beginLinkFault(_ changes: [LinkChange]) throws(NetworkError) -> LinkFaultID {
    defer { networkChanged() }
    return try network.beginLinkFault(changes, at: now)
  }

  func perform(_ operation: NetworkOperation) {
    defer { networkChanged() }
    switch operation {
    case .heal(let partition): network.heal(partition)
    case .healAll: network.healAll()
    case .endLinkFault(let id): network.endLinkFault(id, at: now)
    }
  }
}

import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage
import RaftWorkload

/// Secretaries and observers: transient machines without durable state. They serve the first group; other groups have
/// only members.
extension Simulation {
  /// The lowest node ID of the fleet.
  package static let firstFleetNode = MachineTable.firstFleetNode

  /// All fleet machines, including departed ones, ordered by node ID.
  package var fleet: [NodeID] { machines.fleet }

  /// Starts a fleet machine, in the slot of a departed one at the site or in a new slot.
  ///
  /// - Returns: Its node ID; nil when there are too many.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func hire(
    _ role: FleetMachineRole, at site: SiteID, machine: MachineModel, avoiding inUse: Set<NodeID> = []
  ) throws(NetworkError) -> NodeID? {
    if let free = vacancy(at: site, machine: machine, avoiding: inUse) {
      meter.remove(machines[free.slot].endpoint)
      machines[free.slot].process.deallocate()
      machines[free.slot].process = process(role, free, site, machine, UInt64(machines[free.slot].incarnation) + 1)
      machines[free.slot].fleetRole = role
      start(free.slot)
      return free
    }
    guard let id = machines.nextFleetID else { return nil }
    let endpoint = try transport.addEndpoint(at: site)
    machines.addToFleet(
      Machine(
        id: id, site: site, endpoint: endpoint, model: machine, process: process(role, id, site, machine, 1),
        role: role, burst: weights.resolution))
    start(id.slot)
    return id
  }

  /// The departed machine whose slot the next hire takes, if any.
  package func vacancy(at site: SiteID, machine: MachineModel, avoiding inUse: Set<NodeID>) -> NodeID? {
    fleet.first { id in
      let vacant = machines.pointer(to: id.slot)
      return vacant.pointee.status == .down && vacant.pointee.site == site && vacant.pointee.model == machine
        && !inUse.contains(id) && !directory.crashed.contains(id)
    }
  }

  /// Gives a fleet machine a revocation notice: a secretary informs its leader, and an observer redirects its
  /// downstream observers.
  @discardableResult
  package mutating func noticeRevocation(_ node: NodeID) -> Bool {
    guard isFleet(node), machines[node.slot].isUp, !machines[node.slot].isLeaving else { return false }
    machines[node.slot].isLeaving = true
    // A paused machine handles the notice when it resumes.
    if machines[node.slot].status == .running {
      deliverRevocationNotice(node.slot)
      endTurn(node.slot)
    }
    refreshFleet()
    return true
  }

  /// Makes a machine that has received a notice hand over its work.
  mutating func deliverRevocationNotice(_ slot: Int) {
    guard machines[slot].isLeaving else { return }
    machines[slot].process.leaveCommitPath()
    switch machines[slot].process {
    case .secretary(let server): server.pointee.retire(at: machines[slot].clock.local(now))
    case .observer(let server): server.pointee.retire()
    case .member: break
    }
  }

  /// Terminates a fleet machine immediately, discarding its state.
  @discardableResult
  package mutating func dismiss(_ node: NodeID, cause: LeaderLoss = .crash) -> Bool {
    directory.crashed.remove(node)
    guard isFleet(node), crash(node, cause: cause) else { return false }
    directory.retire(machines[node.slot].process)
    forgetSkippedWrites(missedBy: node)
    refreshFleet()
    return true
  }

  /// Crashes a secretary or observer: it loses its state, but keeps its machine.
  package mutating func crashFleetNode(_ node: NodeID, cause: LeaderLoss = .crash) {
    if machines[node.slot].isUp, dismiss(node, cause: cause) { directory.crashed.insert(node) }
  }

  /// Starts a crashed secretary or observer again, without any state.
  package mutating func restartFleetNode(_ node: NodeID) {
    guard directory.crashed.remove(node) != nil, let role = fleetRole(node) else { return }
    let machine = machines.pointer(to: node.slot)
    let (wasLeaving, bytesInAtLaunch) = (machine.pointee.isLeaving, machine.pointee.bytesInAtLaunch)
    machine.pointee.process.deallocate()
    machine.pointee.process = process(
      role, node, machine.pointee.site, machine.pointee.model, UInt64(machine.pointee.incarnation) + 1)
    start(node.slot)
    // An interrupted first transfer counts towards the bytes that the node needed to get ready.
    if let bytesInAtLaunch { machine.pointee.bytesInAtLaunch = bytesInAtLaunch }
    if wasLeaving { noticeRevocation(node) }
  }

  /// A fleet machine's lifecycle state.
  package func fleetStatus(_ node: NodeID) -> FleetMachineStatus {
    switch machines[node.slot].status {
    case .running: machines[node.slot].isLeaving ? .leaving : .working
    case .paused: .paused
    case .down, .failed: .gone
    }
  }

  package func fleetRole(_ node: NodeID) -> FleetMachineRole? { machines[node.slot].fleetRole }

  /// Whether a node ID belongs to the fleet.
  package func isFleet(_ node: NodeID) -> Bool { machines.isFleet(node) }

  // MARK: Lifecycle

  private mutating func process(
    _ role: FleetMachineRole, _ id: NodeID, _ site: SiteID, _ machine: MachineModel, _ life: UInt64
  ) -> ServerProcess {
    let incarnation = Incarnation(life)
    let local = correctClock.local(now)
    switch role {
    case .secretary(let capacity):
      var settings = SecretarySettings(locality: Locality(site.rawValue))
      settings.capacity = capacity
      settings.enlistmentInterval = min(setup.raft.heartbeatInterval, setup.raft.relayTimeout / 3)
      settings.longestHold = setup.raft.electionTimeout.lowerBound / 2
      settings.feedExpiry = setup.raft.feedExpiry
      var server = SecretaryServer(id: id, incarnation: incarnation, settings: settings, contacts: members, now: local)
      #if Mutants
        if let mutant = setup.mutant { server.play(mutant) }
      #endif
      return .secretary(server)
    case .observer(let settings):
      var server = ObserverServer(
        id: id, incarnation: incarnation, observer: settings, settings: observerServerSettings(on: machine),
        raft: raftSettings(at: site), sources: [],
        random: RandomSource(seed: setup.seed, stream: UInt64(id.rawValue) << 32 | life), now: local)
      if now < .zero, let position = preparedPosition(of: .first) { server.start(after: position) }
      #if Mutants
        if let mutant = setup.mutant { server.play(mutant) }
      #endif
      return .observer(server)
    }
  }

  /// The observers' server settings. They report what they apply when every step is checked.
  private func observerServerSettings(on machine: MachineModel) -> ServerSettings {
    var settings = serverSettings(of: .first, on: machine)
    if setup.checksEveryStep { settings.reportsObserved = true }
    return settings
  }

  private mutating func start(_ slot: Int) {
    machines[slot].status = .running
    machines[slot].isLeaving = false
    machines[slot].bytesInAtLaunch = machines[slot].counters.bytesIn
    machines[slot].incarnation += 1
    transport.closeConnections(of: machines[slot].endpoint, at: now, in: &queue)
    machines[slot].timerArmed = .distantFuture
    machines[slot].clock = correctClock
    directory.hasNews = true
    // Observers that start at the same instant must know of each other before they choose a source.
    if case .observer = machines[slot].process { armTimer(slot) } else { endTurn(slot) }
  }

  // MARK: Snapshots

  /// As on a real node, an observer encodes its snapshots for others on another thread.
  mutating func encodeObserverSnapshot(_ slot: Int) {
    guard let state = machines[slot].process.effects.frozen.first else { return }
    if let model = groups[machines[slot].group.slot].snapshots {
      machines[slot].encoding = state.modelled(by: model)
    } else {
      // Nil reports a failure to the observer.
      machines[slot].encoding = try? state.encoded()
    }
    let span = TimeSpan(nanoseconds: machines[slot].times.cpu(bytes: machines[slot].encoding?.content.count ?? 0))
    queue.schedule(at: now + span, .disk(slot, incarnation: machines[slot].incarnation))
  }

  mutating func finishObserverSnapshot(_ slot: Int) {
    guard case .observer(let server) = machines[slot].process else { return }
    server.pointee.snapshotEncoded(machines[slot].encoding.take(), at: machines[slot].clock.local(now))
    if !machines[slot].cpu.isInTurn { serve(slot) }
  }

  // MARK: Discovery

  /// The machines of the first group's members that have not failed permanently.
  var members: [NodeID] { groups[GroupID.first.slot].members.filter { machines[$0.slot].status != .failed } }

  /// Broadcasts changes of the fleet and of members' machines, as an operator would.
  mutating func refreshFleet() {
    guard machines.fleetCount > 0 else { return }
    // An observer whose source is gone picks another without waiting for its timer.
    for observer in directory.announce(members: members, machines) { armTimer(observer.slot) }
    directory.announceReaders(machines, to: &clients)
  }

  /// Gives members each other's localities, so that they use nearby secretaries and snapshot sources.
  mutating func placeMembers() {
    for node in memberIDs { machines[node.slot].process.server.setLocalities(localities) }
  }

  // MARK: Inspection

  /// The counters of all secretaries, including departed ones.
  package var secretaryCounters: SecretaryCounters { directory.counters(machines).secretaries }

  /// The counters of all observers, including departed ones.
  package var observerCounters: ObserverCounters { directory.counters(machines).observers }

  /// The last entry that an observer applied; nil for others.
  package func observedIndex(of node: NodeID) -> LogIndex? {
    guard case .observer(let server) = machines[node.slot].process else { return nil }
    return server.pointee.applied.index
  }

  /// The last entry that an observer applied, and the digest of its state; nil for others.
  package func observerState(_ node: NodeID) -> (applied: LogIndex, digest: UInt64)? {
    guard case .observer(let server) = machines[node.slot].process else { return nil }
    return (server.pointee.applied.index, server.pointee.store.digest)
  }

  /// A machine of the fleet in one line, for reports.
  func describeFleet(_ id: NodeID) -> String {
    switch machines[id.slot].process {
    case .secretary(let server):
      let node = server.pointee.node
      let leader = node.leader.map { "\($0)" } ?? "nobody"
      return "\(id) secretary \(status(id)) of \(leader), term \(node.seenTerm), holds up to \(node.held.end), "
        + "committed \(node.held.committed)"
    case .observer(let server):
      let source = server.pointee.node.source.map { "\($0)" } ?? "nobody"
      return "\(id) observer \(status(id)) fed by \(source), applied \(server.pointee.applied), "
        + "term \(server.pointee.node.term)"
    case .member: preconditionFailure("\(id) is a member")
    }
  }
}

import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// Secretaries and observers: machines that come and go, with nothing to come back from. They serve the first group;
/// other groups have members only.
extension Simulation {
  /// The numbers of the fleet begin here, so that those of members stay dense however often the fleet changes.
  package static let firstFleetNode = NodeID(32_768)
  static var fleetCapacity: Int { 8_192 }

  /// The machines of the fleet that there ever were, in order of their numbers.
  package var fleet: [NodeID] {
    (0..<fleetCount).map { NodeID(Simulation.firstFleetNode.rawValue + UInt32($0)) }
  }

  /// Starts a machine of the fleet: in the place of one that is gone at the site, or as a new one.
  ///
  /// - Returns: Its number; nil when there are too many.
  /// - Throws: ``RaftNetworkModel/NetworkError`` when the network takes no more endpoints.
  package mutating func hire(
    _ role: FleetMachineRole, at site: SiteID, machine: MachineModel, avoiding inUse: Set<NodeID> = []
  ) throws(NetworkError) -> NodeID? {
    reserveFleet()
    if let free = vacancy(at: site, machine: machine, avoiding: inUse) {
      zoneTraffic.remove(machines[free.slot].endpoint)
      machines[free.slot].process.deallocate()
      machines[free.slot].process = process(role, free, site, machine, UInt64(machines[free.slot].incarnation) + 1)
      machines[free.slot].fleetRole = role
      start(free.slot)
      return free
    }
    guard fleetCount < Simulation.fleetCapacity else { return nil }
    let id = NodeID(Simulation.firstFleetNode.rawValue + UInt32(fleetCount))
    let endpoint = try network.addEndpoint(at: site)
    (machines + id.slot).initialize(
      to: Machine(
        id: id, site: site, endpoint: endpoint, model: machine, process: process(role, id, site, machine, 1),
        role: role, burst: weights.resolution))
    fleetCount += 1
    start(id.slot)
    return id
  }

  /// The departed machine whose slot the next hire takes, if any.
  package func vacancy(at site: SiteID, machine: MachineModel, avoiding inUse: Set<NodeID>) -> NodeID? {
    fleet.first { id in
      let vacant = machines + id.slot
      return vacant.pointee.status == .down && vacant.pointee.site == site && vacant.pointee.model == machine
        && !inUse.contains(id) && !crashedFleet.contains(id)
    }
  }

  /// Lets a machine of the fleet know that it is to go: a secretary tells its leader, and an observer
  /// sends its own observers elsewhere.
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

  /// Makes a machine that is to go hand its work over.
  mutating func deliverRevocationNotice(_ slot: Int) {
    guard machines[slot].isLeaving else { return }
    machines[slot].process.leaveCommitPath()
    switch machines[slot].process {
    case .secretary(let server): server.pointee.retire(at: machines[slot].clock.local(now))
    case .observer(let server): server.pointee.retire()
    case .member: break
    }
  }

  /// Ends a machine of the fleet at once, and all that it holds.
  @discardableResult
  package mutating func dismiss(_ node: NodeID) -> Bool {
    crashedFleet.remove(node)
    guard isFleet(node), crash(node) else { return false }
    retireFleetCounters(node.slot)
    forgetSkippedWrites(missedBy: node)
    refreshFleet()
    return true
  }

  /// A secretary or observer loses all that it holds, but keeps its machine.
  package mutating func crashFleetNode(_ node: NodeID) {
    if machines[node.slot].isUp, dismiss(node) { crashedFleet.insert(node) }
  }

  /// Starts a crashed secretary or observer again, without any state.
  package mutating func restartFleetNode(_ node: NodeID) {
    guard crashedFleet.remove(node) != nil, let role = fleetRole(node) else { return }
    let machine = machines + node.slot
    let (wasLeaving, bytesInAtLaunch) = (machine.pointee.isLeaving, machine.pointee.bytesInAtLaunch)
    machine.pointee.process.deallocate()
    machine.pointee.process = process(
      role, node, machine.pointee.site, machine.pointee.model, UInt64(machine.pointee.incarnation) + 1)
    start(node.slot)
    // An interrupted first transfer counts towards the bytes that the node needed to get ready.
    if let bytesInAtLaunch { machine.pointee.bytesInAtLaunch = bytesInAtLaunch }
    if wasLeaving { noticeRevocation(node) }
  }

  /// Where a machine of the fleet is in its life.
  package func fleetStatus(_ node: NodeID) -> FleetMachineStatus {
    switch machines[node.slot].status {
    case .running: machines[node.slot].isLeaving ? .leaving : .working
    case .paused: .paused
    case .down, .failed: .gone
    }
  }

  /// What a machine of the fleet does.
  package func fleetRole(_ node: NodeID) -> FleetMachineRole? { machines[node.slot].fleetRole }

  /// Whether a number is one of the fleet's.
  package func isFleet(_ node: NodeID) -> Bool {
    node >= Simulation.firstFleetNode && node.slot - Simulation.firstFleetNode.slot < fleetCount
  }

  /// Whether there is a machine with the number.
  @inline(__always)
  func exists(_ node: NodeID) -> Bool { node.slot < machineCount || isFleet(node) }

  // MARK: Lives

  private mutating func process(
    _ role: FleetMachineRole, _ id: NodeID, _ site: SiteID, _ machine: MachineModel, _ life: UInt64
  ) -> ServerProcess {
    let incarnation = Incarnation(life)
    switch role {
    case .secretary(let capacity):
      var settings = SecretarySettings(locality: Locality(site.rawValue))
      settings.capacity = capacity
      settings.feedCapacity = weights.entries(forWrites: settings.feedCapacity)
      settings.enlistmentInterval = min(setup.raft.heartbeatInterval, setup.raft.relayTimeout / 3)
      settings.longestHold = setup.raft.electionTimeout.lowerBound / 2
      settings.feedExpiry = setup.raft.feedExpiry
      var server = SecretaryServer(id: id, incarnation: incarnation, settings: settings, contacts: members, now: now)
      #if Mutants
        if let mutant = setup.mutant { server.play(mutant) }
      #endif
      return .secretary(server)
    case .observer(var settings):
      settings.window = UInt32(weights.entries(forWrites: Int(settings.window)))
      var server = ObserverServer(
        id: id, incarnation: incarnation, observer: settings, settings: observerServerSettings(on: machine),
        raft: raftSettings(at: site),
        sources: [], now: now)
      #if Mutants
        if let mutant = setup.mutant { server.play(mutant) }
      #endif
      return .observer(server)
    }
  }

  /// How observers answer; what they apply is reported where it is looked at.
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
    closeConnections(of: machines[slot].endpoint)
    machines[slot].timerArmed = .distantFuture
    machines[slot].clock = LocalClock()
    hasUnannouncedFleet = true
    // Observers that start in the same instant are to know of each other before they choose a source.
    if case .observer = machines[slot].process { armTimer(slot) } else { endTurn(slot) }
  }

  private mutating func retireFleetCounters(_ slot: Int) {
    switch machines[slot].process {
    case .secretary(let server): retiredSecretaries = retiredSecretaries + server.pointee.node.counters
    case .observer(let server): retiredObservers = retiredObservers + server.pointee.node.counters
    case .member: break
    }
  }

  // MARK: Who knows whom

  /// The machines of the first group's members that have not failed permanently.
  var members: [NodeID] { groups[GroupID.first.slot].members.filter { machines[$0.slot].status != .failed } }

  /// Whom the observers of a site may ask for a feed: secretaries, members, and each other.
  private func feedCandidates(at site: SiteID) -> [FeedCandidate] {
    func candidate(_ node: NodeID, _ kind: FeedCandidate.Kind) -> FeedCandidate {
      let there = machines[node.slot].site
      return FeedCandidate(
        node: node, distance: there == site ? 0 : max(1, delay(from: there, to: site).nanoseconds), kind: kind)
    }
    var candidates = members.map { candidate($0, .member) }
    for id in fleet where machines[id.slot].status == .running && !machines[id.slot].isLeaving {
      if case .secretary = machines[id.slot].fleetRole {
        candidates.append(candidate(id, .secretary))
      } else if machines[id.slot].site == site {
        candidates.append(candidate(id, .observer))
      }
    }
    return candidates
  }

  func delay(from: SiteID, to: SiteID) -> TimeSpan {
    from == to ? .zero : setup.links[from, to].delay
  }

  /// Broadcasts changes of the fleet and of members' machines, as an operator would.
  mutating func refreshFleet() {
    guard fleetCount > 0 else { return }
    hasUnannouncedFleet = false
    let contacts = members
    var sources = [[FeedCandidate]?](repeating: nil, count: setup.links.siteCount)
    for id in fleet where machines[id.slot].isUp {
      switch machines[id.slot].process {
      case .secretary(let server): server.pointee.setContacts(contacts)
      case .observer(let server):
        let site = machines[id.slot].site
        let candidates = sources[site.slot] ?? feedCandidates(at: site)
        sources[site.slot] = candidates
        server.pointee.setCandidates(candidates)
        // One whose source is gone looks for the next without waiting for its timer.
        if machines[id.slot].status == .running { armTimer(id.slot) }
      case .member: break
      }
    }
    refreshReaders()
  }

  /// Tells each site's clients which observers serve reads, as a load balancer's health check would.
  mutating func refreshReaders() {
    let readers = observersAtWork
    for slot in clients.indices {
      let site = clients[slot].site
      clients[slot].setReaders(readers.filter { machines[$0.slot].site == site })
    }
  }

  /// The observers that clients may ask.
  private var observersAtWork: [NodeID] {
    fleet.filter { id in
      guard case .observer = machines[id.slot].fleetRole else { return false }
      return machines[id.slot].isUp && !machines[id.slot].isLeaving && hasCaughtUp(id)
    }
  }

  /// Tells members where each of them stands, so that secretaries and snapshots come from nearby.
  mutating func placeMembers() {
    for node in memberIDs { machines[node.slot].process.server.setLocalities(localities) }
  }

  // MARK: Looking

  /// What the secretaries did, those that are gone included.
  package var secretaryCounters: SecretaryCounters {
    fleet.reduce(into: retiredSecretaries) { sum, id in
      if machines[id.slot].isUp, case .secretary(let server) = machines[id.slot].process {
        sum = sum + server.pointee.node.counters
      }
    }
  }

  /// What the observers did, those that are gone included.
  package var observerCounters: ObserverCounters {
    fleet.reduce(into: retiredObservers) { sum, id in
      if machines[id.slot].isUp, case .observer(let server) = machines[id.slot].process {
        sum = sum + server.pointee.node.counters
      }
    }
  }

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

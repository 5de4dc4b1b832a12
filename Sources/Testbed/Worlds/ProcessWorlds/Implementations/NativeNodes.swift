import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNodeHarness
import RaftRuntime
import RaftWire

/// eraft's own nodes: an `eraft node` process each, which is controlled through the admin protocol.
final class NativeNodes: Implementation {
  let limits = MembershipLimits()
  let learnersServeClients = true
  let isInstrumented = true

  private unowned let world: ProcessWorld
  /// Each member's last status, and when it arrived.
  private var statuses: [NodeID: (status: NodeStatus, at: Instant)] = [:]
  /// The voter that wins the first election in the simulator.
  private var firstLeader: NodeID?
  /// When it is to campaign, by the machine's clock, and whether it has its connections; nil once it has been told to.
  private var firstCampaign: (at: Instant, isConnected: Bool)?
  /// The nodes whose sample from before time zero is still to come.
  private var awaitedSamples: Set<NodeID> = []
  private var plan: RunPlan { world.plan }

  init(in world: ProcessWorld) { self.world = world }

  func prepare(_ isInterrupted: () -> Bool, _ progress: (RunProgress) -> Void) throws {
    firstLeader = try plan.simulatedFirstLeader()
    try world.loadKeys(isInterrupted, progress)
    try world.startInitialMembers()
  }

  func spawn(_ node: ProcessNode, waits: Bool) throws -> any HostedProcess {
    let file = "node-\(node.id.rawValue).yaml"
    try world.directory.write(NodeFile.yaml(world.nodeFile(of: node)), to: file)
    var command = [
      world.executable, "node", "--config", "\(world.directory.path)/\(file)", "--driven", "--log-level", "notice",
    ]
    if node.role.isMember, !node.wasStarted { command.append("--create") }
    if plan.spec.record.checks != .none { command.append("--report-applied") }
    let child = try world.testbed.start(command, errors: "\(world.directory.path)/\(node.logName)", for: .node(node.id))
    if !waits { child.send("go") }
    tellOrigin(to: child, of: node.id)
    return child
  }

  private func tellOrigin(to child: (any HostedProcess)?, of node: NodeID) {
    guard let origin = world.origin else { return }
    child?.send("origin \((origin + world.testbed.clock(of: .node(node)).ahead).nanoseconds)")
  }

  func runLeadIn(unless isInterrupted: () -> Bool) throws {
    guard plan.spec.start == .ready else { return }
    releaseNodes(campaigningAfter: .zero)
    var nextTransfer = Instant.zero
    // A system that is still not ready by then is measured as it is, as in the simulator.
    try world.wait(for: plan.leadIn + plan.fleetTransferTime, unless: isInterrupted) {
      let transfers = world.memberGroups.indices.compactMap(transferToFirstLeader)
      if !transfers.isEmpty {
        guard MonotonicClock.now >= nextTransfer else { return false }
        for (leader, wanted) in transfers { world.ask(.transferLeadership(to: wanted), of: leader.slot) }
        nextTransfer = MonotonicClock.now + plan.transferTimeout
        return false
      }
      return world.memberGroups.allSatisfy { $0.leader != nil }
        && world.nodes.allSatisfy { $0.child == nil || $0.isLeaving || $0.hasCaughtUp }
    }
    firstCampaign = nil
    // The leader needs a round trip to commit its first entry, and routes need another to form.
    try world.wait(for: plan.longestDelay * 4, unless: isInterrupted) { false }
    awaitedSamples = Set(world.nodes.filter { $0.status == .running }.map(\.id))
    for node in awaitedSamples { world.nodes[node.slot].child?.send("sample") }
    try world.wait("the nodes did not report their counters", unless: isInterrupted) {
      awaitedSamples.allSatisfy { world.nodes[$0.slot].status != .running }
    }
  }

  /// Nil unless a group has another leader than it would start with in the simulator.
  private func transferToFirstLeader(ofGroup place: Int) -> (from: NodeID, to: NodeID)? {
    let (group, home) = (world.memberGroups[place], plan.homes[place % plan.homes.count])
    guard let leader = group.leader else { return nil }
    guard world.memberGroups.count > 1 else { return firstLeader.flatMap { $0 == leader ? nil : (leader, $0) } }
    let atHome = group.first.filter { world.nodes[$0.slot].site == home }
    return atHome.contains(leader) ? nil : atHome.first.map { (leader, $0) }
  }

  func begin(at origin: Instant) {
    if plan.spec.start == .cold {
      // Without `group.leader`, the simulator waits for a timeout too. The votes must arrive before the first can expire.
      let lastMoment = plan.spec.group.raft.electionTimeout.lowerBound - plan.longestDelay * 3 - .milliseconds(50)
      releaseNodes(campaigningAfter: plan.firstLeader == nil ? lastMoment : .zero)
    }
    for node in world.nodes { tellOrigin(to: node.child, of: node.id) }
  }

  /// Starts the members, which have waited so that their election timers begin together.
  private func releaseNodes(campaigningAfter delay: TimeSpan) {
    for node in world.nodes where node.status == .starting { node.child?.send("go") }
    for node in world.nodes {
      // Its file may have been written before the engine set this.
      if let priority = node.priority { node.child?.send("priority \(priority)") }
    }
    guard let firstLeader else { return }
    firstCampaign = (MonotonicClock.now + delay, false)
    world.nodes[firstLeader.slot].child?.send("connect")
  }

  func poll() {
    // Requests for votes would be lost without the connections.
    guard let firstLeader, let (time, isConnected) = firstCampaign, isConnected, MonotonicClock.now >= time else {
      return
    }
    world.ask(.campaign, of: firstLeader.slot)
    firstCampaign = nil
  }

  func finish() {}

  func read(_ line: String, from node: NodeID) {
    let ahead = world.testbed.clock(of: .node(node)).ahead
    if let report = NodeReport(line: line, clockAhead: ahead) {
      if report == .connected, let (time, _) = firstCampaign {
        // If two peers dialled each other, one connection is still to be closed, with the frames on it.
        let handshake = (plan.spec.world == .local ? .zero : longestRoundTrip(from: node)) + .milliseconds(30)
        firstCampaign = (max(time, MonotonicClock.now + handshake), true)
      }
      if case .sample = report { awaitedSamples.remove(node) }
      world.handle(report, of: node)
    } else if let delay = HostDelay(line: line, clockAhead: ahead) {
      world.hostDelays.record(delay, of: world.nodes[node.slot].name)
    }
  }

  private func longestRoundTrip(from node: NodeID) -> TimeSpan {
    plan.initialNodes.map { world.roundTrip(between: world.nodes[node.slot].site, and: $0.site) }.max() ?? .zero
  }

  func handleExit(of node: ProcessNode) {
    world.failures.append("\(node.name) ended by itself: \(world.directory.tail(of: node.logName))")
  }

  func requestSamples(of nodes: [NodeID]) {
    for node in nodes { world.nodes[node.slot].child?.send("sample") }
    for load in world.loads where !load.isDone { load.child.send("sample") }
  }

  func introduce(_ node: ProcessNode) {
    // Only a member knows its own incarnation. Peers that were given a different one would reject it.
    let address = PeerAddress(
      node: NodeIntroduction(
        node: node.id, incarnation: node.role.isMember ? 0 : 1, role: node.role, locality: Locality(node.site.rawValue),
        site: plan.spec.sites[node.site.slot]),
      host: node.address.host, port: node.address.port)
    for other in world.nodes where other.id != node.id && other.status.isUp && other.group == node.group {
      world.ask(.introduce([address]), of: other.id.slot)
    }
  }

  func warn(_ node: NodeID, ofTerminationIn timeLeft: TimeSpan) {
    world.ask(.interrupt(InterruptionNotice(action: .terminate, timeLeft: timeLeft)), of: node.slot)
  }

  func send(_ command: LeaderCommand, to leader: NodeID) {
    switch command {
    case .transferLeadership(let node, let isRetiring, let effect):
      world.ask(.transferLeadership(to: node, isRetiring: isRetiring), of: leader.slot) { world, answer in
        switch answer {
        case .success(.refused(let refusal)): world.events.append(.transferRejected(effect, reason: "\(refusal)"))
        case .failure(let error): world.events.append(.transferRejected(effect, reason: "\(error)"))
        case .success: break
        }
      }
    case .propose(let change, _): world.ask(.change(change), of: leader.slot)
    }
  }

  /// The view is complete when the leader replies, with the others' recent statuses, so that a hung member cannot delay it.
  func view(from leader: NodeID, completion: @escaping (GroupView?) -> Void) {
    let group = world.nodes[leader.slot].group
    let others = world.nodes.filter {
      $0.group == group && $0.role.isMember && $0.status == .running && $0.id != leader
    }
    .map(\.id)
    for node in others {
      world.ask(.status, of: node.slot) { [unowned self] world, answer in
        if case .success(.status(let status)) = answer { statuses[node] = (status, world.now) }
      }
    }
    world.ask(.status, of: leader.slot) { [unowned self] world, answer in
      guard case .success(.status(let status)) = answer else { return completion(nil) }
      let recent = others.filter { world.nodes[$0.slot].status == .running }.compactMap { statuses[$0] }
        .filter { world.now - $0.at <= .seconds(2) }
      completion(GroupView(leader: status, others: recent.map(\.status)))
    }
  }
}

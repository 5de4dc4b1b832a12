import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation

/// The second phase: faults stop, and the group must recover within a bound.
extension FuzzRun {
  /// Stops all faults and waits until the group has recovered.
  mutating func recover() {
    stopFaults()
    let lasting = beginLastingFaults()
    let faulty = lasting.map(\.node)
    let slice = plan.setup.raft.electionTimeout.lowerBound / 2
    var deadline = plan.deadline
    var heldUp: [NodeID] = []
    while failure == nil, !hasRecovered {
      if simulation.now >= deadline {
        guard heldUp.isEmpty else { return failToRecover(FuzzFailure.Check.liveness) }
        for group in simulation.groupIDs { heldUp += holdUpDisrupters(of: group) }
        guard !heldUp.isEmpty else { return failToRecover(FuzzFailure.Check.liveness) }
        deadline = simulation.now + plan.recoveryTime
      }
      probe(simulation.groupIDs.filter { !probedGroups.contains($0) })
      advance(to: simulation.now + slice)
      stopFormerMembers()
    }
    // A leader that lacks links keeps its quorum, but some healthy replicas do not hear from it.
    if failure == nil, !faulty.isEmpty, !lasting.contains(where: \.lacksLinks) {
      awaitHealthyReplicas(besides: faulty + heldUp)
    }
    guard failure == nil else { return }
    if !faulty.isEmpty { deadline = max(deadline, simulation.now + plan.recoveryTime) }
    for node in heldUp { simulation.resume(node) }
    endLastingFaults(of: faulty)
    simulation.stopClients()
    stopFormerMembers()
    // A member that lags far behind, on a slow link with a small window, has no time limit as long as it makes
    // progress.
    var progress = slowestMembers
    while failure == nil, !simulation.clientsAreDrained || !hasConverged {
      guard simulation.now < deadline else { return failToRecover(FuzzFailure.Check.catchingUp) }
      advance(to: simulation.now + slice)
      stopFormerMembers()
      if slowestMembers > progress {
        progress = slowestMembers
        deadline = max(deadline, simulation.now + plan.recoveryTime)
      }
    }
    if failure == nil { coverage.count(.recoveries) }
  }

  /// Waits until the healthy members and the observers have applied what each group's leader has now. A majority that commits
  /// would hide a replica that waits for a faulty source. There is no time limit as long as one of them advances.
  private mutating func awaitHealthyReplicas(besides faulty: [NodeID]) {
    // Reads would tell an observer that its source lags, and a stalled member lags only once the leader's window is full.
    simulation.stopClients()
    for _ in 0..<8 {
      probe(simulation.groupIDs)
      advance(to: simulation.now + plan.setup.raft.electionTimeout.lowerBound / 2)
    }
    let goals = simulation.groupIDs.compactMap { group in
      leader(of: group).map { (group: group, index: simulation.appliedIndex(of: $0)) }
    }
    var (least, deadline) = (Int.max, Instant.distantFuture)
    while failure == nil {
      let lags = goals.flatMap { goal in
        appliedIndexes(in: goal.group, besides: faulty).map { max(0, goal.index - $0) }
      }
      let missing = lags.reduce(0, +)
      if missing == 0 { return }
      if missing < least { (least, deadline) = (missing, simulation.now + plan.recoveryTime) }
      guard simulation.now < deadline else { return failToRecover(FuzzFailure.Check.healthyCatchingUp) }
      advance(to: simulation.now + plan.setup.raft.electionTimeout.lowerBound / 2)
      stopFormerMembers()
    }
  }

  /// The applied indexes of a group's running members and observers. Without a leader, a single zero.
  private func appliedIndexes(in group: GroupID, besides faulty: [NodeID]) -> [LogIndex] {
    guard simulation.groupIDs.contains(group) else { return [] }
    guard let leader = leader(of: group) else { return [.zero] }
    let members = runningMembers(under: leader).filter { !faulty.contains($0) }
    return members.map { simulation.appliedIndex(of: $0) } + (group == .first ? observersAppliedIndexes : [])
  }

  private func runningMembers(under leader: NodeID) -> [NodeID] {
    simulation.configuration(of: leader).members.filter {
      $0.slot < simulation.machineCount && simulation.status($0) == .running
    }
  }

  /// Switches off the machines that the group has removed, as an operator does: without leader stickiness a removed
  /// server that does not know of its removal campaigns for ever (thesis, 4.2.3).
  private mutating func stopFormerMembers() {
    // The membership procedure decides when its machines can be shut down.
    guard managed.isIdle else { return }
    for group in simulation.groupIDs { stopFormerMembers(of: group) }
  }

  private mutating func stopFormerMembers(of group: GroupID) {
    // During a change, a node may be about to be added again.
    guard let leader = leader(of: group), !simulation.hasPendingConfiguration(leader) else { return }
    // Stop replacing members: a replacement could add a node that is about to be shut down.
    schedule.endReplacements()
    let configuration = simulation.configuration(of: leader)
    for node in machines(of: group) {
      // A later leader may commit a change that adds the node again, which the earlier one did not have.
      if configuration.members.contains(node), switchedOff.remove(node) != nil { restart(node) }
      guard !configuration.members.contains(node), !simulation.configuration(of: node).voters.isEmpty else { continue }
      // A removed leader keeps running until the remaining members know of its removal: they may need its vote until
      // then.
      guard simulation.role(of: node) != .leader else { continue }
      // A deposed leader does not know of a member that its successor has added.
      guard simulation.appliedIndex(of: node) <= simulation.appliedIndex(of: leader) else { continue }
      guard simulation.crash(node) else { continue }
      switchedOff.insert(node)
      timeline?.log("\(node), which was removed, is switched off", simulation)
    }
  }

  /// Pauses and returns the nodes that campaign although a change in progress removes them.
  ///
  /// Without pre-vote and leader stickiness they can depose every leader before the change commits, if timeouts are
  /// short compared with the delays (thesis, 4.2.3). They cannot be shut down yet: if the change fails, they remain
  /// members.
  private mutating func holdUpDisrupters(of group: GroupID) -> [NodeID] {
    guard !plan.setup.raft.usesPreVote, !plan.setup.raft.checksQuorum else { return [] }
    let running = machines(of: group).filter { simulation.status($0) == .running }
    let newest = running.max { simulation.lastPosition(of: $0) < simulation.lastPosition(of: $1) }
    guard let newest else { return [] }
    let members = simulation.configuration(of: newest).members
    let disrupters = running.filter { node in
      // Only nodes that have campaigned since the faults stopped are disruptive.
      !members.contains(node) && campaigns[node.slot].map { $0.at >= plan.calm } ?? false
    }
    for node in disrupters where simulation.pause(node) {
      coverage.count(.disruptersHeldUp)
      timeline?.log("\(node), which a change removes, is held up", simulation)
    }
    return disrupters
  }

  /// The sum over all groups of the lowest applied index among the running members of the leader's configuration.
  /// Leaderless groups count as zero.
  private var slowestMembers: UInt64 {
    simulation.groupIDs.reduce(0) { sum, group in
      guard let leader = leader(of: group) else { return sum }
      return sum + (runningMembers(under: leader).map { simulation.appliedIndex(of: $0).rawValue }.min() ?? 0)
    }
  }

  private mutating func stopFaults() {
    schedule.endFaults()
    for slot in 0..<simulation.machineCount {
      let node = NodeID(UInt32(slot))
      simulation.repairDisk(node)
      simulation.resume(node)
      // A fault that was armed and did not fire never will.
      if simulation.status(node) == .running, !simulation.hasFailedWrite(node) { isDoomed[slot] = false }
    }
    for node in simulation.fleet { simulation.resume(node) }
    simulation.healAll()
    for effect in [LinkEffect.restore, .setLoss(0), .setDuplication(0)] {
      _ = try? simulation.apply(LinkChange(.all, effect))
    }
    // Retransmission backoff can stall a connection for a long time; new connections start without it.
    simulation.resetConnections()
    for slot in 0..<simulation.machineCount { restart(NodeID(UInt32(slot))) }
    timeline?.log("faults stop; the group has until \(plan.deadline) to recover", simulation)
    observe()
  }

  /// In two of three plans, a minority is faulty until the others have recovered.
  private mutating func beginLastingFaults() -> [LastingFault] {
    var random = RandomSource(seed: plan.seed, stream: 0xAB5E17)
    let kinds = LastingFault.Kind.allCases.filter { $0.isTolerated(with: plan.setup.raft) }
    var faulty: [LastingFault] = []
    for _ in 0..<plan.seed % 3 {
      let candidates = (0..<simulation.machineCount).map { NodeID(UInt32($0)) }
        .filter { simulation.status($0) == .running && mayLose($0) }
      guard !candidates.isEmpty else { break }
      // The faults of a node that others depend on are the ones that can spread.
      let sources = candidates.filter(simulation.fleet.compactMap { simulation.feedSource(of: $0) }.contains)
      let victims = !sources.isEmpty && random.nextBool(probability: 0.5) ? sources : candidates
      let node = victims[Int(random.next(below: UInt64(victims.count)))]
      let kind = kinds[Int(random.next(below: UInt64(kinds.count)))]
      // A leader with both faults serves nothing, and may reach no successor.
      let hasBoth = [.stalled, .slow].contains(kind) && kinds.contains(.halfConnected) && plan.seed % 4 >= 2
      let fault = LastingFault(node: node, kind: kind, lacksLinks: kind == .halfConnected || hasBoth)
      let others = networkSlots.filter { $0 != fault.node.slot }.map { NodeID(UInt32($0)) }
      do { try fault.begin(in: &simulation, others: others, plan.setup.raft, &random) } catch {
        fail(FuzzFailure.Check.vacuity, ["\(fault.node) cannot be made \(fault.kind.rawValue): \(error)"])
      }
      // Neither the next fault nor a change of membership may count on it.
      isDoomed[fault.node.slot] = true
      // No procedure can take a fault into account before the leader could have noticed it.
      managed.interrupt(until: simulation.now + plan.setup.raft.electionTimeout.upperBound)
      faulty.append(fault)
      timeline?.log("\(fault.node) stays \(kind.rawValue)\(hasBoth ? ", and loses links" : "")", simulation)
    }
    if !faulty.isEmpty { coverage.count(.recoveriesWithoutOne) }
    observe()
    return faulty
  }

  private mutating func endLastingFaults(of faulty: [NodeID]) {
    guard !faulty.isEmpty else { return }
    simulation.healAll()
    simulation.resetConnections()
    for node in faulty {
      isDoomed[node.slot] = false
      carryOut(.restoreDisk(node))
      restart(node)
    }
  }

  /// The client ID of the writes that probe for recovery. They bypass the clients, whose routing is not under test.
  static var prober: ClientID { ClientID(.max) }

  /// Hands the leader of each group a write, on a key that no client reads.
  mutating func probe(_ groups: [GroupID]) {
    for group in groups {
      guard let leader = leader(of: group), let key = probedKey(of: group) else { continue }
      // Above every client's sequence number, so that no expired session blocks the probe. Clients whose sessions
      // expired after a probe continue above its number, in other groups too.
      probes = max(probes, 1 << 40) + (simulation.groupIDs.count == 1 ? 1 : 1 << 32)
      simulation.submit(
        ClientRequest(
          client: FuzzRun.prober, sequence: SequenceNumber(probes), operation: .put(key, [1]),
          consistency: .linearizable),
        to: leader)
    }
  }

  /// A key that is routed to a group; nil if none of 1,000 candidates is.
  private func probedKey(of group: GroupID) -> Key? {
    if simulation.groupIDs.count == 1 { return Key(Array("probe".utf8)) }
    return (0..<1_000).lazy.map { Key(Array("probe\($0)".utf8)) }.first { simulation.router.group(of: $0) == group }
  }

  private var hasRecovered: Bool { !simulation.isRegrouping && hasAppliedProbes }

  /// Whether every group has elected a leader, and applied a write that began after the faults stopped.
  private var hasAppliedProbes: Bool {
    simulation.groupIDs.allSatisfy { leader(of: $0) != nil && (probedGroups.contains($0) || awaitsSecondCopy) }
  }

  /// Whether the leader rightly rejects writes: it has the state and has committed, and no other full voter is sure to catch up.
  private var awaitsSecondCopy: Bool {
    guard let leader else { return false }
    let node = simulation.node(leader)
    let healthy = node.configuration.members.count { node.configuration.isFullVoter($0) && !isDoomed[$0.slot] }
    return node.isWitnessFull && !node.isWitness && node.term(at: node.commitIndex) == node.term && healthy < 2
  }

  private var hasConverged: Bool { managed.isIdle && simulation.groupIDs.allSatisfy { hasConverged($0) } }

  /// Whether every member of a group, except failed ones, has applied its leader's whole log, and no change is in
  /// progress.
  private func hasConverged(_ group: GroupID) -> Bool {
    guard let leader = leader(of: group) else { return false }
    let end = simulation.lastPosition(of: leader)
    let configuration = simulation.configuration(of: leader)
    if configuration.isJoint && configuration.leavesAutomatically { return false }
    return simulation.appliedIndex(of: leader) == end.index
      && (group != .first || observersAppliedIndexes.allSatisfy { $0 == end.index })
      && configuration.members.allSatisfy { member in
        guard member.slot < simulation.machineCount else { return false }
        return simulation.status(member) == .failed
          || (simulation.status(member) == .running && simulation.appliedIndex(of: member) == end.index
            && simulation.configuration(of: member) == configuration)
      }
  }

  private mutating func failToRecover(_ property: String) {
    var details = [
      "the faults stopped at \(plan.calm), and by \(simulation.now) "
        + (hasAppliedProbes ? "not every member was up to date" : "a group had applied no write that began since")
    ]
    if simulation.isRegrouping { details.append("keys are still being moved") }
    for slot in 0..<simulation.machineCount { details.append(simulation.describe(NodeID(UInt32(slot)))) }
    for node in simulation.fleet { details.append(simulation.describe(node)) }
    if let goal = managed.procedure?.goal { details.append("the membership procedure has not ended: \(goal.words)") }
    fail(
      isManaged && property == FuzzFailure.Check.liveness ? FuzzFailure.Check.managedLiveness : property, details)
  }
}

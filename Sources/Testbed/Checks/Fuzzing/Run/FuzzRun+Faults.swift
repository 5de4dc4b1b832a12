import Raft
import RaftBase
import RaftNetworkModel
import RaftSimulation

/// Fault injection.
extension FuzzRun {
  mutating func carryOut(_ item: FaultSchedule.Item) {
    switch item {
    case .begin(let fault):
      // Seeded by the plan's seed and the fault's number, so that removing another fault does not change this one.
      var random = RandomSource(seed: plan.seed, stream: 0x7203_B1E0 + UInt64(fault.number))
      let deed = begin(fault, &random)
      if deed != nil, !fault.kind.armsDisk { fired += 1 }
      timeline?.log(fault, deed, simulation)
    case .restart(let node): restart(node)
    case .disarmAndRestart(let node):
      simulation.forgetCrashPoint(node)
      restart(node)
    case .crashAgain(let node, let operation, let span):
      guard simulation.crashInsideDiskWrite(node, operation: operation) else { return }
      schedule.add(.disarmAndRestart(node), at: simulation.now + span)
      timeline?.log("\(node) is to crash in operation \(operation) of its files again", simulation)
    case .resume(let node): simulation.resume(node)
    case .cutOff(let node, let span): cutOff(node, for: span)
    case .deafen(let node, let span): cutOff(node, for: span, onlyHearing: true)
    case .delayCandidate(let fault): takeStep(of: fault)
    case .heal(let partition): simulation.heal(partition)
    case .restoreLinks: _ = try? simulation.apply(LinkChange(.all, .restore))
    case .restoreDisk(let node):
      simulation.slowDisk(node, by: .zero)
      simulation.stallDisk(node, false)
      simulation.fillDisk(node, false)
    case .replace(let old, let new): replace(old, by: new)
    case .stepProcedure: stepProcedure()
    case .revoke(let node):
      if simulation.dismiss(node) { timeline?.log("\(node) of the fleet is gone", simulation) }
    }
  }

  /// Injects a fault and returns its description, or nil if it is not applicable at present.
  private mutating func begin(_ fault: PlannedFault, _ random: inout RandomSource) -> String? {
    let node = target(&random)
    switch fault.kind {
    case .crash: return crash(node, for: fault.span, &random)
    case .crashAtWrite: return crashAtWrite(node, for: fault.span, &random)
    case .crashInsideWrite: return crashInsideWrite(node, for: fault.span, &random)
    case .failWrite: return failWrite(node)
    case .corrupt: return corrupt(node, for: fault.span)
    case .wipe: return wipe(node, for: fault.span)
    case .pause:
      guard simulation.pause(node) else { return nil }
      coverage.count(.pauses)
      schedule.add(.resume(node), at: simulation.now + fault.span)
      return "\(node) is paused for \(fault.span)"
    case .skewClock:
      let error = Int64(1 + random.next(below: UInt64(plan.clockError))) * (random.nextBool(probability: 0.5) ? 1 : -1)
      guard isMember(node), simulation.status(node) == .running else { return nil }
      simulation.setClockError(node, partsPerMillion: error)
      coverage.count(.clocksSkewed)
      return "the clock of \(node) is off by \(error) ppm"
    case .slowDisk:
      guard isMember(node), simulation.status(node) == .running else { return nil }
      let delay = random.next(in: .milliseconds(1)...plan.setup.raft.electionTimeout.upperBound)
      simulation.slowDisk(node, by: delay)
      coverage.count(.disksSlowed)
      schedule.add(.restoreDisk(node), at: simulation.now + fault.span)
      return "durable writes of \(node) take \(delay) longer for \(fault.span)"
    case .stallDisk:
      guard isMember(node), simulation.status(node) == .running else { return nil }
      simulation.stallDisk(node, true)
      coverage.count(.disksStalled)
      schedule.add(.restoreDisk(node), at: simulation.now + fault.span)
      return "the disk of \(node) stalls for \(fault.span)"
    case .fillDisk:
      guard isMember(node), simulation.status(node) == .running else { return nil }
      simulation.fillDisk(node, true)
      coverage.count(.disksFilled)
      schedule.add(.restoreDisk(node), at: simulation.now + fault.span)
      return "the disk of \(node) has only a reserve left for \(fault.span)"
    case .split, .isolate, .oneWay, .bridge, .cutSites: return cut(fault, node, &random)
    case .strandLeader: return strandLeader(for: fault.span, &random)
    case .deafenAfterTransfer: return deafenAfterTransfer(to: successor(&random) ?? node, for: fault.span, &random)
    case .delayCandidate: return delayCandidate(for: fault.span, &random)
    case .disturbLinks: return disturbLinks(for: fault.span, &random)
    case .change: return changeMembership(&random)
    case .manage: return requestChange(&random)
    case .prioritize:
      guard isMember(node) else { return nil }
      let priority = UInt8(random.next(below: 4))
      simulation.setPriority(priority, of: node)
      return "\(node) has priority \(priority)"
    case .transfer: return transfer(to: successor(&random) ?? node)
    case .hire, .revoke, .revokeWithNotice, .pauseFleet, .cutOffFleet: return beginFleet(fault, &random)
    case .addGroup: return addGroup(&random)
    case .removeGroup: return removeGroup(&random)
    }
  }

  /// Picks the leader with probability 0.4, otherwise a random machine that considers itself a member.
  private func target(_ random: inout RandomSource) -> NodeID {
    let wantsLeader = random.nextBool(probability: 0.4)
    let members = (0..<simulation.machineCount).map { NodeID(UInt32($0)) }.filter { isMember($0) }
    let any = members.isEmpty ? NodeID(0) : members[Int(random.next(below: UInt64(members.count)))]
    return wantsLeader ? leader ?? any : any
  }

  /// Whether the node has a configuration that it is part of.
  private func isMember(_ node: NodeID) -> Bool { simulation.configuration(of: node).members.contains(node) }

  /// The machines of a group, whether or not they are members.
  func machines(of group: GroupID) -> [NodeID] {
    (0..<simulation.machineCount).map { NodeID(UInt32($0)) }.filter { simulation.group(of: $0) == group }
  }

  /// The running leader with the highest term in any group.
  var leader: NodeID? { leader(of: nil) }

  /// The running leader with the highest term in a group, or in any group for nil.
  func leader(of group: GroupID?) -> NodeID? {
    var best: NodeID?
    for slot in 0..<simulation.machineCount {
      let id = NodeID(UInt32(slot))
      guard group == nil || simulation.group(of: id) == group, simulation.status(id) == .running,
        simulation.role(of: id) == .leader
      else { continue }
      if best.map({ simulation.term(of: $0) < simulation.term(of: id) }) ?? true { best = id }
    }
    return best
  }

  // MARK: Machines

  private mutating func crash(_ node: NodeID, for span: TimeSpan, _ random: inout RandomSource) -> String? {
    let tail: DiskTail = random.nextBool(probability: 0.5) ? .torn : .lost
    guard simulation.status(node) == .running || simulation.status(node) == .paused else { return nil }
    simulation.setDiskTail(node, tail)
    simulation.crash(node)
    coverage.count(.crashes)
    schedule.add(.restart(node), at: simulation.now + span)
    return "\(node) crashes for \(span), writes in flight are \(tail)"
  }

  private mutating func crashAtWrite(_ node: NodeID, for span: TimeSpan, _ random: inout RandomSource) -> String? {
    let point = DiskCrashPoint.allCases[Int(random.next(below: UInt64(DiskCrashPoint.allCases.count)))]
    guard simulation.crashAtNextDiskWrite(node, point) else { return nil }
    schedule.add(.disarmAndRestart(node), at: simulation.now + span)
    return "\(node) is to crash \(point.words), until \(simulation.now + span)"
  }

  /// Often crashes in the current or next write, otherwise later, where a segment or snapshot may be created or
  /// removed.
  private mutating func crashInsideWrite(_ node: NodeID, for span: TimeSpan, _ random: inout RandomSource) -> String? {
    let operation = Int(random.next(below: random.nextBool(probability: 0.5) ? 8 : 48))
    guard simulation.crashInsideDiskWrite(node, operation: operation) else { return nil }
    schedule.add(.disarmAndRestart(node), at: simulation.now + span)
    // A second power loss tests recovery from what the first one left on disk.
    if random.nextBool(probability: 0.4) {
      schedule.add(.crashAgain(node, operation: Int(random.next(below: 3)), span), at: simulation.now + span)
    }
    return "\(node) is to crash in operation \(operation) of its files from now on, until \(simulation.now + span)"
  }

  /// Restarts a machine that is down, and checks that the outcome matches the condition of its disk.
  mutating func restart(_ node: NodeID) {
    // The machines of a group that was removed are gone with it.
    guard simulation.status(node) == .down, simulation.groupIDs.contains(simulation.group(of: node)) else { return }
    // A corrupted record may have been overwritten since, and is then harmless.
    let isDamaged = simulation.isDamaged(node)
    let hasFlippedBit = simulation.hasFlippedBit(node)
    let hasFailedWrite = simulation.hasFailedWrite(node)
    let isWiped = isWiped[node.slot]
    let started = simulation.restart(node)
    timeline?.log(start: node, started, simulation)
    switch (started, isDamaged || hasFailedWrite || isWiped) {
    case (true, false):
      coverage.count(.restarts)
      // A write during startup may have failed already.
      if !simulation.isArmedToFail(node), !simulation.hasFailedWrite(node) { isDoomed[node.slot] = false }
    case (false, true): break
    case (false, false) where hasFlippedBit && simulation.failure(node)?.isRefusedDamage == true: break
    case (false, false):
      let why = simulation.failure(node).map { "\($0)" } ?? "without a reason"
      fail(FuzzFailure.Check.recovery, ["\(node) could not start: \(why)"])
    case (true, true):
      if isWiped { fail(FuzzFailure.Check.identity, ["\(node) started from a disk that lost its identity"]) }
      if isDamaged { fail(FuzzFailure.Check.damage, ["\(node) started from a disk that holds damaged records"]) }
      fail(FuzzFailure.Check.damage, ["\(node) started from a disk of which a durable write had failed"])
    }
  }

  // MARK: Permanent faults

  private mutating func failWrite(_ node: NodeID) -> String? {
    guard simulation.status(node) == .running, mayLose(node) else { return nil }
    simulation.failNextWrite(node)
    isDoomed[node.slot] = true
    return "the next durable write of \(node) fails"
  }

  private mutating func corrupt(_ node: NodeID, for span: TimeSpan) -> String? {
    guard simulation.status(node) == .running, mayLose(node), simulation.corruptDisk(node) else { return nil }
    isDoomed[node.slot] = true
    simulation.crash(node)
    schedule.add(.restart(node), at: simulation.now + span)
    return "a bit on the disk of \(node) flips, and it crashes for \(span)"
  }

  private mutating func wipe(_ node: NodeID, for span: TimeSpan) -> String? {
    guard simulation.status(node) == .running || simulation.status(node) == .down, mayLose(node) else { return nil }
    simulation.crash(node)
    guard simulation.wipeDisk(node) else { return nil }
    isDoomed[node.slot] = true
    isWiped[node.slot] = true
    schedule.add(.restart(node), at: simulation.now + span)
    let group = simulation.group(of: node)
    if let new = addMachine(at: simulation.site(of: node), to: group) {
      if isManaged, group == .first {
        request(.replace(node, with: new))
      } else {
        schedule.add(.replace(node, by: new), at: simulation.now + plan.setup.raft.electionTimeout.upperBound)
      }
    }
    return "\(node) crashes and loses its disk"
  }

  /// Grows the per-machine arrays.
  mutating func trackNewMachines() {
    while isDoomed.count < simulation.machineCount {
      isDoomed.append(false)
      isWiped.append(false)
      campaigns.append(nil)
    }
  }

  mutating func addMachine(at site: SiteID, to group: GroupID = .first) -> NodeID? {
    guard
      let new = try? simulation.addMachine(
        SimulationSetup.Node(site: site, machine: plan.setup.nodes[0].machine), to: group)
    else { return nil }
    trackNewMachines()
    let servers = machines(of: group)
    simulation.setServers(of: group) { site in
      FuzzRun.order(servers, from: plan.clients.first { $0.site == site }?.nearest ?? 0)
    }
    return new
  }

  // MARK: The network

  private mutating func cut(_ fault: PlannedFault, _ node: NodeID, _ random: inout RandomSource) -> String? {
    guard let (partition, item, words) = shape(fault.kind, node, &random),
      let id = try? simulation.begin(partition)
    else { return nil }
    coverage.count(item)
    schedule.add(.heal(id), at: simulation.now + fault.span)
    return "\(words) for \(fault.span)"
  }

  private func shape(
    _ kind: FaultKind, _ node: NodeID, _ random: inout RandomSource
  ) -> (Partition, Coverage.Item, String)? {
    func place(_ slot: Int) -> NetworkLocation { .endpoint(simulation.endpoint(of: NodeID(UInt32(slot)))) }
    func names(_ slots: [Int]) -> String { slots.map { "n\($0)" }.joined(separator: " ") }
    if kind == .isolate {
      guard isMember(node), simulation.status(node) == .running else { return nil }
      return (.isolated(simulation.endpoint(of: node)), .isolations, "\(node) is cut off")
    }
    if kind == .cutSites {
      let count = plan.setup.links.siteCount
      guard count > 1 else { return nil }
      let left = (0..<count).filter { _ in random.nextBool(probability: 0.5) }
      let right = (0..<count).filter { !left.contains($0) }
      guard !left.isEmpty, !right.isEmpty else { return nil }
      let groups = [left, right].map { $0.map { NetworkLocation.site(SiteID(UInt16($0))) } }
      return (.groups(groups), .siteCuts, "sites \(left) and \(right) are cut off from each other")
    }
    // Sometimes one side is a single node, preferably the leader.
    let bias = random.nextBool(probability: 0.3) ? 0.0 : 0.5
    var left: [Int] = []
    var right: [Int] = []
    for slot in networkSlots where kind != .bridge || slot != node.slot {
      if random.nextBool(probability: bias) { left.append(slot) } else { right.append(slot) }
    }
    if bias == 0, let first = leader?.slot ?? right.first, right.contains(first) {
      left = [first]
      right.removeAll { $0 == first }
    }
    guard !left.isEmpty, !right.isEmpty else { return nil }
    switch kind {
    case .oneWay:
      return (
        .oneWay(from: left.map(place), to: right.map(place)), .oneWayCuts, "\(names(right)) do not hear \(names(left))"
      )
    case .bridge:
      return (
        .groups([left.map(place), right.map(place)]), .bridges, "\(names(left)) | \(names(right)), \(node) hears both"
      )
    default: return (.groups([left.map(place), right.map(place)]), .splits, "\(names(left)) | \(names(right))")
    }
  }

  /// Cuts a node off from the other nodes, in both directions or only towards it; clients reach all of them.
  private mutating func cutOff(_ node: NodeID, for span: TimeSpan, onlyHearing: Bool = false) {
    let place = NetworkLocation.endpoint(simulation.endpoint(of: node))
    var others: [NetworkLocation] = []
    for slot in networkSlots where slot != node.slot {
      others.append(.endpoint(simulation.endpoint(of: NodeID(UInt32(slot)))))
    }
    guard !others.isEmpty,
      let id = try? simulation.begin(onlyHearing ? .oneWay(from: others, to: [place]) : .groups([[place], others]))
    else { return }
    schedule.add(.heal(id), at: simulation.now + span)
    coverage.count(onlyHearing ? .transfersDeafened : .leadersStranded)
    let what = onlyHearing ? "does not hear the other nodes" : "is cut off from the other nodes"
    timeline?.log("\(node) \(what) for \(span)", simulation)
  }

  /// Pauses and partitions the leader. Messages in flight queue at it, and are stale by the time it processes them.
  private mutating func strandLeader(for span: TimeSpan, _ random: inout RandomSource) -> String? {
    guard let leader, simulation.pause(leader) else { return nil }
    let timeout = plan.setup.raft.electionTimeout.upperBound
    let pause = random.next(in: timeout...(timeout * 4))
    schedule.add(.cutOff(leader, span + pause), at: simulation.now + random.next(in: .zero...(timeout / 2)))
    schedule.add(.resume(leader), at: simulation.now + pause)
    return "\(leader) is paused for \(pause), and partitioned before it resumes"
  }

  private mutating func disturbLinks(for span: TimeSpan, _ random: inout RandomSource) -> String? {
    let loss = Double(1 + random.next(below: 40)) / 100
    let factor = Double(1 + random.next(below: 5))
    do throws(NetworkError) {
      try simulation.apply(LinkChange(.all, .setLoss(loss)))
      try simulation.apply(LinkChange(.all, .scaleDelay(factor)))
    } catch {
      return nil
    }
    coverage.count(.linksDisturbed)
    schedule.add(.restoreLinks, at: simulation.now + span)
    return "links lose \(Int(loss * 100)) % and take \(Int(factor)) times as long for \(span)"
  }

  // MARK: Leadership

  /// Usually another voter of the leader's configuration, sometimes no specific node.
  private func successor(_ random: inout RandomSource) -> NodeID? {
    guard let leader, random.nextBool(probability: 0.9) else { return nil }
    let others = simulation.configuration(of: leader).voters.filter { $0 != leader }
    return others.isEmpty ? nil : others[Int(random.next(below: UInt64(others.count)))]
  }

  private mutating func transfer(to node: NodeID) -> String? {
    guard let leader else { return nil }
    do throws(TransferRefusal) {
      try simulation.transferLeadership(from: leader, to: node)
    } catch {
      coverage.count(.transfersRefused)
      return nil
    }
    coverage.count(.transfersBegun)
    return "\(leader) hands over to \(node)"
  }

  private mutating func deafenAfterTransfer(
    to node: NodeID, for span: TimeSpan, _ random: inout RandomSource
  ) -> String? {
    guard let leader, let words = transfer(to: node) else { return nil }
    let latest = plan.setup.raft.electionTimeout.lowerBound / 4
    let delay = random.next(in: .zero...(random.nextBool(probability: 0.5) ? .milliseconds(1) : latest))
    schedule.add(.deafen(leader, span), at: simulation.now + delay)
    return words + ", and hears the other nodes no more \(delay) later"
  }
}

extension DiskCrashPoint {
  /// The crash point's text in the timeline.
  fileprivate var words: String {
    switch self {
    case .beforeWrite: "before its next durable write"
    case .afterWrite: "after its next durable write"
    case .beforeMessages: "before it tells of its next durable write"
    }
  }
}

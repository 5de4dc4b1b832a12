import Raft
import RaftBase
import RaftNetworkModel
import RaftSimulation

/// Faults of secretaries and observers.
extension FuzzRun {
  /// The slots of all machines that the network may cut off from each other.
  var networkSlots: [Int] { Array(0..<simulation.machineCount) + simulation.fleet.map(\.slot) }

  /// Injects a fleet fault and returns its description, or nil if it is not applicable at present.
  mutating func beginFleet(_ fault: PlannedFault, _ random: inout RandomSource) -> String? {
    if fault.kind == .hire { return hire(&random) }
    let candidates = simulation.fleet.filter { simulation.fleetStatus($0) != .gone }
    guard !candidates.isEmpty else { return nil }
    let node = candidates[Int(random.next(below: UInt64(candidates.count)))]
    let what = isSecretary(node) ? "secretary" : "observer"
    switch fault.kind {
    case .revoke:
      guard simulation.dismiss(node) else { return nil }
      coverage.count(.fleetRevoked)
      return "\(what) \(node) is revoked"
    case .revokeWithNotice:
      guard simulation.noticeRevocation(node) else { return nil }
      coverage.count(.fleetNoticed)
      schedule.add(.revoke(node), at: simulation.now + fault.span)
      return "\(what) \(node) is told that it goes in \(fault.span)"
    case .pauseFleet:
      guard simulation.pause(node) else { return nil }
      coverage.count(.fleetPaused)
      schedule.add(.resume(node), at: simulation.now + fault.span)
      return "\(what) \(node) is paused for \(fault.span)"
    case .cutOffFleet: return cutOffFleet(node, what, for: fault.span, &random)
    default: return nil
    }
  }

  private func isSecretary(_ node: NodeID) -> Bool {
    if case .secretary = simulation.fleetRole(node) { true } else { false }
  }

  private mutating func hire(_ random: inout RandomSource) -> String? {
    guard !plan.fleet.isEmpty else { return nil }
    let hand = plan.fleet[Int(random.next(below: UInt64(plan.fleet.count)))]
    let site = SiteID(UInt16(random.next(below: UInt64(plan.setup.links.siteCount))))
    guard simulation.fleet.count(where: { simulation.fleetStatus($0) != .gone }) < 8,
      let node = try? simulation.hire(hand.role, at: site, machine: plan.setup.nodes[0].machine)
    else { return nil }
    coverage.count(.fleetHired)
    return "\(isSecretary(node) ? "secretary" : "observer") \(node) begins to work at \(site)"
  }

  /// Partitions a fleet machine from some members, in both directions or in one.
  private mutating func cutOffFleet(
    _ node: NodeID, _ what: String, for span: TimeSpan, _ random: inout RandomSource
  ) -> String? {
    let all = random.nextBool(probability: 0.3)
    let others = networkSlots.filter { $0 != node.slot && (all || random.nextBool(probability: 0.5)) }
    guard !others.isEmpty else { return nil }
    let here = [NetworkLocation.endpoint(simulation.endpoint(of: node))]
    let there = others.map { NetworkLocation.endpoint(simulation.endpoint(of: NodeID(UInt32($0)))) }
    let partition: Partition
    switch random.next(below: 3) {
    case 0: partition = .oneWay(from: here, to: there)
    case 1: partition = .oneWay(from: there, to: here)
    default: partition = .groups([here, there])
    }
    guard let id = try? simulation.begin(partition) else { return nil }
    coverage.count(.fleetCutOff)
    schedule.add(.heal(id), at: simulation.now + span)
    return "\(what) \(node) and \(others.count) others lose their links for \(span)"
  }

  /// The applied index of each active observer.
  var observersAppliedIndexes: [LogIndex] {
    simulation.fleet.filter { simulation.fleetStatus($0) == .working }.compactMap {
      simulation.observerState($0)?.applied
    }
  }

  /// Adds the fleet's counters to the coverage.
  mutating func collectFleetCoverage() {
    let nodes = simulation.nodeCounters
    coverage.count(.batchesRelayed, nodes.batchesRelayed)
    coverage.count(.relaysTakenOver, nodes.relaysTakenOver)
    let secretaries = simulation.secretaryCounters
    coverage.count(.responsesCarried, secretaries.carried)
    coverage.count(.relaysDropped, secretaries.dropped)
    let observers = simulation.observerCounters
    coverage.count(.feedSourcesChanged, observers.sourceChanges)
    coverage.count(.feedSnapshots, observers.snapshots)
    coverage.count(.snapshotsByObservers, observers.snapshotsTaken)
  }
}

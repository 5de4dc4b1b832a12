import Raft
import RaftSimulation
import RaftVerification

/// The end-of-run checks, for a run that has not failed yet.
extension FuzzRun {
  mutating func checkEnd() {
    if let breach = simulation.auditLogs() { return fail(breach.property, [breach.text]) }
    var replicas: [ReplicaDigest] = []
    for slot in 0..<simulation.machineCount {
      let node = NodeID(UInt32(slot))
      guard simulation.status(node) == .running, !simulation.isWitness(node) else { continue }
      replicas.append(
        ReplicaDigest(node: node, applied: simulation.appliedIndex(of: node), digest: simulation.digest(node)))
    }
    for node in simulation.fleet where simulation.fleetStatus(node) == .working {
      guard let state = simulation.observerState(node) else { continue }
      replicas.append(ReplicaDigest(node: node, applied: state.applied, digest: state.digest))
    }
    if let check = plan.check {
      // Run the caller's check first, because it gives the most specific diagnosis.
      for replica in replicas where replica.node.slot < simulation.machineCount {
        record.stores.append((replica.node, simulation.store(of: replica.node)))
      }
      if let found = check(record) { return fail(found.property, found.details) }
    }
    let disagreements = simulation.groupIDs.flatMap { group in
      ReplicaDigest.disagreements(among: replicas.filter { simulation.group(of: $0.node) == group })
    }
    if !disagreements.isEmpty { return fail(FuzzFailure.Check.digests, disagreements.map(\.description)) }
    let durability = audit.result()
    if durability.verdict != .pass { return fail(FuzzFailure.Check.durability, durability.details) }
    if plan.check != nil { return }
    switch LinearizabilityChecker(limits: FuzzRun.searchLimits).check(history).verdict {
    case .linearizable: break
    case .violation(let violation): fail(FuzzFailure.Check.linearizability, violation.lines)
    case .unknown: coverage.count(.historiesUndecided)
    }
  }

  /// Bounds the search, which can explode with many writes of unknown outcome. Such a history is counted as undecided.
  private static var searchLimits: LinearizabilityChecker.Limits {
    var limits = LinearizabilityChecker.Limits()
    limits.stepsPerKey = 200_000
    limits.steps = 400_000
    limits.configurations = 100_000
    return limits
  }
}

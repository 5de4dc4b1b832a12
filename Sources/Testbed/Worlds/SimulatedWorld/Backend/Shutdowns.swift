import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftSimulation

/// The graceful shutdowns of simulated nodes, with the timing of `NodeHost.windDown`: a leader waits for its successor for an
/// election timeout at most, and every node then lingers to send its last messages.
struct Shutdowns {
  static let pollInterval = TimeSpan.milliseconds(5)

  private struct Shutdown {
    let node: NodeID
    let handoffLimit: Instant
    var hasNotice: Bool
    var exit: Instant?
    var restarts = false
  }

  private let plan: RunPlan
  private var pending: [Shutdown] = []
  /// The nodes that have exited. Clients know that they are down.
  private(set) var stopped: Set<NodeID> = []
  /// Those of them whose machines have kept running, and so have their files in the page cache.
  private(set) var cached: Set<NodeID> = []

  init(_ plan: RunPlan) { self.plan = plan }

  var isEmpty: Bool { pending.isEmpty }

  mutating func begin(_ node: NodeID, in simulation: inout Simulation) {
    guard !pending.contains(where: { $0.node == node }) else { return }
    let limit = simulation.now + plan.spec.group.raft.electionTimeout.upperBound
    let hasNotice = simulation.isFleet(node) && simulation.fleetStatus(node) == .leaving
    pending.append(Shutdown(node: node, handoffLimit: limit, hasNotice: hasNotice))
    simulation.beginShutdown(node)
  }

  mutating func recordNotice(of node: NodeID) {
    for index in pending.indices where pending[index].node == node { pending[index].hasNotice = true }
  }

  /// Returns whether the node is still shutting down, and so restarts when it has exited.
  mutating func deferRestart(of node: NodeID) -> Bool {
    guard let index = pending.firstIndex(where: { $0.node == node }) else { return false }
    pending[index].restarts = true
    return true
  }

  mutating func recordCrash(of node: NodeID) {
    pending.removeAll { $0.node == node }
    cached.remove(node)
  }

  /// The node has restarted or ended. Returns whether it was stopped.
  @discardableResult
  mutating func forget(_ node: NodeID) -> Bool {
    recordCrash(of: node)
    return stopped.remove(node) != nil
  }

  /// Ends the processes that are done, and returns them. The replicas of a shared machine are one process.
  mutating func poll(_ simulation: inout Simulation) -> [(node: NodeID, restarts: Bool)] {
    let (now, relay) = (simulation.now, plan.spec.group.relay)
    for index in pending.indices where pending[index].exit == nil {
      guard now >= pending[index].handoffLimit || simulation.successor(of: pending[index].node) == nil else { continue }
      pending[index].exit = now + (relay.followers ? relay.timeout : .milliseconds(20))
    }
    let busy = pending.filter { $0.exit ?? .distantFuture > now || simulation.status($0.node) == .paused }
    let busyMachines = Set(busy.map { plan.host(of: $0.node) })
    let done = pending.filter { !busyMachines.contains(plan.host(of: $0.node)) }
    pending.removeAll { [plan] in !busyMachines.contains(plan.host(of: $0.node)) }
    for shutdown in done {
      stopped.insert(shutdown.node)
      cached.insert(shutdown.node)
      simulation.finishShutdown(shutdown.node, hasNotice: shutdown.hasNotice)
    }
    return done.map { ($0.node, $0.restarts) }
  }
}

import Raft
import RaftExperimentEngine
import RaftSimulation

/// The simulated members that are loading their state. They are down meanwhile, like a real node that does not listen yet.
struct Startups {
  private let plan: RunPlan
  /// When each is done, on the run's clock: a sampled run may skip part of the time.
  private var ends: [NodeID: Instant] = [:]

  init(_ plan: RunPlan) { self.plan = plan }

  var next: Instant { ends.values.min() ?? .distantFuture }

  func contains(_ node: NodeID) -> Bool { ends[node] != nil }

  /// The replicas of a shared machine are one process, which loads them one after the other.
  mutating func begin(_ node: NodeID, isCached: Bool, in simulation: borrowing Simulation, at now: Instant) {
    guard simulation.status(node) == .down, ends[node] == nil else { return }
    let replicas = plan.nodes(onMachineOf: node)
    var end = now
    for replica in replicas { end = end + simulation.loadTime(of: replica, isCached: isCached) }
    ends[node] = end
  }

  mutating func cancel(_ node: NodeID) { ends[node] = nil }

  /// Removes and returns the nodes that are done.
  mutating func removeFinished(at now: Instant) -> [NodeID] {
    guard !ends.isEmpty else { return [] }
    let finished = ends.filter { $0.value <= now }.keys.sorted()
    for node in finished { ends[node] = nil }
    return finished
  }
}

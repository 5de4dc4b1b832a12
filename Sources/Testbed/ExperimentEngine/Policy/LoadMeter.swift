import Raft
import RaftCloud
import RaftPolicies
import RaftSimulation

/// The load of sites and nodes in the last complete epoch.
struct LoadMeter {
  /// By site; empty in the first epoch.
  private(set) var sites: [(reads: OperationObservation, writes: OperationObservation)] = []
  private(set) var nodes: [InstanceID: NodeLoad] = [:]
  /// Each node's counters at the start of the epoch, or at its own.
  private var baselines: [InstanceID: MachineCounters] = [:]

  mutating func nodeStarted(on id: InstanceID, with counters: MachineCounters) { baselines[id] = counters }

  /// Measures an epoch that ends now.
  mutating func measure(_ statistics: EpochStatistics, from start: Instant, to end: Instant, in deployment: Deployment)
  {
    let length = end - start
    sites = zip(statistics.reads, statistics.writes).map {
      ($0.observation(over: length), $1.observation(over: length))
    }
    let previous = baselines
    (nodes, baselines) = ([:], [:])
    for instance in deployment.fleet.live {
      guard let node = instance.node, let before = previous[instance.id] else { continue }
      let counters = deployment.run.world.counters(of: node)
      baselines[instance.id] = counters
      // Like the utilisation, the rate is over the time for which the node ran.
      let span = end - max(start, instance.lifeCycle.startedAt ?? start)
      guard span > .zero else { continue }
      nodes[instance.id] = NodeLoad(
        from: before, to: counters, readsPerSecond: Double(statistics.readsServed[node] ?? 0) / span.seconds)
    }
  }
}

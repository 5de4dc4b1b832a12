import Raft
import RaftExperimentEngine
import RaftSimulation
import RaftTraces

/// Samples the machines' counters into one row per node and window.
package struct TrafficSampler {
  /// What a node did in a window, and its state at the end.
  private struct Sample {
    var node: NodeID
    var role: NodeRole
    var change: MachineCounters
    var log: LogGauges
    /// Nil for secretaries and observers.
    var group: GroupID?
    var departed: (name: String, site: String)?
  }

  private let windows: WindowPlan
  private var start = Instant.zero
  /// Each machine's counters at the start of the window.
  private var before: [NodeID: MachineCounters] = [:]
  /// The nodes that gave up their slots in this window.
  private var departed: [Sample] = []
  /// When the window ends.
  package var next: Instant { windows.end(after: start) }

  package init(_ windows: WindowPlan) { self.windows = windows }

  package mutating func sample(_ simulation: borrowing Simulation, into traces: RunTraces) {
    let now = simulation.now
    guard now > start else { return }
    var samples = exchange(&departed, with: [])
    for node in simulation.memberIDs + simulation.fleet {
      if let sample = takeSample(of: node, simulation) { samples.append(sample) }
    }
    var committed = CommittedByGroup()
    for sample in samples {
      if let group = sample.group { committed.recordCommit(sample.log.commit, in: group) }
    }
    var topology = Topology()
    for node in simulation.fleet { topology.feedSources[node] = simulation.feedSource(of: node) }
    for group in simulation.groupIDs {
      guard let leader = simulation.leader(of: group), simulation.status(leader).isUp else { continue }
      topology.add(
        leader: leader, relays: simulation.relayRoutes(of: leader), leaseHolders: simulation.leaseHolders(of: leader))
    }
    for sample in samples.sorted(by: { $0.node < $1.node }) {
      let change = sample.change
      var counters = TrafficCounters(change)
      counters.wanSnapshotBytes = change.wanSnapshotBytes
      traces.recorder.traffic(
        from: start, to: now, node: sample.node, role: sample.role, counters: counters,
        cpuBusy: change.cpuBusy, nicBusy: change.egressBusy, diskBusy: change.diskBusy, log: sample.log,
        behind: sample.group.map { committed.entriesMissing(after: sample.log.applied, in: $0) },
        topology: topology, departed: sample.departed)
    }
    start = now
  }

  /// Takes the last sample of a node that gives up its slot; its row is written with the others of the window.
  mutating func recordDeparture(of node: NodeID, _ simulation: borrowing Simulation, names: NameTable) {
    if var sample = takeSample(of: node, simulation) {
      sample.departed = (names.node(node), names.site(of: node))
      departed.append(sample)
    }
    // Only fleet slots keep their counters when they are reused.
    if !simulation.isFleet(node) { before[node] = nil }
  }

  /// Nil for a machine that was down for the whole window.
  private mutating func takeSample(of node: NodeID, _ simulation: borrowing Simulation) -> Sample? {
    let (counters, isUp) = (simulation.counters(node), simulation.status(node).isUp)
    let change = counters - (before.updateValue(counters, forKey: node) ?? MachineCounters())
    guard isUp || change != MachineCounters() else { return nil }
    if simulation.isFleet(node) {
      let applied = simulation.observedIndex(of: node)
      let log = LogGauges(last: applied ?? .zero, commit: applied ?? .zero, applied: applied ?? .zero)
      return Sample(node: node, role: applied == nil ? .secretary : .observer, change: change, log: log)
    }
    let role: NodeRole =
      simulation.configuration(of: node).isLearner(node) || isUp && simulation.configuration(of: node).voters.isEmpty
      ? .learner : isUp ? NodeRole(simulation.role(of: node)) : .voter
    let log = LogGauges(
      last: simulation.lastPosition(of: node).index, commit: simulation.commitIndex(of: node),
      applied: simulation.appliedIndex(of: node))
    return Sample(node: node, role: role, change: change, log: log, group: simulation.group(of: node))
  }
}

extension MachineStatus {
  /// Whether the process exists, running or paused.
  var isUp: Bool { self == .running || self == .paused }
}

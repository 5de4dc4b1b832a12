import Raft
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftRecords
import RaftTraces

/// The load of sites and nodes in each epoch: measured, or extrapolated from the steady state where a run skips time.
final class LoadMeter {
  let offered: OfferedLoad
  /// The last complete epoch, by site; empty in the first one.
  private(set) var sites: [(reads: OperationObservation, writes: OperationObservation)] = []
  private var nodes: [InstanceID: (load: NodeLoad, uptime: TimeSpan)] = [:]

  private let run: RunContext
  private let fleet: Fleet
  private var epoch: LoadSample
  /// When the counters were last read, in simulated time, and their values.
  private var readAt = Instant.zero
  private var baselines: [InstanceID: MachineCounters] = [:]
  private var steady: (id: Int, load: SteadyLoad)?
  /// Epochs already have their load up to this instant. What is simulated until then only refines the steady state.
  private var extrapolatedUntil: Instant?
  private var random: RandomSource
  private var simulatedNow: Instant { run.traces.clock.simulated(run.world.now) }

  init(_ run: RunContext, fleet: Fleet) {
    self.run = run
    self.fleet = fleet
    offered = OfferedLoad(spec: run.spec)
    epoch = LoadSample(sites: run.spec.sites.map { _ in ReadWriteTally() })
    random = RandomSource(seed: run.spec.seed, stream: 0x10AD)
  }

  func nodeStarted(_ node: NodeID, on id: InstanceID) {
    baselines[id] = run.world.counters(of: node)
    run.world.recording.statistics?.forget(node)
  }

  /// Fills in a node's load in the last complete epoch.
  func report(_ id: InstanceID, in node: inout NodeObservation) {
    if let (load, uptime) = nodes[id] { load.report(in: &node, uptime: uptime) }
  }

  /// Follows a sampled run; called after every step.
  func update() {
    let state = run.world.progress.steadyState
    let isSkipOver = extrapolatedUntil.map { run.world.now >= $0 } ?? false
    let isBatchOver = steady.map { simulatedNow - readAt >= $0.load.batchLength } ?? false
    guard state != steady?.id || isSkipOver || isBatchOver else { return }
    readCounters()
    if isSkipOver { extrapolatedUntil = nil }
    if state != steady?.id { steady = state.map { ($0, SteadyLoad(sites: run.spec.sites.count)) } }
  }

  /// Whether the steady state is known well enough to skip `span`.
  func canExtrapolate(over span: TimeSpan) -> Bool {
    guard let steady, steady.id == run.world.progress.steadyState else { return false }
    // A fixed fleet does not depend on the load.
    if case .shipped(.fixed) = run.spec.policy.choice { return !steady.load.isEmpty }
    return steady.load.suffices(for: span, ofEpoch: run.spec.epochLength)
  }

  /// Gives the current epoch the steady state's load up to `end`.
  func extrapolate(until end: Instant) {
    if extrapolatedUntil == nil { readCounters() }
    let start = extrapolatedUntil ?? run.world.now
    extrapolatedUntil = end
    guard end > start else { return }
    steady?.load.extrapolate(over: end - start, arrivals: offered.draw(from: start, to: end, &random), into: &epoch)
  }

  func closeEpoch(from start: Instant, to end: Instant) {
    if extrapolatedUntil == nil { readCounters() }
    sites = epoch.sites.map { ($0.reads.observation(over: end - start), $0.writes.observation(over: end - start)) }
    nodes = [:]
    for (id, load) in epoch.nodes {
      let uptime = end - max(start, fleet[id].lifeCycle.startedAt ?? start)
      if uptime > .zero { nodes[id] = (load, uptime) }
    }
    epoch.removeAll()
  }

  private func readCounters() {
    if let sample = run.world.recording.statistics.map(sample) {
      if extrapolatedUntil == nil { epoch.add(sample) }
      steady?.load.add(sample, over: simulatedNow - readAt)
    }
    readAt = simulatedNow
    run.world.recording.statistics?.removeAll()
  }

  private func sample(_ statistics: ClientStatistics) -> LoadSample {
    var sample = LoadSample(sites: statistics.sites)
    let previous = baselines
    baselines = [:]
    for instance in fleet.live {
      guard let node = instance.node, let before = previous[instance.id] else { continue }
      let counters = run.world.counters(of: node)
      baselines[instance.id] = counters
      sample.nodes[instance.id] = NodeLoad(from: before, to: counters, reads: statistics.reads(servedBy: node))
    }
    return sample
  }
}

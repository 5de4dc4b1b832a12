import Raft
import RaftExperiment
import RaftNetworkModel
import RaftSimulation
import RaftTraces
import RaftWorkload

/// Event-driven fast-forward of a simulation: stratified sampling, with the system's own events as strata.
///
/// ```
///  cut                                                                    next cut
///   | transient, weight 1 | window, weight w | skipped: (w - 1) windows | lead, weight 1 |
/// ```
///
/// The weight is fixed before the window begins, so what happens in it cannot bias whether it counts. The lead lets the
/// window's operations end before the cut, and gives the cut the backlog that clients have in this state.
struct FastForward {
  /// What a disturbance may cause, which decides how long its effects may take to show.
  enum Disturbance {
    /// A node starts or is told to leave, membership or leadership changes, the load changes.
    case planned
    /// A fault begins or ends. Others notice it only by timeouts.
    case fault
  }

  /// A resource that is busy for this share of the time may have a queue that grows slowly.
  static let saturation = 0.9
  /// A window with this many operations estimates their number to 5 %.
  static let operationsPerWindow = 400.0
  /// The most by which a light load stretches `sampling.window`, which keeps the cost of a run predictable.
  static let longestStretch = 10.0

  private struct Window {
    var start: Instant
    var end: Instant
    var weight: Int
    /// The cut that it leads to, on the run's clock.
    var cut: Instant
    var usageAtStart: Usage?
  }

  var detector = SteadyStateDetector()
  /// What the skipped spans would have used.
  private(set) var skippedUsage: Usage

  private let plan: RunPlan
  private let sampling: Sampling
  private var loadChanges: ArraySlice<Instant>
  private var usageAtBatchStart: Usage
  /// The window that is planned or being measured.
  private var window: Window?
  /// No window begins before this instant of the run's clock, the end of the last lead.
  private var nextPlanning = Instant.zero

  init(_ plan: RunPlan, _ sampling: Sampling) {
    self.plan = plan
    self.sampling = sampling
    loadChanges = plan.spec.loadChanges(beyond: sampling.loadChange)[...]
    skippedUsage = Usage(sites: plan.spec.sites.count)
    usageAtBatchStart = skippedUsage
    detector.disturb(at: .zero, hold: hold(after: .fault), backlog: 0)
  }

  /// Whether a weight has been given whose skip is still to come.
  var isCommitted: Bool { window != nil }

  mutating func disturb(_ disturbance: Disturbance, _ simulation: borrowing Simulation) {
    detector.disturb(at: simulation.now, hold: hold(after: disturbance), backlog: simulation.clientBacklog)
    usageAtBatchStart = usage(simulation)
  }

  /// A new member's counters start at zero, whoever had its node ID before.
  mutating func resetUsage(of node: NodeID) {
    skippedUsage.nodes[node] = nil
    usageAtBatchStart.nodes[node] = nil
    window?.usageAtStart?.nodes[node] = nil
  }

  private func hold(after disturbance: Disturbance) -> TimeSpan {
    let raft = plan.spec.group.raft
    let planned = max(.seconds(1), raft.heartbeatInterval * 4, plan.longestDelay * 8)
    let timeouts = raft.electionTimeout.upperBound * 2 + plan.spec.clients.attemptTimeout
    return disturbance == .fault ? max(planned, timeouts) : planned
  }

  private func usage(_ simulation: borrowing Simulation) -> Usage { Usage(simulation, sites: plan.spec.sites.count) }

  /// Looks at the system and plans a window if it is steady; returns the simulated time at which to look again.
  ///
  /// `nextCut` tells when the engine acts next on the run's clock, up to the bound that it is given.
  mutating func prepareStep(_ simulation: borrowing Simulation, _ traces: RunTraces, nextCut: (Instant) -> Instant)
    -> Instant
  {
    let now = traces.clock.run(simulation.now)
    var isDisturbed = simulation.isCatchingUp
    while let change = loadChanges.first, change <= now {
      loadChanges.removeFirst()
      isDisturbed = true
    }
    if isDisturbed { disturb(.planned, simulation) }
    if simulation.now >= detector.batchEnd { closeBatch(simulation) }
    if window == nil, now >= nextPlanning, let state = detector.steadyState {
      planWindow(at: simulation.now, state, traces, cut: nextCut(ownCut(after: now)))
    }
    let border = window.map { $0.usageAtStart == nil ? $0.start : $0.end } ?? .distantFuture
    let pending = [loadChanges.first, nextPlanning].compactMap { $0 }.filter { $0 > now }.map(traces.clock.simulated)
    return pending.reduce(min(border, detector.batchEnd), min)
  }

  /// Begins or ends the window if the simulation has reached one of its borders.
  mutating func finishStep(_ simulation: inout Simulation) {
    guard let window else { return }
    guard let before = window.usageAtStart else {
      guard simulation.now >= window.start else { return }
      let usage = usage(simulation)
      self.window?.usageAtStart = usage
      return simulation.markWindowStart()
    }
    guard simulation.now >= window.end else { return }
    let length = window.end - window.start
    skippedUsage.add(from: before, to: usage(simulation), times: window.weight - 1)
    simulation.skip(length * Int64(window.weight - 1), like: length)
    (self.window, nextPlanning) = (nil, window.cut)
  }

  private mutating func closeBatch(_ simulation: borrowing Simulation) {
    let usage = usage(simulation)
    let isSaturated = usage.peakUtilisation(since: usageAtBatchStart, links: plan.links) >= Self.saturation
    var patience = TimeSpan.zero
    // Without a leader for ten election timeouts, there is no quorum.
    for group in simulation.groupIDs where simulation.leader(of: group) == nil {
      patience = max(patience, plan.spec.group.raft.electionTimeout.upperBound * 10)
    }
    detector.closeBatch(
      at: simulation.now, backlog: simulation.clientBacklog, patience: patience, isSaturated: isSaturated)
    usageAtBatchStart = usage
  }

  /// The next change of the load, multiple of `sampling.epoch`, or end of the warm-up.
  private func ownCut(after now: Instant) -> Instant {
    let epoch = Instant.zero + sampling.epoch * (now.nanoseconds / sampling.epoch.nanoseconds + 1)
    let warmup = Instant.zero + plan.spec.warmup
    return min(epoch, loadChanges.first ?? epoch, warmup > now ? warmup : epoch)
  }

  private func shortestWindow(in state: SteadyStateDetector.SteadyState) -> TimeSpan {
    let needed = state.rate > 0 ? Self.operationsPerWindow / state.rate : 0
    let stretched = TimeSpan(seconds: min(needed, sampling.window.seconds * Self.longestStretch))
    return max(sampling.window, stretched, state.timeScale)
  }

  private mutating func planWindow(
    at now: Instant, _ state: SteadyStateDetector.SteadyState, _ traces: RunTraces, cut: Instant
  ) {
    let clients = plan.spec.clients
    let longestOperation = clients.operationDeadline + clients.attemptTimeout
    let lead = min(
      longestOperation, state.longestLatency.map { max($0 * 2, plan.longestDelay * 4) } ?? longestOperation)
    // Borders are whole microseconds, as in the files, and lie after all that is recorded.
    let start = Instant(nanoseconds: (now.nanoseconds / 1_000 + 2) * 1_000)
    let microseconds = (cut - max(lead, .milliseconds(1)) - traces.clock.run(start)).nanoseconds / 1_000
    let weight = microseconds / max(1, shortestWindow(in: state).nanoseconds / 1_000)
    guard weight >= 2 else { return }
    let end = start + .microseconds(microseconds / weight)
    window = Window(start: start, end: end, weight: Int(weight), cut: cut)
    traces.recorder.beginSteadyWindow(from: start, to: end, weight: Int(weight))
  }
}

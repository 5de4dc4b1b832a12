import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftReplica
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
  /// The kind of disturbance, which determines how long its effects may take to appear.
  enum Disturbance {
    /// A node starts or is told to leave, membership or leadership changes, the load changes.
    case planned
    /// A fault begins or ends. Others notice it only by timeouts.
    case fault
    /// The load starts, possibly with an election.
    case start
  }

  private struct Window {
    var span: Range<Instant>
    var weight: Int
    /// The part of the skip by which the load and route schedules have already been advanced.
    var skipped = TimeSpan.zero

    var length: TimeSpan { span.upperBound - span.lowerBound }
  }

  private(set) var detector = SteadyStateDetector()

  private let plan: RunPlan
  private let sampling: Sampling
  private let recording: RunRecording
  private let clock: RunClock
  private var cuts: Cuts
  private var usageAtBatchStart: Usage
  /// The simulation's events per second in the last batch.
  private var eventRate = 0.0
  private var transfers = TransferRates()
  private var writes: WriteForecast
  /// When an observer next tries another source, on the run's clock.
  private var nextTrial = Instant.distantFuture
  /// The window that is planned or being measured.
  private var window: Window?
  /// The cut that the engine has looked ahead to, on the run's clock. No other window is planned before it.
  private var plannedCut = Instant.zero
  /// When the current random group began.
  private var groupStart = Instant.zero
  private var hasSeenFault = false

  init(_ plan: RunPlan, _ sampling: Sampling, recording: RunRecording) {
    (self.plan, self.sampling, self.recording, clock) = (plan, sampling, recording, recording.traces.clock)
    cuts = Cuts(plan.spec, sampling)
    writes = WriteForecast(plan.spec)
    usageAtBatchStart = Usage(sites: plan.spec.sites.count)
    detector.disturb(at: .zero, hold: hold(after: .start), backlog: 0)
  }

  /// Whether a window has been assigned a weight and its skip is still pending.
  var isCommitted: Bool { window != nil }

  /// Caveats: the reasons why a full run might have diverged from this one.
  var remarks: [Remark] {
    // The intervals allow for outages that differ by an election timeout.
    let isStale = hasSeenFault && staleness > plan.spec.group.raft.electionTimeout.upperBound
    return isStale ? [Remark(.sampledStaleness)] : []
  }

  mutating func record(_ operation: OperationRecord, group: Int) {
    detector.record(operation)
    if !operation.kind.isRead { writes.record(operation, group: group) }
  }

  /// The entries that a group will commit in a span of the run's clock, if its state stays steady.
  func entries(of group: GroupID, in span: Range<Instant>, _ simulation: borrowing Simulation) -> Double {
    guard simulation.leader(of: group) != nil else { return 0 }
    return writes.entries(of: group.place, among: simulation.groupIDs.count, in: span, at: simulation.now)
  }

  mutating func disturb(_ disturbance: Disturbance, _ simulation: borrowing Simulation) {
    if disturbance == .fault { hasSeenFault = true }
    detector.disturb(at: simulation.now, hold: hold(after: disturbance), backlog: simulation.clientBacklog)
    (usageAtBatchStart, nextTrial) = (Usage(simulation), .distantFuture)
    if window == nil { writes.restart(at: simulation.now) }
  }

  /// Called before a step. If the system is steady, returns the range of cuts to which it could skip, on the run's
  /// clock. The world changes by itself at `limit`.
  mutating func review(_ simulation: borrowing Simulation, before limit: Instant) -> ClosedRange<Instant>? {
    let (now, snapshots) = (clock.run(simulation.now), simulation.settledTransfers)
    let hasChanged = window == nil && cuts.advance(to: simulation.now, simulation.network, clock: clock)
    if !transfers.follow(snapshots ?? [], at: simulation.now) || snapshots == nil || hasChanged || nextTrial <= now {
      disturb(.planned, simulation)
    }
    detector.sample(ClientPressure(simulation))
    if simulation.now >= detector.batchEnd {
      closeBatch(simulation)
      transfers.closeBatch(snapshots ?? [], at: simulation.now)
    }
    guard now >= plannedCut, let sizing else { return nil }
    nextTrial = simulation.nextSourceTrial.map { now + ($0 - simulation.now) } ?? .distantFuture
    let horizon = transfers.horizon(of: snapshots ?? [], at: simulation.now).map { now + $0 }
    let earliest = now + sizing.shortest * 2 + sizing.lead
    let latest = min(cuts.next(after: now), nextTrial, horizon ?? .distantFuture, limit)
    return earliest <= latest ? earliest...latest : nil
  }

  /// Plans the window that stands for the time up to a cut, if that time is long enough.
  mutating func planWindow(at now: Instant, cut: Instant) {
    plannedCut = cut
    // Boundaries are whole microseconds, as in the files, and lie after everything recorded so far.
    let start = Instant(nanoseconds: (now.nanoseconds / 1_000 + 2) * 1_000)
    let effort = SamplingEffort(spec: plan.spec, sampling: sampling, recording: recording)
    let share =
      sampling.isAutomatic
      ? effort.share(at: clock.run(now), operations: detector.steadyState?.rate ?? 0, events: eventRate) : 0
    guard let (length, weight) = sizing?.window(for: cut - clock.run(start), share: share) else { return }
    window = Window(span: start..<start + length, weight: weight)
    recording.beginSteadyWindow(start..<start + length, weight: weight)
  }

  /// The simulated time at which the next step ends at the latest.
  func deadline(after now: Instant) -> Instant {
    [cuts.nextChange, plannedCut].filter { $0 > clock.run(now) }.map(clock.simulated)
      .reduce(min(group.end, detector.batchEnd), min)
  }

  /// Begins the next random group if that is due, and with it a window, a part of one, or the skip.
  mutating func finishStep(_ simulation: inout Simulation) {
    guard simulation.now >= group.end else { return }
    recording.transfer?.record(Transfer(simulation), group: group.index, weight: clock.weight(at: groupStart))
    groupStart = simulation.now
    guard let window, simulation.now >= window.span.lowerBound else { return }
    if simulation.now == window.span.lowerBound { simulation.markWindowStart() }
    let skip = window.length * Int64(window.weight - 1)
    guard simulation.now < window.span.upperBound else {
      self.window = nil
      let end = clock.run(window.span.lowerBound) + window.length + skip
      var added: [GroupID: Double] = [:]
      for group in simulation.groupIDs { added[group] = entries(of: group, in: end - skip..<end, simulation) }
      return simulation.skip(skip, like: window.length, done: window.skipped) { added[$0] ?? 0 }
    }
    // Each part of the window samples a random offset in the time that it stands for. With a recorded load, fixed
    // offsets would give every seed the same error.
    var random = RandomSource(seed: plan.spec.seed, stream: UInt64(groupStart.nanoseconds))
    let part = skip / Int64(RandomGroups.count)
    let due = part * Int64(group.index) + .nanoseconds(Int64(random.next(below: UInt64(part.nanoseconds))))
    simulation.skipSchedules(due - window.skipped)
    self.window?.skipped = due
  }

  private var group: (index: Int, end: Instant) { RandomGroups(clock: clock).group(at: groupStart) }
  private var sizing: WindowSizing? {
    detector.steadyState.map { WindowSizing($0, plan, sampling, shortestPart: cuts.noiseStep) }
  }

  private func hold(after disturbance: Disturbance) -> TimeSpan {
    let raft = plan.spec.group.raft
    // A lease holder that has lost its readers slows writes until it releases its lease.
    let idle = (raft.readLeases?.duration ?? .zero) * (LeaseHolder.idleDurations + 1)
    let planned = max(.seconds(1), raft.heartbeatInterval * 4, plan.longestDelay * 8, idle)
    let timeouts = raft.electionTimeout.upperBound * 2 + plan.spec.clients.attemptTimeout
    switch disturbance {
    case .planned: return planned
    case .start: return max(planned, timeouts)
    // A replica that is cut off serves bounded reads as if nothing had happened.
    case .fault: return max(planned + staleness, timeouts)
    }
  }

  private var staleness: TimeSpan {
    plan.spec.workload.contains { $0.load.consistency == .bounded } ? plan.spec.group.boundedAge : .zero
  }

  private mutating func closeBatch(_ simulation: borrowing Simulation) {
    let usage = Usage(simulation)
    var patience = TimeSpan.zero
    // Without a leader for ten election timeouts, there is no quorum.
    for group in simulation.groupIDs where simulation.leader(of: group) == nil {
      patience = max(patience, plan.spec.group.raft.electionTimeout.upperBound * 10)
    }
    eventRate = usage.eventRate(since: usageAtBatchStart)
    // The last batch before a state is found steady is part of it.
    defer { if detector.stateID == nil, window == nil { writes.restart(at: simulation.now) } }
    detector.closeBatch(
      at: simulation.now, backlog: simulation.clientBacklog, patience: patience,
      utilisations: usage.utilisations(since: usageAtBatchStart, in: simulation.network))
    usageAtBatchStart = usage
  }
}

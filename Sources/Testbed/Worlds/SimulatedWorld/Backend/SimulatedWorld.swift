import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftPolicies
import RaftSimulation
import RaftTraces
import RaftVerification
import RaftWorkload

/// The backend of simulated runs. The simulation and the recorder use simulated time, and the engine the run's clock.
final class SimulatedWorld: WorldBackend {
  /// The maximum simulated time between two progress reports and checks for an interruption.
  static let slice = TimeSpan.milliseconds(100)

  /// Commands are collected in batches so small that their keys and values are still in the CPU cache.
  static let commandsAtOnce = 16

  let plan: RunPlan
  let recording: RunRecording
  var simulation: Simulation
  /// The events that the engine has not collected yet.
  var events: [WorldEvent] = []
  /// Gathered on another thread, which keeps the simulation's own data in the CPU cache.
  var history: BackgroundReducer<History, PackedCommands, Never>
  /// Commands that neither the history nor the traces have yet.
  var packed = PackedCommands()
  var audit = DurabilityAudit()
  /// By group: how far its log was audited.
  var lastAudited: [LogIndex] = []
  /// By group.
  var memberships: [MembershipTracker]
  /// The members that were left out of the clients' servers because they were not ready.
  var unlistedMembers: Set<NodeID> = []
  /// Nil unless the run is sampled.
  var fastForward: FastForward?
  var traffic: TrafficSampler
  var naming: NodeNaming
  var shutdowns: Shutdowns
  var startups: Startups
  /// The violations found by the final check of each released member.
  var violationsOfReleased: [String] = []
  /// The clients that start after the lead-in.
  private var waitingClients: [SiteClients]
  /// The most operations that a site had in flight at the end of a step.
  private var peakInFlight = 0
  /// A fatal error. It ends the run even if the engine treated it as the rejection of a single request.
  var failure: RunError?

  /// With a `trace`, the simulation is traced from its first message on.
  init(_ plan: RunPlan, trace: SimulationTrace? = nil, openRecording: () throws -> RunRecording) throws {
    let spec = plan.spec
    guard spec.world == .simulated else {
      throw RunError("found world: \(spec.world.rawValue), expected simulated")
    }
    var simulation = try plan.makeSimulation()
    simulation.trace = trace
    simulation.setTracing(spec.start == .cold)
    if let layout = plan.layout {
      try simulation.split(adding: (1..<spec.group.count).map(plan.sharedNodes), leaders: layout.leaders)
    } else if spec.system == .multiRaft {
      try simulation.split(intoGroups: spec.group.count, nodes: plan.groupNodes, ledFrom: plan.homes)
    }
    if let leader = plan.firstLeader { simulation.campaign(leader.id) }
    let clients = try plan.clients()
    waitingClients = spec.start == .ready ? clients : []
    if spec.start == .cold { for site in clients { try simulation.addClients(site) } }
    let recording = try openRecording()
    self.plan = plan
    self.recording = recording
    let empty = History(boundedAge: spec.group.boundedAge, initial: plan.keys)
    history = BackgroundReducer(empty, on: recording.traces.queue) { history, commands in
      for command in commands { history.append(command) }
    }
    memberships = simulation.groupIDs.map { MembershipTracker(simulation.configuration(of: $0), group: $0.place) }
    traffic = TrafficSampler(WindowPlan(length: spec.record.windows, clock: recording.traces.clock))
    fastForward = spec.sampling.map { FastForward(plan, $0, recording: recording) }
    naming = NodeNaming(plannedSites: plan.nodes.map(\.site), keepsHistory: trace != nil)
    (shutdowns, startups) = (Shutdowns(plan), Startups(plan))
    self.simulation = simulation
    for node in self.simulation.memberIDs.dropFirst(plan.initialNodes.count) { register(node) }
    for membership in memberships { membership.reportInitial(to: traces) }
  }

  var traces: RunTraces { recording.traces }

  var now: Instant { traces.clock.run(max(.zero, simulation.now)) }

  var progress: WorldProgress {
    // Operations in flight at the end of the load have until their deadline.
    let clients = plan.spec.clients
    let drained = Instant.zero + plan.spec.duration + clients.operationDeadline + clients.attemptTimeout
    var progress = WorldProgress(
      known: now, hasOperationsInFlight: now < drained && !simulation.clientsAreDrained,
      isHalted: simulation.violation != nil, events: simulation.eventCount)
    progress.isSkipPending = fastForward?.isCommitted ?? false
    progress.steadyState = fastForward?.detector.stateID
    return progress
  }

  func start(isInterrupted: () -> Bool, progress: (RunProgress) -> Void, launchFleet: () throws -> Void) throws {
    try launchFleet()
    guard plan.spec.start == .ready else { return }
    if let leader = plan.firstLeader {
      // Voters that wait out their promises of a lease may have elected another.
      simulation.run(until: simulation.now + plan.leadIn / 2)
      simulation.moveLeadership(of: .first, to: leader.site)
    }
    simulation.finishLeadIn()
    simulation.setTracing(true)
    disturb(.start)
    for site in exchange(&waitingClients, with: []) { try simulation.addClients(site) }
  }

  func advance(to limit: Instant, nextCut: CutFinder) throws {
    if let failure { throw failure }
    // First, since a window that it plans moves the other deadlines.
    if let range = fastForward?.review(simulation, before: startups.next), let cut = try nextCut(range) {
      fastForward?.planWindow(at: simulation.now, cut: cut)
    }
    let look = fastForward?.deadline(after: simulation.now) ?? .distantFuture
    let slice = shutdowns.isEmpty ? Self.slice : Shutdowns.pollInterval
    let next = max(simulation.now, min(look, traces.clock.simulated(min(limit, startups.next)), simulation.now + slice))
    // The end of a window does not end the step: the engine would react to events earlier with shorter windows.
    while traffic.next < next, simulation.violation == nil {
      try simulate(until: traffic.next)
      sampleTraffic()
    }
    try simulate(until: next)
    if !shutdowns.isEmpty { finishShutdowns() }
    finishStartups()
    peakInFlight = max(peakInFlight, simulation.mostOperationsInFlight)
    fastForward?.finishStep(&simulation)
  }

  private func simulate(until end: Instant) throws {
    while !simulation.run(until: end, orCommands: Self.commandsAtOnce) { try recordCommands() }
  }

  /// A transient begins.
  func disturb(_ disturbance: FastForward.Disturbance) {
    if disturbance == .fault { simulation.expectFailover() }
    fastForward?.disturb(disturbance, simulation)
  }

  func sampleTraffic() {
    if simulation.now >= traffic.next { traffic.sample(simulation, into: traces) }
  }

  func stop(isComplete: Bool) -> Instant {
    // Other clients may have seen the effects of operations in flight, so the history needs them.
    simulation.abandonClients()
    traffic.sample(simulation, into: traces)
    return now
  }

  func check() throws -> (report: CheckReport, remarks: [Remark]) {
    if let failure { throw failure }
    try flushCommands()
    var report = CheckReport()
    var remarks = fastForward?.remarks ?? []
    let mostInFlight = max(
      SiteClients.maximumSessions, plan.weights.isWeighted ? plan.spec.clients.openLoopSessions : 0)
    if peakInFlight >= mostInFlight { remarks.append(Remark(.sessionsExhausted, ["limit": mostInFlight])) }
    guard plan.spec.record.checks != .none else { return (report, remarks) }
    var details: [String] = []
    if let violation = simulation.violation { details.append(violation.description) }
    details += violationsOfReleased
    for node in simulation.memberIDs { details += Self.violations(of: node, simulation, traces.recorder.names) }
    report.add(.invariants, details.isEmpty ? .pass : .fail, details: details)
    report.add(simulation.groupIDs.flatMap { ReplicaDigest.disagreements(among: replicas(of: $0)) })
    report.add(audit.result())
    if plan.spec.record.history { report.add(LinearizabilityChecker().check(history.settled())) }
    return (report, remarks)
  }

  /// The final check of a member.
  static func violations(of node: NodeID, _ simulation: borrowing Simulation, _ names: NameTable) -> [String] {
    var invariants = Invariants()
    var found = invariants.check(simulation.node(node)).map { ["\($0)"] } ?? []
    if let failure = simulation.failure(node), failure.breaksPromise { found.append("\(failure)") }
    return found.map { "\(node) (\(names.node(node))): \($0)" }
  }

  /// The state digests of a group's running replicas, observers included.
  private func replicas(of group: GroupID) -> [ReplicaDigest] {
    var replicas: [ReplicaDigest] = []
    for node in simulation.members(of: group) where simulation.status(node) == .running && !simulation.isWitness(node) {
      replicas.append(
        ReplicaDigest(node: node, applied: simulation.appliedIndex(of: node), digest: simulation.digest(node)))
    }
    for node in simulation.fleet where simulation.fleetStatus(node) == .working && simulation.group(of: node) == group {
      guard let state = simulation.observerState(node) else { continue }
      replicas.append(ReplicaDigest(node: node, applied: state.applied, digest: state.digest))
    }
    return replicas
  }
}

extension ExperimentRun {
  /// Prepares a simulated run whose traces go to `directory`.
  package convenience init(
    _ spec: ExperimentSpec, directory: String, policies: PolicyRegistry = PolicyRegistry()
  ) throws {
    try self.init(spec, directory: directory, policies: policies) { try SimulatedWorld($0, openRecording: $1) }
  }
}

extension RunExcerpt {
  /// The spec of an interval, after simulating what precedes it in `scratch`.
  package static func spec(
    of interval: Range<TimeSpan>, in whole: ExperimentSpec, scratch: String, progress: (RunProgress) -> Void = { _ in }
  ) throws -> ExperimentSpec {
    try spec(of: interval, in: whole, progress: progress) { try ExperimentRun($0, directory: scratch) }
  }
}

import Foundation
import Raft
import RaftBase
import RaftEmulation
import RaftExperiment
import RaftPolicies
import RaftSimulation
import RaftTraces
import RaftVerification
import RaftWorkload

/// One execution of a spec with one seed: drives the world, injects faults, records traces and checks the end.
package struct ExperimentRun: ~Copyable {
  /// How often progress is reported and an interruption is noticed at least, on the run's own clock.
  package static let slice = TimeSpan.milliseconds(100)

  /// How many commands are taken from the simulation together: so few that their keys and values are still in the processor's cache.
  static let commandsAtOnce = 16

  package let plan: RunPlan
  package var simulation: Simulation
  /// Never replaced; a variable because Swift 6.3 crashes when, for the thread sanitizer, it compiles a change of an object
  /// that is held by a constant of a noncopyable value.
  package var traces: RunTraces
  package var timeline: Schedule
  package var random: RandomSource
  /// Gathered beside the simulation, whose own data stay in the processor's cache then.
  var history: ThreadedFold<History, PackedCommands, Never>
  /// Commands that neither it nor the traces have yet.
  var packed = PackedCommands()
  package var audit = DurabilityAudit()
  /// By group: up to where its log was audited.
  package var lastAudited: [LogIndex] = []
  /// By group.
  package var memberships: [MembershipWatch]
  package var traffic: TrafficSampler
  package var faults = FaultLog()
  package var machineOfFault: [Int: NodeID] = [:]
  package var fleet: FleetManager
  package var epochs: EpochLoop?
  /// Members' machines, by number.
  package var machines: [MemberMachine]
  package var actions = ActionLog()
  /// Where each group is to be led from, by its place; empty where that does not matter.
  package var homes: [SiteID] = []
  /// Groups that are led from elsewhere and about to be brought home.
  package var comingHome: Set<GroupID> = []

  /// Prepares a run whose traces go to `directory`; throws when the spec or the directory cannot be used, or when
  /// `policies` has no policy of the spec's name.
  package init(_ spec: ExperimentSpec, directory: String, policies: PolicyRegistry = PolicyRegistry()) throws {
    guard spec.world == .simulated else {
      throw RunRefusal("found world: \(spec.world.rawValue), expected simulated")
    }
    let plan = try RunPlan(spec)
    let loop = try EpochLoop(spec, policies)
    var simulation = try Simulation.make(plan.setup)
    var names = plan.names
    if spec.system == .multiRaft {
      try simulation.split(intoGroups: spec.group.count, nodes: plan.groupNodes, ledFrom: plan.homes)
      for slot in plan.initialNodes.count..<simulation.machineCount {
        names.addNext(NodeID(UInt32(slot)), in: simulation)
      }
    }
    for clients in try plan.clients() { try simulation.addClients(clients) }
    let fleet = try FleetManager(spec)
    let recorder = Recorder(names: names, settings: try plan.recorderSettings)
    traces = try RunTraces(
      path: directory,
      manifest: Manifest(
        name: spec.name, world: spec.world.rawValue, seed: spec.seed, spec: spec.canonicalYAML, version: Version.current
      ),
      recorder: recorder, history: spec.record.history, initial: plan.keys,
      clock: plan.clock)
    self.plan = plan
    self.fleet = fleet
    epochs = loop
    let empty = History(boundedAge: spec.group.boundedAge, initial: plan.keys)
    history = ThreadedFold(empty, on: traces.queue) { history, commands in
      for command in commands { history.append(command) }
    }
    timeline = Schedule(plan)
    random = RandomSource(seed: spec.seed, stream: 0xFA17)
    memberships = simulation.groupIDs.map { group in
      MembershipWatch(simulation.configuration(of: group), group: Int(group.rawValue))
    }
    let learners = plan.configuration.learners
    machines = (0..<simulation.machineCount).map { slot in
      MemberMachine(type: plan.memberType, role: learners.contains(NodeID(UInt32(slot))) ? .learner : .voter)
    }
    if spec.system == .multiRaft { homes = memberships.indices.map { plan.homes[$0 % plan.homes.count] } }
    traffic = TrafficSampler(window: spec.record.windows, clock: plan.clock)
    self.simulation = simulation
    for membership in memberships { membership.reportInitial(to: traces) }
  }

  /// Where a spec's traces go unless told otherwise: `runs/<name>-<world>-<seed>`.
  package static func defaultDirectory(_ spec: ExperimentSpec) throws -> String {
    "runs/" + (try RunDirectory.name(spec: spec.name, world: spec.world.rawValue, seed: spec.seed))
  }

  /// Runs to the end, or until `isInterrupted` says so; `progress` is told how far it has come.
  package consuming func run(
    isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) throws -> RunOutcome {
    let end = Instant.zero + plan.simulated(plan.spec.duration)
    // Operations that were under way at the end have until their deadline to end.
    let drained = end + plan.spec.clients.operationDeadline + plan.spec.clients.attemptTimeout
    var wasInterrupted = false
    try requestFirstFleet()
    while simulation.now < end || (simulation.now < drained && !simulation.clientsAreDrained) {
      if isInterrupted() {
        wasInterrupted = true
        break
      }
      var next = min(timeline.next, traffic.next, simulation.now + Self.slice)
      next = min(next, nextMarketEvent)
      // No epoch ends after the last one, however long operations take to end.
      if simulation.now < end { next = min(next, end, epochEnd) }
      next = max(simulation.now, next)
      while !simulation.run(until: next, orCommands: Self.commandsAtOnce) { try takeCommands() }
      try takeObservations()
      // Nothing takes place any more; what was recorded until then shows how it came about.
      if simulation.violation != nil { break }
      catchUp()
      if simulation.now >= min(epochEnd, end), simulation.now <= end {
        endEpoch(at: simulation.now, isLast: simulation.now >= end)
      }
      try takeObservations()
      if simulation.now >= traffic.next { traffic.sample(simulation, into: traces) }
      progress(
        RunProgress(
          done: min(simulation.now, end) - .zero, total: end - .zero, events: simulation.eventCount))
    }
    let isComplete = !wasInterrupted && simulation.violation == nil
    return try finish(isComplete: isComplete)
  }

  private consuming func finish(isComplete: Bool) throws -> RunOutcome {
    // Others may have seen what was still under way.
    simulation.abandonClients()
    try takeObservations()
    try handOverCommands()
    traffic.sample(simulation, into: traces)
    // What ends after the end of the run belongs to no epoch.
    if simulation.now <= .zero + plan.simulated(plan.spec.duration) { endEpoch(at: simulation.now, isLast: true) }
    try closeBooks(at: marketNow)
    faults.finish(at: moment, in: traces)
    let report = check()
    let policyRemarks = actions.remarks
    let (summary, manifest) = try traces.finish(at: simulation.now, complete: isComplete) { _ in
      report.verdict.rawValue
    } remarks: {
      RunRemarks.on($0) + policyRemarks
    }
    return RunOutcome(
      directory: traces.directory.path, summary: summary, totals: traces.totals, report: report,
      names: traces.recorder.names,
      events: simulation.eventCount, isComplete: isComplete, faults: faults.counts, clock: plan.clock,
      remarks: manifest.remarks)
  }

  private borrowing func check() -> CheckReport {
    var report = CheckReport()
    guard plan.spec.record.checks != .none else { return report }
    var details: [String] = []
    if let violation = simulation.violation { details.append(violation.description) }
    for slot in 0..<simulation.machineCount {
      var invariants = Invariants()
      let node = NodeID(UInt32(slot))
      if let found = invariants.check(simulation.node(node)) { details.append("\(node): \(found)") }
      if let failure = simulation.failure(node), failure.breaksPromise { details.append("\(node): \(failure)") }
    }
    report.add(.invariants, details.isEmpty ? .pass : .fail, details: details)
    report.add(simulation.groupIDs.flatMap { ReplicaDigest.disagreements(among: replicas(of: $0)) })
    report.add(audit.result())
    if plan.spec.record.history { report.add(LinearizabilityChecker().check(history.settled())) }
    return report
  }

  /// What the replicas of a group that run hold, observers included.
  private borrowing func replicas(of group: GroupID) -> [ReplicaDigest] {
    var replicas: [ReplicaDigest] = []
    for node in simulation.members(of: group) where simulation.status(node) == .running {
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

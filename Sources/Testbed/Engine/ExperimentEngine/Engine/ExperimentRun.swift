import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftVerification
import RaftWorkload

/// The experiment driver: one execution of a spec with one seed, in any world.
///
/// It advances a ``WorldBackend``, and routes events and scheduled actions to the components that own the state.
package final class ExperimentRun {
  /// Creates the backend of a run. It opens the recording last, so that a failure to create the world leaves no files.
  package typealias WorldFactory = (RunPlan, _ openRecording: () throws -> RunRecording) throws -> any WorldBackend

  let deployment: Deployment
  private let faults: FaultRunner
  /// Nil where nothing happens at the end of an epoch.
  private let epochs: EpochLoop?
  private let policy: PolicyDriver?
  private var memory = MemoryWatch()

  package var plan: RunPlan { context.plan }
  package var traces: RunTraces { context.traces }
  private var context: RunContext { deployment.run }
  private var world: any WorldBackend { context.world }
  private var fleet: Fleet { deployment.fleet }
  private var now: Instant { context.now }
  private var loadEnd: Instant { context.loadEnd }

  /// Prepares a run; throws when the spec or the directory cannot be used, or `policies` lacks the spec's policy.
  package init(
    _ spec: ExperimentSpec, directory: String, policies: PolicyRegistry = PolicyRegistry(), makeWorld: WorldFactory
  ) throws {
    let plan = try RunPlan(spec)
    let (chosen, markets) = (try PolicyFactory.policy(spec, policies), try MarketFeed(spec))
    let world = try makeWorld(plan) { try RunRecording(plan, directory: directory) }
    deployment = Deployment(RunContext(plan, world: world), markets: markets)
    faults = FaultRunner(deployment)
    epochs = spec.hasEpochs ? EpochLoop(deployment.run, fleet: deployment.fleet) : nil
    policy = if let chosen, let epochs { PolicyDriver(chosen, deployment, epochs: epochs) } else { nil }
    fleet.onEvent = { [unowned self] in handle($0, of: $1) }
    do { try fleet.provisionInitialMembers() } catch {
      traces.directory.abandon()
      throw error
    }
  }

  /// Where a spec's traces go by default: `runs/<name>-<world>-<seed>`.
  package static func defaultDirectory(_ spec: ExperimentSpec) throws -> String {
    "runs/" + (try RunDirectory.name(spec: spec.name, world: spec.world.rawValue, seed: spec.seed))
  }

  /// Runs to the end, or until `isInterrupted` returns true. A real run cannot be repeated, so its traces survive an error.
  package func run(
    isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) throws -> RunOutcome {
    try world.start(isInterrupted: isInterrupted, progress: progress) {
      try deployment.requestFirstFleet()
      try world.awaitMachines(unless: isInterrupted)
      if collectMachineEvents() { try deployment.advanceMarkets() }
    }
    let isComplete: Bool
    do { isComplete = try advanceToEnd(unless: isInterrupted, progress: progress) } catch {
      // The results of a policy that never ran would be taken for its own.
      if plan.spec.world.isReal, !(error is PolicyStartFailure) { _ = try? finish(isComplete: false) }
      throw error
    }
    return try finish(isComplete: isComplete)
  }

  /// Returns false if the run ends early.
  private func advanceToEnd(unless isInterrupted: () -> Bool, progress: (RunProgress) -> Void) throws -> Bool {
    if plan.spec.start == .ready {
      // A fault at time zero changes a state that must be on record by then.
      try collectEvents()
      reviewHealth()
    }
    while now < loadEnd || world.progress.hasOperationsInFlight {
      if isInterrupted(), isAtPresent { return false }
      try checkSimulatedTime()
      let deadlines = [nextEpochEnd, loadEnd].filter { $0 > now }
      try world.advance(to: (deadlines + [context.schedule.next, fleet.nextEvent]).min()!) { range in
        try epochs.flatMap { try LookAhead(deployment: deployment, epochs: $0, policy: policy).nextCut(in: range) }
      }
      try collectEvents()
      try policy?.followSteadyState()
      // The traces up to a violation show how it came about.
      if world.progress.isHalted, isAtPresent { return false }
      try performDueActions()
      reviewHealth()
      memory.review(deployment)
      try policy?.review(mayAct: isAtPresent)
      if world.progress.known >= nextEpochEnd { try endEpoch(at: nextEpochEnd, isLast: nextEpochEnd >= loadEnd) }
      try collectEvents()
      world.sampleTraffic()
      progress(RunProgress(done: min(now, loadEnd) - .zero, total: loadEnd - .zero, events: world.progress.events))
    }
    return true
  }

  private func reviewHealth() {
    deployment.health.review { policy?.notify($0, of: fleet.instance(of: $1), node: $1) }
  }

  private func finish(isComplete: Bool) throws -> RunOutcome {
    let stopped = try world.stop(isComplete: isComplete)
    fleet.startsNodes = !plan.spec.world.isReal
    // Operations that end after the load belong to no epoch.
    while let start = epochs?.start, start < min(stopped, loadEnd) {
      try collectEvents()
      try endEpoch(at: min(nextEpochEnd, stopped), isLast: true)
    }
    try collectEvents(through: .distantFuture)
    deployment.health.recordTolerance(through: .distantFuture)
    try deployment.advanceMarkets()
    let survival = world.groups.map { (group: $0.id, keepsWrites: survivorsKeepWrites(of: $0.id, $0.configuration)) }
    let lossRemarks = survival.filter { $0.keepsWrites == false }.map {
      Remark(.dataLost, ["group": traces.recorder.names.group($0.group.place)])
    }
    let (instances, stops) = fleet.finish()
    let billed = try deployment.bill.close()
    epochs?.finish(billed: billed)
    if let variance = try deployment.costVariance() { traces.recorder.estimateCost(variance: variance) }
    context.actions.expireTransfers(before: stopped)
    traces.recorder.rows.actions += context.actions.rows
    traces.recorder.rows.instances += instances
    traces.recorder.rows.stops += stops
    context.faults.finish(at: now, in: traces)
    let policyRemarks = isComplete ? try policy?.checkUnusedCommand() ?? [] : []
    let (checked, worldRemarks) = try world.check()
    // No protocol could have kept the data, so that is no violation.
    var report = survival.allSatisfy { $0.keepsWrites == true } ? checked : checked.omittingPassed(.durability)
    let remarks =
      [
        isComplete ? [] : [incompleteRemark(at: stopped)], lossRemarks, specRemarks, context.actions.remarks,
        worldRemarks, deployment.health.remarks, deployment.fleet.remarks, memory.remarks,
        deployment.members.remarks, deployment.bill.remarks,
        deployment.budget.remarks, policyRemarks, policy?.remarks ?? [],
        traces.clock.isSampled ? policy?.samplingRemarks ?? [] : [],
      ].flatMap { $0 }
    let impossible = remarks.filter { $0.is(.policyFailed) || $0.is(.stateExceedsMemory) }
    if !impossible.isEmpty { report.add(.setUp, .fail, details: impossible.map(\.code)) }
    let (summary, manifest) = try traces.finish(at: traces.clock.simulated(stopped), complete: isComplete) { _ in
      report.verdict(isComplete: isComplete).rawValue
    } remarks: {
      let adapted = context.spec.adapter == nil ? [] : RunRemarks.onAdapter($0)
      // Without reads, nothing waits for an observer.
      let hasReads = context.spec.workload.contains(where: \.load.mix.sendsReads)
      let needed = instances.filter { hasReads || $0.role != .observer }
      let newNodes = RunRemarks.on(needed, warmup: context.spec.warmup, duration: context.spec.duration)
      return [RunRemarks.on($0), adapted, newNodes, context.faults.remarks, remarks].flatMap { $0 }
    }
    return RunOutcome(
      directory: traces.directory.path, summary: summary, totals: traces.totals, report: report,
      names: traces.recorder.names, events: world.progress.events, isComplete: isComplete,
      faults: context.faults.counts,
      remarks: manifest.remarks)
  }

  /// Ends a sampled run with an error if it has exceeded `max_simulated`.
  private func checkSimulatedTime() throws {
    guard let limit = plan.spec.maximumSimulated, plan.spec.sampling != nil, isAtPresent,
      traces.clock.simulated(now) - Instant.zero > limit
    else { return }
    _ = try finish(isComplete: false)
    throw RunError(
      "max_simulated: stopped at \(Int((now - Instant.zero).seconds)) s, because too little of the run was steady")
  }

  private func incompleteRemark(at end: Instant) -> Remark {
    Remark(.incomplete, ["ran_s": min(end, loadEnd).seconds, "planned_s": loadEnd.seconds])
  }

  /// A key without effect gets no remark: the baseline of most sweeps has such keys.
  private var specRemarks: [Remark] {
    plan.spec.worldLimitations.map { Remark(.settingLimited, ["key": $0.key, "reason": $0.message]) }
      + plan.spec.jitterWarnings.map { Remark(.sparseJitter, ["key": $0.key, "reason": $0.message]) }
  }

  /// Whether the members that still have their disks could serve every acknowledged write; nil if that is unknown.
  private func survivorsKeepWrites(of group: GroupID, _ configuration: Configuration) -> Bool? {
    let survivors = configuration.members.filter { fleet.instance(of: $0) != nil && !world.state(of: $0).hasLostDisk }
    if survivors.count == configuration.members.count { return true }
    if survivors.allSatisfy(configuration.isWitness) { return false }
    if world.state(of: group).leader.map({ configuration.isFullVoter($0) && survivors.contains($0) }) == true {
      return true
    }
    let meetEveryCommit = configuration.hasQuorum(.election, where: survivors.contains)
    return world.holdEveryWrite(survivors, of: group)
      ?? (meetEveryCommit && configuration.witnesses.isEmpty ? true : nil)
  }

  /// False while a skip is pending or the markets are ahead of the world. A sampled run can neither stop nor act then.
  private var isAtPresent: Bool { !world.progress.isSkipPending && fleet.markets.now <= now }

  private var nextEpochEnd: Instant { min(epochs?.end ?? loadEnd, loadEnd) }

  private func collectEvents(through limit: Instant? = nil) throws {
    // First, so that the loss of a machine is on record as the cause of the election that follows it.
    collectMachineEvents()
    for event in try world.collect(through: limit ?? nextEpochEnd) { handle(event) }
  }

  /// Returns whether there were any.
  @discardableResult
  private func collectMachineEvents() -> Bool {
    guard let machines = world.machines else { return false }
    let events = machines.takeEvents()
    for (instance, event) in events {
      if case .lost(let time) = event, let node = fleet[instance].node {
        deployment.health.recordLoss(of: node, at: time)
      }
      fleet.handle(event, of: instance)
    }
    fleet.writeRevocations(through: machines.heardThrough)
    return !events.isEmpty
  }

  /// With `isLast`, neither the policy nor the budget check runs.
  private func endEpoch(at moment: Instant, isLast: Bool) throws {
    guard let epochs, moment > epochs.start else { return }
    try deployment.advanceMarkets()
    try epochs.close(at: moment) {
      guard !isLast else { return }
      try deployment.bill.endEpoch()
      try policy?.epochEnded(at: moment)
      deployment.budget.enforce()
    }
  }

  // MARK: Routing

  private func performDueActions() throws {
    while let action = context.schedule.popAction(dueAt: now) {
      try deployment.advanceMarkets()
      try perform(action)
    }
    try deployment.advanceMarkets()
  }

  private func perform(_ action: Schedule.Action) throws {
    switch action {
    case .inject(let index): faults.inject(faultAt: index)
    case .undo(let fault): faults.undo(fault)
    case .pollGroup(let group): deployment.members.poll(group)
    case .drain(let instance): fleet.drain(instance)
    case .release(let instance): fleet.release(instance)
    case .interrupt(let instance):
      // The markets stop at the end of the load. An instance that they have stopped meanwhile no longer has this notice.
      if now <= loadEnd, fleet[instance].lifeCycle.terminatesAt ?? .distantFuture <= now {
        fleet.revoke(instance, cause: "fault")
      }
    case .machineEvent(let event, let instance): fleet.handle(event, of: instance)
    case .bringHome(let group): deployment.leadership.bringHome(group)
    case .evacuate(let group): deployment.leadership.retryEvacuation(of: group)
    case .pinFirstLeader: deployment.leadership.pinFirstLeader()
    case .keepBudget:
      try deployment.bill.recordUsage()
      deployment.budget.enforceIfDue()
    case .reviewReplacements: deployment.replacements.review()
    case .wakePolicy: break
    case .endWait(let id): policy?.endWait(for: deployment.fleet[id])
    case .executeDecisions:
      try policy?.executeDeferredDecisions()
      deployment.budget.enforce()
    }
  }

  private func handle(_ event: WorldEvent) {
    switch event {
    case .started(let node): fleet.processStarted(node)
    case .ready(let node, let at, let bytes): fleet.caughtUp(node, at: at, bytesReceived: bytes)
    case .elected(let node, let group, let at):
      deployment.health.markHealthy(node)
      deployment.leadership.elected(node, in: group, at: at)
    case .configurationConfirmed(let configuration, let group, let removed, let at):
      policy?.notify(.membershipChange)
      deployment.members.confirmed(configuration, of: group, removing: removed, at: at)
    case .groupViewed(let group, let view): deployment.members.viewed(group, view)
    case .transferRejected(let effect, let reason): context.fail(effect, reason)
    case .changeRejected(let node, let reason): deployment.members.changeRejected(of: node, reason)
    case .groupAdded(let group, let at): deployment.groups.finished(.hasKeys(group), at: at)
    case .groupRemoved(let group, let at):
      deployment.groups.finished(.isRemoved(group), at: at)
      deployment.members.groupRemoved(group, at: at)
      deployment.health.groupRemoved(group)
    case .machine(let event, let node):
      if let instance = fleet.instance(of: node) { fleet.handle(event, of: instance.id) }
    }
  }

  private func handle(_ event: Fleet.Event, of instance: FleetInstance) {
    policy?.handle(event, of: instance)
    switch event {
    case .noticed: deployment.leadership.setNotice(true, of: instance)
    case .stopped:
      deployment.leadership.setNotice(false, of: instance)
      for node in fleet.nodes(on: instance) { context.faults.endProcessFaults(of: node, at: now, in: traces) }
      deployment.budget.enforce()
    case .ended(let cause):
      for node in fleet.nodes(on: instance) { context.faults.endAll(of: node, at: now, in: traces) }
      deployment.groups.instanceEnded(instance)
      if instance.isMember { deployment.members.instanceEnded(instance, isRevoked: cause != nil) }
      deployment.replacements.scheduleReview()
    case .started(let node):
      deployment.health.markHealthy(node)
      deployment.leadership.sendPriority(to: instance)
      if instance.lifeCycle.noticedAt != nil { deployment.leadership.setNotice(true, of: instance) }
      faults.extendPartitions(to: node)
    case .ready: deployment.replacements.scheduleReview()
    case .rejected, .rebalanceRecommended: break
    }
  }
}

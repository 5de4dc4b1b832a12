import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// A policy's command could not be started, or ended before its first reply.
package struct PolicyStartFailure: Error, CustomStringConvertible {
  package let description: String
}

/// Asks a policy for decisions: at the end of each epoch, and after the events that it wakes for.
final class PolicyDriver {
  private var policy: any MembershipPolicy
  private let deployment: Deployment
  private let epochs: EpochLoop
  private let files: PolicyFiles
  private let template: ObservationTemplate
  private var inbox: PolicyInbox
  let meter: LoadMeter
  private var transfer = TransferForecast()
  private var limits = LimitWatch()
  /// Nil unless the run is sampled and the policy is built in.
  private var sensitivity: DecisionSensitivity?
  /// The decisions that the policy made while running ahead of a sampled world.
  private var deferred: (executor: ActionExecutor, decisions: [Decision])?
  private var run: RunContext { deployment.run }

  init(_ policy: any MembershipPolicy, _ deployment: Deployment, epochs: EpochLoop) {
    self.policy = policy
    self.deployment = deployment
    self.epochs = epochs
    files = PolicyFiles(
      directory: deployment.run.traces.directory.path,
      recordsDecisions: deployment.run.spec.policy.isRecorded ?? (policy.external != nil))
    template = ObservationTemplate(deployment.run.plan, markets: deployment.fleet.markets.settings)
    inbox = PolicyInbox(wakeUps: policy.wakeUps, startsLate: deployment.run.spec.policy.from != nil)
    meter = LoadMeter(deployment.run, fleet: deployment.fleet)
    if run.spec.sampling != nil, case .shipped = run.spec.policy.choice { sensitivity = DecisionSensitivity(policy) }
    // A replay needs the command's own observations and replies, which policy wrappers modify.
    policy.external?.observationSink = { [files] in files.recordObservation($0, json: $1) }
    policy.external?.replySink = files.recordReply
    policy.external?.errorSink = files.recordErrors
  }

  var hasWakeUp: Bool { inbox.wakeUp != nil }
  var hasDeferredDecisions: Bool { deferred != nil }
  var remarks: [Remark] {
    guard let missed = policy.external?.missedWakeUps else { return limits.remarks }
    let events = missed.kinds.map(\.rawValue)
    return limits.remarks + [
      missed.areForbidden ? Remark(.policyNotWoken, ["events": events]) : Remark(.policyWokenLate, ["events": events])
    ]
  }
  var samplingRemarks: [Remark] { sensitivity?.remarks ?? [] }

  /// Called after every step.
  func followSteadyState() throws {
    meter.update()
    try transfer.update(
      state: run.world.progress.steadyState, at: run.world.now, spent: deployment.bill.spentOnTransfer)
  }

  func handle(_ event: Fleet.Event, of instance: FleetInstance) {
    switch event {
    case .rejected(let reason):
      notify(.rejection, of: instance, detail: reason.rawValue)
      if reason == .outage { inbox.recordRejection(by: pools(inZoneOf: instance.placement), at: run.now) }
    case .started(let node): meter.nodeStarted(node, on: instance.id)
    case .ready: notify(.ready, of: instance)
    case .rebalanceRecommended: notify(.rebalance, of: instance)
    case .noticed: notify(.notice, of: instance)
    case .stopped(let cause):
      notify(.termination, of: instance, detail: cause)
      if let wait = run.spec.waitForStopped, wait > .zero {
        run.schedule.add(.endWait(instance.id), at: run.now + wait)
      }
    case .ended(let cause): if let cause { notify(.termination, of: instance, detail: cause) }
    }
  }

  /// From now on the policy sees a member that is still stopped as lost, and it must not wait for its epoch to learn that.
  func endWait(for instance: FleetInstance) {
    guard let since = instance.lifeCycle.stoppedAt, let wait = run.spec.waitForStopped, run.now - since >= wait,
      instance.lifeCycle.phase != .ended
    else { return }
    notify(.termination, of: instance, detail: "stays-stopped")
  }

  func notify(_ kind: PolicyEvent.Kind, of instance: FleetInstance? = nil, node: NodeID? = nil, detail: String? = nil) {
    var event = PolicyEvent(kind, at: run.now)
    (event.node, event.instanceID, event.detail) = (instance?.observedID ?? node, instance?.id.slot, detail)
    (event.role, event.placement) = (instance.map { NodeObservation.Role($0.intendedRole) }, instance?.placement)
    if let due = inbox.add(event), due > event.at { run.schedule.add(.wakePolicy, at: due) }
  }

  private func pools(inZoneOf placement: Placement) -> [Placement] {
    deployment.fleet.markets.settings.flatMap { market in Purchase.allCases.map { Placement(market.id, $0) } }
      .filter { $0.isInZone(of: placement) }
  }

  /// Asks the policy if an event that it wakes for has occurred.
  func review(mayAct: Bool) throws {
    guard run.now < run.loadEnd else { return }
    // The end of an epoch reports the events anyway.
    guard mayAct, let wakeUp = inbox.wakeUp, wakeUp.at <= run.now, run.now < epochs.end else { return }
    try ask(at: run.now, trigger: wakeUp.kind)
  }

  func epochEnded(at moment: Instant) throws {
    meter.closeEpoch(from: epochs.start, to: moment)
    if let from = run.spec.policy.from, moment < Instant.zero + from { return }
    try ask(at: moment, trigger: nil)
  }

  private func ask(at moment: Instant, trigger: PolicyEvent.Kind?) throws {
    let spent = transfer.spent(by: run.now, given: try deployment.bill.spentOnTransfer(), at: run.world.now)
    let builder = ObservationBuilder(
      deployment: deployment, epoch: epochs.number, meter: meter, template: template,
      rejections: inbox.rejections, spentOnTransfer: spent)
    var observation = builder.observation(at: moment, lookahead: policy.lookahead)
    (observation.decision, observation.events) = inbox.drain(at: run.now)
    run.actions.expireTransfers(before: min(moment, run.world.progress.known))
    (observation.trigger, observation.outcomes) = (trigger, run.actions.drainOutcomes().suffix(PolicyInbox.capacity))
    if policy.external == nil { files.recordObservation(observation, json: ObservationJSON.encode(observation)) }
    limits.check(observation, run.spec.policy)
    let proposals = policy.answer(observation)
    inbox.wakeUps = policy.wakeUps
    sensitivity?.compare(proposals, of: policy, in: observation)
    if policy.external == nil { files.recordReply(proposals, to: observation) }
    run.actions.recordingProblem = files.problem
    try requireStarted()
    let executor = ActionExecutor(deployment: deployment, epoch: epochs.number, decision: files.takeDecision())
    for fault in policy.takeFaults() {
      guard run.spec.policy.onFailure != .stop else {
        throw RunError("at decision \(executor.decision ?? observation.decision), \(Int(moment.seconds)) s, \(fault)")
      }
      executor.record(fault)
    }
    let decisions = ActionRules().decide(proposals, in: observation)
    deferred = (executor, decisions)
    if run.lookAheadTime != nil, decisions.contains(where: { $0.verdict == .allowed }) {
      return run.schedule.add(.executeDecisions, at: moment)
    }
    try executeDeferredDecisions()
  }

  func executeDeferredDecisions() throws {
    guard let (executor, decisions) = deferred.take() else { return }
    for decision in decisions { executor.execute(decision) }
    try deployment.advanceMarkets()
  }

  /// Called at the end of a complete run. Throws if a command that was never asked cannot run; otherwise returns a remark on it.
  func checkUnusedCommand() throws(PolicyStartFailure) -> [Remark] {
    guard let command = policy.external, !command.wasAsked else { return [] }
    command.probe()
    try requireStarted()
    return [Remark(.policyNotAsked)]
  }

  /// Throws if the policy never ran, since the results would be wrongly attributed to it.
  private func requireStarted() throws(PolicyStartFailure) {
    guard let fault = policy.external?.startFailure else { return }
    if case .notStarted = fault { throw PolicyStartFailure(description: "\(fault)") }
    throw PolicyStartFailure(description: "before its first reply, \(fault)")
  }
}

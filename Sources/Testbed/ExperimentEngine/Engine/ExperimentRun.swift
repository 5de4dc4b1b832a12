import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces
import RaftVerification

/// The experiment engine: one execution of a spec with one seed, in any world.
///
/// It owns the schedule, faults, fleet, policy and bill, and drives a ``WorldBackend``.
package final class ExperimentRun {
  /// Makes the backend of a run. It opens the recording last, so that a world that cannot be made leaves no files.
  package typealias WorldFactory = (RunPlan, _ openRecording: () throws -> RunRecording) throws -> any WorldBackend

  package let plan: RunPlan
  let world: any WorldBackend
  var timeline: Schedule
  var faults = FaultLog()
  /// Chooses among the nodes that a fault's target may stand for.
  var random: RandomSource
  var fleet: FleetManager
  /// Nil where nothing happens at the end of an epoch.
  var epochs: EpochLoop?
  var actions = ActionLog()
  /// Members that lost their instances and are still in a configuration.
  var lostMembers: [NodeID] = []
  /// Members whose removal is in progress.
  var removing: Set<NodeID> = []
  var membershipTasks: [MembershipTask] = []
  /// Groups whose next poll is scheduled or in flight.
  var polledGroups: Set<GroupID> = []
  /// The instances of a new group, until all of them have booted.
  var bootingGroup: [Int] = []
  /// The members that the spec names, once they exist.
  var namedMembers: [String: NodeID] = [:]
  var homes: LeaderHomes
  /// Whether keys are being moved because a group is added or removed.
  var isRegrouping = false

  /// Prepares a simulated run whose traces go to `directory`.
  package convenience init(
    _ spec: ExperimentSpec, directory: String, policies: PolicyRegistry = PolicyRegistry()
  ) throws {
    try self.init(spec, directory: directory, policies: policies) { try SimulatedWorld($0, openRecording: $1) }
  }

  /// Prepares a run; throws when the spec or the directory cannot be used, or `policies` lacks the spec's policy.
  package init(
    _ spec: ExperimentSpec, directory: String, policies: PolicyRegistry = PolicyRegistry(), makeWorld: WorldFactory
  ) throws {
    let plan = try RunPlan(spec)
    self.plan = plan
    epochs = try EpochLoop(spec, policies)
    fleet = try FleetManager(spec)
    timeline = Schedule(spec)
    random = RandomSource(seed: spec.seed, stream: 0xFA17)
    homes = LeaderHomes(plan)
    world = try makeWorld(plan) { try RunRecording(plan, directory: directory) }
    do { try provisionInitialMembers() } catch {
      traces.directory.abandon()
      throw error
    }
    PolicyFiles.remove(from: traces.directory.path)
  }

  /// Where a spec's traces go by default: `runs/<name>-<world>-<seed>`.
  package static func defaultDirectory(_ spec: ExperimentSpec) throws -> String {
    "runs/" + (try RunDirectory.name(spec: spec.name, world: spec.world.rawValue, seed: spec.seed))
  }

  /// Runs to the end, or until `isInterrupted` returns true.
  package func run(
    isInterrupted: () -> Bool = { false }, progress: (RunProgress) -> Void = { _ in }
  ) throws -> RunOutcome {
    try world.start(isInterrupted: isInterrupted, progress: progress, launchFleet: requestFirstFleet)
    while now < loadEnd || world.progress.hasOperationsInFlight {
      if isInterrupted(), canStop { return try finish(isComplete: false) }
      let deadlines = [nextEpochEnd, loadEnd].filter { $0 > now }
      try world.advance(to: (deadlines + [timeline.next, nextMarketEvent]).min()!) { bound in
        nextMarketCut(before: min(bound, timeline.next, nextEpochEnd))
      }
      try collectEvents()
      // The traces up to a violation show how it came about.
      if world.progress.isHalted, canStop { return try finish(isComplete: false) }
      catchUp()
      reviewMembers()
      if world.progress.known >= nextEpochEnd { endEpoch(at: nextEpochEnd, isLast: nextEpochEnd >= loadEnd) }
      try requirePolicyStarted()
      try collectEvents()
      world.sampleTraffic()
      progress(RunProgress(done: min(now, loadEnd) - .zero, total: loadEnd - .zero, events: world.progress.events))
    }
    return try finish(isComplete: true)
  }

  private func finish(isComplete: Bool) throws -> RunOutcome {
    let stopped = try world.stop(isComplete: isComplete)
    // Operations that end after the load belong to no epoch.
    while let start = epochs?.start, start < min(stopped, loadEnd) {
      try collectEvents()
      endEpoch(at: min(nextEpochEnd, stopped), isLast: true)
    }
    try collectEvents(through: .distantFuture)
    try closeBooks()
    let instances = instanceRows
    traces.recorder.rows.instances += instances
    faults.finish(at: now, in: traces)
    let (report, worldRemarks) = try world.check()
    let remarks = plan.spec.ignoredSettings.map(\.remark) + actions.remarks + worldRemarks + priceRemarks
    let (summary, manifest) = try traces.finish(at: traces.clock.simulated(stopped), complete: isComplete) { _ in
      report.verdict.rawValue
    } remarks: {
      RunRemarks.on($0) + RunRemarks.on(instances) + faults.remarks + remarks
    }
    return RunOutcome(
      directory: traces.directory.path, summary: summary, totals: traces.totals, report: report,
      names: traces.recorder.names, events: world.progress.events, isComplete: isComplete, faults: faults.counts,
      remarks: manifest.remarks)
  }

  /// A sampled run does not stop before time that it has given a weight to, or that the markets have gone through.
  private var canStop: Bool { !world.progress.isSkipPending && fleet.markets.now <= now }

  private var nextEpochEnd: Instant { min(epochs?.end ?? loadEnd, loadEnd) }

  private func collectEvents(through limit: Instant? = nil) throws {
    for event in try world.collect(through: limit ?? nextEpochEnd) { handle(event) }
  }

  private func handle(_ event: WorldEvent) {
    switch event {
    case .started(let node): beginService(of: node)
    case .ready(let node, let at, let bytes): recordCatchUp(of: node, at: at, bytesReceived: bytes)
    case .elected(let node, let group, let at):
      seen(.leads(node), at: at)
      pinFirstLeader()
      watchHome(of: group)
      evacuateLeader(of: group)
    case .configurationConfirmed(let configuration, let group, let removed, let at):
      configurationConfirmed(configuration, of: group, removing: removed, at: at)
    case .groupViewed(let group, let view): advanceMembership(of: group, view)
    case .transferRejected(let effect, let reason): failed(effect, reason)
    case .groupAdded(let group, let at):
      isRegrouping = false
      seen(.hasKeys(group), at: at)
    case .groupRemoved(let group, let members, let at):
      isRegrouping = false
      seen(.isRemoved(group), at: at)
      for node in members { giveBack(node) }
    case .providerNotice(let node, let kill): warned(node, goneAt: kill)
    case .machineLost(let node): loseMachine(of: node)
    }
  }
}

// Shorthand for what all parts of the engine look at.
extension ExperimentRun {
  package var traces: RunTraces { world.recording.traces }

  var now: Instant { world.now }

  /// When the load ends. Nothing is billed for longer, except a minimum charge.
  var loadEnd: Instant { .zero + plan.spec.duration }

  /// The markets' clock, which stops at the end of the load.
  var marketNow: Instant { min(now, loadEnd) }

  var groups: [(id: GroupID, configuration: Configuration)] { world.groups }

  /// The configuration of the first group.
  var configuration: Configuration { groups[0].configuration }

  func leader(of group: GroupID) -> NodeID? { world.state(of: group).leader }

  func site(of node: NodeID) -> SiteID { world.state(of: node).site }

  func status(of node: NodeID) -> ProcessStatus { world.state(of: node).status }

  func name(_ nodes: [NodeID]) -> String { nodes.map { traces.recorder.names.node($0) }.joined(separator: " ") }
}

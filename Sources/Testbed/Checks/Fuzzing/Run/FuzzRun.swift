import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftVerification
import RaftWorkload

/// One execution of a fuzzer's plan: a safety phase under faults, then a phase in which the group must recover, and a ``HandoverTrial``.
///
/// The run is a function of the plan and the binary. It ends at the first broken property.
package struct FuzzRun: ~Copyable {
  let plan: FuzzPlan
  var simulation: Simulation
  var schedule = FaultSchedule()
  var coverage = Coverage()
  var failure: FuzzFailure?
  /// The number of faults that took effect, excluding armed disk faults.
  var fired = 0
  /// By slot: whether the machine is lost permanently, or will be when an armed fault fires.
  var isDoomed: [Bool]
  /// By slot: whether the machine's disk lost everything.
  var isWiped: [Bool]
  var managed = ManagedMembership()
  /// The latest index at which a node has applied a change or installed a snapshot. Witnesses may lack the entries up to there.
  var lastConfigurationIndex = LogIndex.zero

  var history: History
  /// For the plan's own check, when it has one.
  var record = GroupRecord()
  var audit = DurabilityAudit()
  /// By group: the last audited log index.
  var lastAudited: [GroupID: LogIndex] = [:]
  /// By slot: the last campaign that the node began, and when.
  var campaigns: [(kind: Campaign, at: Instant)?]
  /// The number of the last write that was handed to a leader since the faults stopped, and the groups that applied one.
  var probes: UInt64 = 0
  var probedGroups: Set<GroupID> = []
  /// The machines that were switched off after their removal.
  var switchedOff: Set<NodeID> = []
  var handover: HandoverTrial?
  var timeline: ClusterLog?

  /// Prepares a run of a plan. `recordsTimeline` logs a line for every event, at some cost.
  ///
  /// Throws only if the plan is invalid, which is a bug in plan generation.
  package static func make(
    _ plan: FuzzPlan, variant: FuzzMutant? = nil, recordsTimeline: Bool = false
  ) throws -> FuzzRun {
    var setup = plan.setup
    variant?.prepare(&setup)
    var simulation = try Simulation.make(setup)
    variant?.prepare(&simulation)
    for spare in plan.spares { _ = try simulation.addMachine(spare) }
    for hand in plan.fleet {
      // Secretaries displace followers as relays, so they come only with the faults.
      if setup.raft.followersRelay, case .secretary = hand.role { continue }
      _ = try simulation.hire(hand.role, at: hand.site, machine: plan.setup.nodes[0].machine)
    }
    let servers = (0..<simulation.machineCount).map { NodeID(UInt32($0)) }
    for (place, site) in plan.clients.enumerated() {
      var clients = try SiteClients(
        site: site.site, place: SitePlace(index: place, of: plan.clients.count),
        servers: FuzzRun.order(servers, from: site.nearest), phases: [site.phase], stop: nil, settings: site.settings,
        random: RandomSource(seed: plan.seed, stream: 0xC11E27 + UInt64(place)))
      if let operations = site.operations { clients.ask(operations) }
      try simulation.addClients(clients)
    }
    return FuzzRun(plan, simulation, recordsTimeline)
  }

  private init(_ plan: FuzzPlan, _ simulation: consuming Simulation, _ recordsTimeline: Bool) {
    self.plan = plan
    isDoomed = Array(repeating: false, count: simulation.machineCount)
    isWiped = isDoomed
    campaigns = Array(repeating: nil, count: simulation.machineCount)
    history = History(boundedAge: plan.longestBoundedAge, initial: plan.setup.prepared.first)
    self.simulation = simulation
    for fault in plan.faults { schedule.add(.begin(fault), at: fault.at) }
    if recordsTimeline { timeline = ClusterLog() }
  }

  /// The servers in an order that differs between sites.
  static func order(_ servers: [NodeID], from place: Int) -> [NodeID] {
    let shift = place % max(1, servers.count)
    return Array(servers[shift...] + servers[..<shift])
  }

  /// Runs the plan to its end.
  package consuming func execute() -> FuzzOutcome {
    advance(to: plan.calm)
    if failure == nil { recover() }
    if failure == nil { checkEnd() }
    if failure == nil, !tryWitnessReplacement() { tryHandover() }
    collectCoverage()
    if failure == nil, fired == 0, !hasDiskFired {
      fail(FuzzFailure.Check.vacuity, ["none of the \(plan.faults.count) faults took effect"])
    }
    return FuzzOutcome(
      seed: plan.seed, failure: failure, coverage: coverage, events: simulation.eventCount,
      virtual: simulation.now - .zero, fingerprint: simulation.fingerprint, timeline: timeline)
  }

  /// Whether any armed disk fault has fired.
  private var hasDiskFired: Bool {
    let disks = simulation.diskFaultCounts
    return disks.writesFailed + disks.crashesBeforeWrite + disks.crashesAfterWrite + disks.crashesBeforeMessages > 0
      || !simulation.storageCounts.crashes.isEmpty
  }

  /// Advances time to `end`, executing scheduled actions as they become due.
  mutating func advance(to end: Instant) {
    while failure == nil, simulation.now < end || schedule.next <= end {
      run(until: min(end, schedule.next))
      while failure == nil, let item = schedule.popFirst(dueAt: simulation.now) {
        carryOut(item)
        observe()
      }
    }
  }

  private mutating func run(until end: Instant) {
    if timeline != nil {
      while failure == nil, simulation.step(until: end) { observe() }
    } else {
      simulation.run(until: end)
    }
    observe()
  }

  /// Records the first violated property.
  mutating func fail(_ property: String, _ details: [String], at instant: Instant? = nil) {
    guard failure == nil else { return }
    failure = FuzzFailure(property: property, details: details, at: instant ?? simulation.now)
  }
}

/// The result of a run.
package struct FuzzOutcome: Sendable {
  /// The plan's seed.
  package var seed: UInt64
  /// The broken property, if any.
  package var failure: FuzzFailure?
  package var coverage: Coverage
  /// How many events took place.
  package var events: UInt64
  /// How much virtual time passed.
  package var virtual: TimeSpan
  /// A hash over all events: equal for equal runs.
  package var fingerprint: UInt64
  /// The event log, if recording was enabled.
  package var timeline: ClusterLog?
}

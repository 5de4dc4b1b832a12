import Raft
import RaftBase
import RaftKeyValue
import RaftWorkload

/// Turns a run's events into the rows of its trace files. It reads no clock and does no I/O.
///
/// Operations must be reported in the order in which they ended, each at most ``RecorderSettings/horizon`` after its
/// intended start, and those still pending at the end of the run as `unknown` before ``finish(at:)``. The caller
/// takes the rows from ``rows`` and empties it, at the latest when ``hasManyRows`` says so.
///
/// Some rows are delayed: a window of intended starts until all its operations must have ended, and an outage until all
/// operations that waited through it must have, and until the outages of single sites around it are known.
package struct Recorder: Sendable {
  /// The rows that the caller has not drained yet.
  package var rows = TraceRows()
  /// The names of sites, nodes and groups; nodes may be added while the run goes on.
  package var names: NameTable
  package let settings: RecorderSettings
  /// The recorder's inputs are in simulated time, except for complete rows that are passed in.
  package let clock: RunClock

  /// For the bill.
  package private(set) var cpuHistory = CPUHistory()

  private var grid: CellGrid
  private var latencyWindows: LatencyWindows
  private var availabilityWindows: AvailabilityWindows
  /// One per group.
  private var outages: [GroupOutageDetector]
  private(set) var tolerance: ToleranceLog
  private var elections: [ElectionTracker]
  private var causes: CauseFinder
  private var openFaults: [(id: FaultID, row: FaultRow)] = []
  private var faultCount = 0
  private var summary: SummaryBuilder
  /// How large the fleet is, and which group it serves.
  private var fleet = (group: 0, secretaries: 0, observers: 0)
  private var requesters: [NodeID: String] = [:]
  private var catchingUp: CatchUpTracker
  private var now = Instant.zero

  /// How many past events are kept as possible causes of outages. Only recent ones are, so this is bounded.
  var rememberedCauses: Int { causes.count }

  /// Makes a recorder for a run that begins at instant zero with the groups in `names`.
  package init(names: NameTable, settings: RecorderSettings, clock: RunClock = RunClock()) {
    self.clock = clock
    self.names = names
    self.settings = settings
    grid = CellGrid(sites: names.sites, active: settings.kinds)
    let windows = WindowPlan(length: settings.window, clock: clock)
    latencyWindows = LatencyWindows(windows, cells: grid.count)
    availabilityWindows = AvailabilityWindows(windows, horizon: settings.horizon, cells: grid.count)
    let detector = GroupOutageDetector(sites: names.sites.count, settings)
    outages = Array(repeating: detector, count: names.groups.count)
    tolerance = ToleranceLog(warmup: settings.warmup)
    elections = Array(repeating: ElectionTracker(), count: names.groups.count)
    causes = CauseFinder(threshold: settings.outageThreshold)
    summary = SummaryBuilder(settings, grid: grid, clock: clock)
    catchingUp = CatchUpTracker(timeout: settings.outageThreshold)
  }

  /// Whether enough rows have accumulated to be worth draining.
  package var hasManyRows: Bool {
    rows.latency.count >= 1_024 || rows.availability.count >= 1_024 || rows.traffic.count >= 1_024
  }

  /// Records an operation that ended.
  package mutating func record(_ record: OperationRecord, group: Int = 0) {
    let (intended, ended) = (record.intended.inMicroseconds, record.ended.inMicroseconds)
    advance(to: ended)
    let cell = grid.cell(site: record.site, kind: record.kind)
    let kind = OutageKind(record.kind)
    let latency = ended - intended
    let outcome = OutcomeWord(record.outcome)
    let bound = kind == .read ? settings.objective.read : settings.objective.write
    let isGood = outcome == .ok && bound.map { latency <= $0 } ?? true
    if outcome == .ok { latencyWindows.record(latency, cell: cell, isGood: isGood, count: record.weight) }
    availabilityWindows.record(
      outcome, intended: min(intended, ended), cell: cell, isGood: isGood, count: record.weight)
    summary.record(
      outcome, intended: intended, latency: latency, cell: cell, isRead: kind == .read, isGood: isGood,
      count: record.weight)
    if outcome == .failed, record.attempts == 0 {
      latencyWindows.recordShed(cell: cell, count: record.weight)
      summary.recordShed(intended: intended, cell: cell, count: record.weight)
    }
    let wait = OutageDetector.Interval(start: intended, end: ended)
    outages[group].record(wait, kind: kind, isSuccess: outcome == .ok, site: record.site.slot)
    if !outages[group].found.isEmpty { reportOutages(of: group) }
    if settings.latencies.includes(record) {
      rows.latency.append(
        LatencyRow(
          intended: intended, started: record.started.inMicroseconds, site: names.site(record.site),
          client: record.client,
          operation: record.kind, consistency: kind == .read ? record.consistency : nil, group: names.group(group),
          server: record.server.map { names.node($0) }, role: record.role.map { NodeRole($0) }, latency: latency,
          attempts: record.attempts, outcome: outcome))
      rows.latency[rows.latency.count - 1].weight = record.weight * clock.weight(at: intended)
    }
  }

  /// Whether no read has returned a value yet, so that read results still matter.
  var awaitsValues: Bool { !summary.readsFoundValues }

  /// Records the result of a read.
  mutating func recordReadResult(_ result: OperationResult) {
    summary.readsFoundValues =
      switch result {
      case .value(let value): value != nil
      case .values(let values): values.contains { $0 != nil }
      case .present(let count), .length(let count): count > 0
      default: true
      }
  }

  /// Advances time, and closes the windows that are final. Recording an operation also does this.
  package mutating func advance(to instant: Instant) {
    guard instant > now else { return }
    now = instant
    while latencyWindows.end < now {
      latencyWindows.close(at: latencyWindows.end, grid: grid, into: &rows.latencyWindows)
    }
    while availabilityWindows.due < now { availabilityWindows.close(grid: grid, into: &rows.availability) }
  }

  /// Gives a weight to a span of simulated time that begins after all that was recorded. Its boundaries are whole
  /// microseconds.
  package mutating func beginSteadyWindow(from start: Instant, to end: Instant, weight: Int) {
    clock.addWindow(from: start, to: end, weight: weight)
    rows.segments.append(SegmentRow(start: clock.run(start), end: clock.run(end: end), weight: weight))
    latencyWindows.replan()
    availabilityWindows.replan()
    summary.warmup = clock.simulated(.zero + settings.warmup)
  }

  /// Whether the intervals of SLO misses and of each p99 would be narrow if the windows' variance were scaled.
  package func hasNarrowIntervals(varianceScale: Double) -> Bool {
    summary.errors?.areNarrow(varianceScale: varianceScale) ?? true
  }

  /// Adds the cost's standard error to the summary of a sampled run. Call it right after adding the cost rows.
  package mutating func estimateCost(variance: Double) {
    summary.cost = Estimate(total: Double(rows.cost.reduce(0) { $0 + $1.cost }) / 1e9, variance: variance)
    guard settings.weights != nil else { return }
    // Weighted runs model the number of protocol messages; their tests bound the error in bytes at 10 %.
    let transfer = rows.cost.filter { $0.kind == .transfer }.reduce(0) { $0 + $1.cost }
    summary.cost = summary.cost?.widened(by: Double(transfer) / 1e10)
  }

  /// When the load ends, in simulated time.
  var loadEnd: Instant { settings.load.map { clock.simulated(.zero + $0) } ?? .distantFuture }

  /// Ends the run: writes all windows up to `end`, and the ongoing outages and faults.
  package mutating func finish(at end: Instant) -> Summary {
    let end = end.inMicroseconds
    advance(to: end)
    latencyWindows.finish(at: end, grid: grid, into: &rows.latencyWindows)
    availabilityWindows.finish(at: end, grid: grid, into: &rows.availability)
    for group in elections.indices {
      outages[group].finish()
      reportOutages(of: group)
      if let loss = elections[group].loss { summary.addLeaderless(from: loss.start, to: min(loadEnd, end)) }
    }
    rows.faults.append(contentsOf: openFaults.map(\.row))
    openFaults.removeAll()
    var result = summary.summary(
      loadEnd: min(loadEnd, end), end: end, grid: grid, late: availabilityWindows.late,
      stragglers: catchingUp.stragglers(names: names))
    result.tolerance = tolerance.finish(at: result.loadEnd)
    return result
  }

  private mutating func reportOutages(of group: Int) {
    for outage in exchange(&outages[group].found, with: []) {
      let (kind, site) = (outage.kind, outage.site)
      var interval = outage.interval
      // After the load there are no requests, so the lack of a success says nothing about the group.
      interval.end = min(interval.end, loadEnd)
      guard interval.length > settings.outageThreshold else { continue }
      summary.outages.add(interval, kind: kind, group: group, site: site)
      let cause = causes.cause(of: interval.start, group: group, current: elections[group].loss, names: names)
      let row = OutageRow(
        group: names.group(group), kind: kind, start: interval.start, end: interval.end,
        duration: clock.weightedSpan(from: interval.start, to: interval.end), cause: cause)
      if let site {
        rows.siteOutages.append(SiteOutageRow(site: names.sites[site], outage: row))
      } else {
        rows.outages.append(row)
      }
    }
  }

  private mutating func pruneCauses() {
    guard causes.wantsPruning else { return }
    let earliest = outages.map { $0.earliestStart(now: now) }.min() ?? now
    causes.prune(before: earliest)
  }
}

// Node and group events.
extension Recorder {
  /// Records that a group begins, which need not have a name.
  package mutating func groupBegan(_ group: Int, at: Instant) {
    while elections.count <= group {
      elections.append(ElectionTracker(isThere: false))
      outages.append(GroupOutageDetector(sites: names.sites.count, settings))
    }
    elections[group].begin(at: at)
  }

  /// Records that a group was removed.
  package mutating func groupEnded(_ group: Int, at: Instant) {
    if let loss = elections[group].end(at: at) { summary.addLeaderless(from: loss.start, to: at) }
  }

  /// Records that a group lost its leader: it crashed, stalled, was cut off or stepped down.
  ///
  /// The loss of a node that does not lead the group, or is lost already, is ignored.
  package mutating func leaderLost(group: Int = 0, node: NodeID, at: Instant, cause: ElectionTrigger) {
    elections[group].lost(node, at: at, trigger: cause)
  }

  /// Records that the lost leader has resumed leading: it was paused or partitioned too briefly to be replaced.
  package mutating func leaderResumed(group: Int = 0, node: NodeID, at: Instant) {
    guard let interval = elections[group].resumed(node, at: at) else { return }
    summary.addLeaderless(from: interval.start, to: at)
    causes.add(interval, group: group, names: names)
    pruneCauses()
  }

  /// Records that a node started an election or a pre-vote.
  package mutating func campaignStarted(group: Int = 0, node: NodeID, term: Term, at: Instant, campaign: Campaign) {
    elections[group].campaignStarted(campaign, term: term, at: at)
  }

  /// Records that a node won an election.
  package mutating func leaderElected(group: Int = 0, node: NodeID, term: Term, at: Instant) {
    guard let election = elections[group].elected(node, term: term, at: at) else { return }
    let weight = clock.weight(at: at.inMicroseconds)
    // The leader that a run begins with was elected before it.
    if at > .zero { summary.countElection(weight: weight) }
    summary.addLeaderless(from: election.lost, to: at)
    causes.add(
      .init(start: election.lost, end: at, trigger: election.trigger, old: election.old), group: group, names: names)
    pruneCauses()
    rows.elections.append(
      ElectionRow(
        group: names.group(group), term: term, trigger: election.trigger,
        oldLeader: election.old.map { names.node($0) },
        oldSite: election.old.map { names.site(of: $0) }, newLeader: names.node(node), newSite: names.site(of: node),
        lost: election.lost, started: election.started, won: at, rounds: election.rounds,
        leaderless: clock.weightedSpan(from: election.lost, to: at)))
    rows.elections[rows.elections.count - 1].weight = weight
  }

  /// Records a group's fault tolerance, on the run's clock. One without voters has been removed.
  package mutating func recordTolerance(
    _ figure: FaultTolerance, group: Int, at: Instant, noticedAfter delay: TimeSpan = .zero
  ) {
    guard let row = tolerance.record(figure, group: group, names: names, at: at, noticedAfter: delay) else { return }
    rows.tolerance.append(row)
  }

  /// Records who requested a member's upcoming changes, which the world that reports them does not know.
  package mutating func attributeChanges(of node: NodeID, to decidedBy: String) { requesters[node] = decidedBy }

  /// Records a change of voters or fleet.
  package mutating func membershipChanged(
    group: Int = 0, at: Instant, _ change: MembershipChange, node: NodeID, role: NodeRole, market: String? = nil,
    decidedBy: String, reason: String? = nil, counts: MembershipRow.Counts
  ) {
    var counts = counts
    switch change {
    case .initial where role != .learner, .addVoter: catchingUp.add(node, group: group)
    case .addLearner, .remove: catchingUp.remove(node)
    case .initial, .hire, .dismiss, .revoke: break
    }
    if change.isOfFleet {
      fleet = (group, counts.secretaries, counts.observers)
    } else if group == fleet.group {
      // The caller that reports a membership change does not know the fleet's size.
      (counts.secretaries, counts.observers) = (fleet.secretaries, fleet.observers)
    }
    rows.membership.append(
      MembershipRow(
        at: at, group: names.group(group), change: change, node: names.node(node), role: role,
        site: names.site(of: node), market: market,
        decidedBy: change.isOfFleet ? decidedBy : requesters[node] ?? decidedBy, reason: reason, counts: counts))
    if change == .remove { requesters[node] = nil }
  }

  /// Records a node's traffic and busy times in a window; busy times are nil if unknown.
  ///
  /// `departed` names a node whose ID may belong to another one by now.
  package mutating func traffic(
    from start: Instant, to end: Instant, node: NodeID, role: NodeRole, counters: TrafficCounters,
    cpuBusy: TimeSpan? = nil, nicBusy: TimeSpan? = nil, diskBusy: TimeSpan? = nil, log: LogGauges, behind: Int? = nil,
    topology: Topology = Topology(), departed: (name: String, site: String)? = nil
  ) {
    if departed == nil { catchingUp.look(at: end, node, log) }
    let (name, site) = departed ?? (names.node(node), names.site(of: node))
    let length = (end - start).nanoseconds
    func share(_ busy: TimeSpan?) -> Ratio? { busy.flatMap { Ratio($0.nanoseconds, of: length) } }
    func peer(_ peers: [NodeID: NodeID]) -> String? { departed == nil ? peers[node].map { names.node($0) } : nil }
    rows.traffic.append(
      TrafficRow(
        start: start, end: end, node: name, site: site, role: role, counters: counters,
        cpuBusy: share(cpuBusy), nicBusy: share(nicBusy), diskBusy: share(diskBusy), log: log,
        behind: behind, weight: clock.weight(at: start), relay: peer(topology.relays),
        feedSource: peer(topology.feedSources),
        leaseGrantor: peer(topology.leaseGrantors), wanReplySite: counters.wanReplySite.map { names.site($0) }))
    cpuHistory.add(rows.traffic[rows.traffic.count - 1])
  }

  /// Records a control command sent to the switch between network namespaces.
  package mutating func recordSwitchCommand(_ order: String, at: Instant) {
    rows.switchCommands.append(SwitchRow(at: at, order: order))
  }

  /// Records a fault whose end is known, that is instantaneous, or that was not injected.
  package mutating func fault(_ row: FaultRow) {
    rows.faults.append(row)
    faultCount += 1
    guard row.outcome == .injected else { return }
    causes.add(
      FaultID(rawValue: faultCount), label: row.label, start: clock.simulated(row.at),
      end: clock.simulated(row.until ?? row.at))
    pruneCauses()
  }

  /// Records a revocation. The termination of a voter may explain an outage.
  package mutating func revocation(_ row: RevocationRow) {
    rows.revocations.append(row)
    guard row.role.votes, row.endedBy == .provider else { return }
    faultCount += 1
    let time = clock.simulated(row.at)
    causes.add(FaultID(rawValue: faultCount), label: "revoke \(row.node)", start: time, end: time)
    pruneCauses()
  }

  /// Records a fault that lasts until ``faultEnded(_:at:_:)``, or until the end of the run; its row is written then.
  package mutating func faultBegan(_ row: FaultRow) -> FaultID {
    faultCount += 1
    let id = FaultID(rawValue: faultCount)
    openFaults.append((id, row))
    if row.outcome == .injected { causes.add(id, label: row.label, start: clock.simulated(row.at), end: nil) }
    return id
  }

  /// Records the end of a fault, on the run's clock; one that has ended already is ignored. `change` may change its row.
  package mutating func faultEnded(_ id: FaultID, at: Instant, _ change: (inout FaultRow) -> Void = { _ in }) {
    guard let index = openFaults.firstIndex(where: { $0.id == id }) else { return }
    var row = openFaults.remove(at: index).row
    row.until = at
    change(&row)
    rows.faults.append(row)
    causes.end(id, at: clock.simulated(at))
    pruneCauses()
  }
}

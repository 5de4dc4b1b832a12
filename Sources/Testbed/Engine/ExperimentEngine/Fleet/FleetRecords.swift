import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// Writes the life cycles of instances to `membership.csv`, `revocations.csv`, `instances.csv` and `stops.csv`.
struct FleetRecords {
  private let run: RunContext
  /// The causes that notices gave, until their instances end.
  private var announcedCauses: [InstanceID: String] = [:]
  /// When the nodes of instances started again, by the number of the stop.
  private var restarts: [InstanceID: [Int: Instant]] = [:]
  private var countHistory: [(since: Instant, counts: MembershipRow.Counts)] = []
  private var heldRevocations: [RevocationRow] = []
  /// The times of the rows of `revocations.csv`.
  private(set) var revocationTimes: [Instant] = []

  init(_ run: RunContext) { self.run = run }

  /// The number of nodes in each role at a recent time. With real processes an epoch is closed when its reports have
  /// arrived, and by then the numbers may have changed again.
  func counts(at time: Instant) -> MembershipRow.Counts {
    countHistory.last { $0.since <= time }?.counts ?? MembershipRow.Counts(voters: 0)
  }

  /// The name of an instance in the bill and the revocations: that of its node, if it had one.
  func label(of instance: FleetInstance) -> String {
    if instance.lifeCycle.startedAt != nil, let name = instance.name { return name }
    return "\(run.name(of: instance.site)).\(instance.id)"
  }

  mutating func recordCounts(at time: Instant, among live: [FleetInstance]) {
    let configurations = run.world.groups.map(\.configuration)
    let counts = MembershipRow.Counts(
      voters: configurations.reduce(0) { $0 + $1.votingCount },
      learners: configurations.reduce(0) { $0 + $1.learners.count },
      secretaries: live.count { $0.lifeCycle.role == .secretary },
      observers: live.count { $0.lifeCycle.role == .observer })
    countHistory.append((time, counts))
  }

  /// Records that a secretary or observer joined or left. The world records the changes of members.
  mutating func recordChange(
    _ change: MembershipChange, of instance: FleetInstance, _ origin: Origin, among live: [FleetInstance]
  ) {
    guard let node = instance.node else { return }
    let now = run.now
    recordCounts(at: now, among: live)
    run.traces.recorder.membershipChanged(
      at: now, change, node: node, role: instance.role, market: instance.purchase.rawValue,
      decidedBy: origin.decidedBy, reason: origin.reason, counts: counts(at: now))
  }

  mutating func recordNotice(of id: InstanceID, cause: String) { announcedCauses[id] = cause }

  mutating func recordRestart(of id: InstanceID, in markets: SpotMarkets) {
    restarts[id, default: [:]][markets.instances[id.slot].earlierLives.count - 1] = run.marketNow
  }

  /// `cause` is nil unless the provider ended or stopped the instance, and `lostAt` unless its real machine is gone.
  mutating func recordEnd(
    of instance: FleetInstance, cause: String?, lostAt: Instant? = nil, among live: [FleetInstance],
    in markets: SpotMarkets
  ) {
    let announced =
      announcedCauses.removeValue(forKey: instance.id) ?? markets.scheduledCause(of: instance.id)?.rawValue
    if let cause = cause ?? (instance.lifeCycle.isWarned ? announced : nil) {
      recordRevocation(of: instance, cause: cause, lostAt: lostAt, in: markets)
    }
    guard !instance.isMember, instance.lifeCycle.hasJoined else { return }
    let origin = cause.map { Origin(decidedBy: "provider", reason: $0) } ?? instance.origin
    recordChange(cause == nil ? .dismiss : .revoke, of: instance, origin, among: live)
  }

  private mutating func recordRevocation(
    of instance: FleetInstance, cause: String, lostAt: Instant?, in markets: SpotMarkets
  ) {
    let (bought, site, now) = (
      markets.instances[instance.id.slot], run.name(of: instance.site), lostAt ?? run.marketNow
    )
    var row = RevocationRow(
      at: now, noticed: instance.lifeCycle.noticedAt.map { min(max($0, instance.lifeCycle.startedAt ?? $0), now) },
      market: "\(instance.pool.type)@\(instance.pool.zone ?? site)",
      node: label(of: instance), role: instance.overrides.isWitness ? .witness : instance.intendedRole, site: site,
      cause: cause,
      price: markets.prices(of: instance.id).value(at: now).nanoUSDPerHour,
      age: max(.zero, now - (bought.phase.launched ?? bought.requested)),
      activity: activity(of: instance, wasLost: lostAt != nil),
      rebalance: instance.lifeCycle.rebalanceAt.map { min($0, now) })
    (row.instance, row.endedBy) = (instance.id.slot, end(of: instance, in: markets).by)
    heldRevocations.append(row)
    if run.world.machines == nil { writeRevocations(through: .distantFuture) }
  }

  /// Writes the rows that no loss of a real machine can precede any more.
  mutating func writeRevocations(through time: Instant) {
    for row in heldRevocations.filter({ $0.at <= time }).sorted(by: { $0.at < $1.at }) {
      run.traces.recorder.revocation(row)
      revocationTimes.append(row.at)
    }
    heldRevocations.removeAll { $0.at <= time }
  }

  private func activity(of instance: FleetInstance, wasLost: Bool) -> String {
    guard let node = instance.node, !instance.isStopped else { return "booting" }
    // By the time that the loss of a machine is detected, its node has been written off.
    guard !wasLost else { return "unknown" }
    let isSecretary = instance.role == .secretary
    return switch run.status(of: node) {
    case .running where instance.lifeCycle.caughtUpAt == nil: "catching up"
    case .running where instance.isMember && run.group(of: node) == nil: "removed"
    case .running where instance.isMember:
      run.plan.nodes(onMachineOf: node).contains { run.group(of: $0).flatMap(run.leader) == $0 }
        ? "leading" : "following"
    case .running where instance.lifeCycle.phase == .draining: isSecretary ? "retiring" : "draining"
    case .running: isSecretary ? "relaying" : "serving reads"
    case .paused: "standing still"
    case .starting, .down, .over: "nothing"
    }
  }

  /// The row of `instances.csv`, once the markets have finished.
  func row(of instance: FleetInstance, in markets: SpotMarkets) -> InstanceRow {
    let (bought, life) = (markets.instances[instance.id.slot], instance.lifeCycle)
    var row = InstanceRow.blank
    (row.instance, row.market) = (instance.id.slot, instance.purchase.rawValue)
    row.role = instance.overrides.isWitness ? .witness : instance.requestedRole
    (row.group, row.site) = (run.traces.recorder.names.group(instance.group.place), run.name(of: instance.site))
    (row.requested, row.launched) = (bought.requested, bought.firstLaunch)
    (row.end, row.endedBy) = end(of: instance, in: markets)
    row.warned = [life.rebalanceAt, life.noticedAt].compactMap { $0 }.min().map { min($0, row.end) }
    guard let startedAt = life.startedAt else { return row }
    // With real processes, the engine acts slightly after the markets' events.
    let (started, end) = (min(startedAt, row.end), row.end)
    (row.node, row.started) = (instance.name, started)
    (row.ready, row.bytesReceived) = (life.caughtUpAt.map { min(max($0, started), end) }, life.bytesToCatchUp)
    row.draining = life.drainingSince.flatMap { $0 <= end ? $0 : nil }
    return row
  }

  /// The rows of `stops.csv`, once the markets have finished.
  func stops(of instance: FleetInstance, in markets: SpotMarkets) -> [StopRow] {
    let bought = markets.instances[instance.id.slot]
    let launches = bought.earlierLives.dropFirst().map(\.launched) + [bought.phase.launched]
    return zip(bought.earlierLives, launches).enumerated().map { index, pair in
      let (life, launch) = pair
      let last = end(of: instance, in: markets)
      var row = StopRow.blank
      (row.instance, row.node, row.site) = (instance.id.slot, label(of: instance), run.name(of: instance.site))
      (row.start, row.end, row.started) = (life.ended, launch ?? last.at, restarts[instance.id]?[index])
      row.outcome = launch != nil ? .launched : last.by == .user ? .released : .endOfRun
      return row
    }
  }

  func end(of instance: FleetInstance, in markets: SpotMarkets) -> (at: Instant, by: InstanceEnd) {
    switch markets.instances[instance.id.slot].phase {
    case .ended(_, let at, .user): (at, .user)
    case .ended(_, let at, .provider): (at, .provider)
    case .ended(_, let at, .endOfRun): (at, .endOfRun)
    case .refused(let at, _): (at, .rejection)
    case .cancelled(let at): (at, instance.lifeCycle.phase == .ended ? .user : .endOfRun)
    case .pending, .booting, .running, .stopped: preconditionFailure("the markets have not ended \(instance.id)")
    }
  }
}

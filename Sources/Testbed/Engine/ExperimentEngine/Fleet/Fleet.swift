import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftPolicies
import RaftTraces

/// The instances of all nodes, from request to termination. It owns the markets, and starts and terminates nodes.
final class Fleet {
  /// What other components react to.
  enum Event {
    case rejected(RejectionReason)
    case started(NodeID)
    case ready
    case rebalanceRecommended
    case noticed
    /// A revocation stopped a member's instance.
    case stopped(cause: String)
    /// `cause` is nil unless the provider ended the instance.
    case ended(cause: String?)
  }

  /// Receives each event with its instance. For `ended`, that is the instance's state before it ended.
  var onEvent: (Event, FleetInstance) -> Void = { _, _ in }
  /// The pools of drained zones, in which no instance can be requested.
  var closedPools: Set<MarketID> = []
  /// False once real processes have been stopped, after which the markets still advance to the end of the run.
  var startsNodes = true
  private let run: RunContext
  private var feed: MarketFeed
  private(set) var records: FleetRecords
  /// By ID.
  private(set) var instances: [FleetInstance] = []
  /// Those that have not ended, in order. A long run has thousands of others.
  private var liveIDs: [InstanceID] = []
  private var initialCount = 0
  /// The initial members that fell back to on-demand instances because there was no spot capacity.
  private var startedOnDemand: [String] = []
  /// The launched instances whose real machines cannot start a node yet.
  private var awaitingMachines: Set<InstanceID> = []
  /// The notices of real providers.
  private var notices: [Remark] = []
  /// The entries of `spot.recorded` that no request has used yet.
  private var recorded: [RecordedInstance]
  /// The number of secretaries and observers named so far, by name prefix.
  private var nameCounts: [String: Int] = [:]

  init(_ run: RunContext, feed: MarketFeed) {
    self.run = run
    self.feed = feed
    records = FleetRecords(run)
    recorded = run.spec.spot.recorded
  }

  var markets: SpotMarkets { feed.markets }
  var live: [FleetInstance] { liveIDs.map { self[$0] } }
  /// All but the initial members.
  var added: ArraySlice<FleetInstance> { instances.dropFirst(initialCount) }
  subscript(id: InstanceID) -> FleetInstance { instances[id.slot] }

  func instance(of node: NodeID) -> FleetInstance? {
    let host = run.plan.host(of: node)
    return liveIDs.last { instances[$0.slot].node == host }.map { self[$0] }
  }

  /// The nodes that run on an instance: several if replicas share it.
  func nodes(on instance: FleetInstance) -> [NodeID] { instance.node.map(run.plan.nodes(onMachineOf:)) ?? [] }

  /// The instance that a node has, or last had.
  func lastInstance(of node: NodeID) -> FleetInstance? {
    instance(of: node) ?? instances.last { [name = run.name(of: node)] in $0.name == name }
  }

  func setPriority(_ priority: Int, of id: InstanceID) { instances[id.slot].overrides.priority = priority }

  /// Whether a node has an instance, and no notice.
  func isStaying(_ node: NodeID) -> Bool { instance(of: node).map { $0.lifeCycle.noticedAt == nil } ?? false }

  /// The staying instances with this role and group. A new instance without a zone is placed away from their zones.
  func peers(_ role: NodeRole, in group: GroupID) -> [InstanceID] {
    live.filter {
      $0.intendedRole == role && $0.group == group && !$0.lifeCycle.isWarned && $0.lifeCycle.leavesAt == nil
    }.map(\.id)
  }

  var remarks: [Remark] {
    notices + (startedOnDemand.isEmpty ? [] : [Remark(.startedOnDemand, ["nodes": startedOnDemand])])
  }

  // MARK: Markets

  /// When the markets have their next event.
  var nextEvent: Instant { feed.nextEvent.flatMap { $0 <= run.loadEnd ? $0 : nil } ?? .distantFuture }

  func nextCut(before bound: Instant) -> Instant { feed.nextCut(before: bound) }

  /// Handles the markets' events up to now. `booted` starts the node of an instance.
  func advanceMarkets(booted: (FleetInstance) throws -> Void) rethrows {
    let now = run.marketNow
    while let event = feed.popEvent(dueAt: now) {
      let id = event.instance
      switch event.kind {
      case .launched:
        if self[id].lifeCycle.phase == .requested { requestMachine(for: id) }
        if !awaitingMachines.contains(id) { run.complete(.isLaunched(id), at: run.now) }
      case .ready where !startsNodes: break
      case .ready where self[id].isStopped: restartNodes(on: id)
      case .ready: if self[id].lifeCycle.phase == .requested, !awaitingMachines.contains(id) { try booted(self[id]) }
      case .rebalance:
        if apply(.rebalanceRecommended, to: id, at: event.at) { onEvent(.rebalanceRecommended, self[id]) }
      case .notice(let kill, let cause): notice(id, terminatesAt: kill, cause: cause.rawValue)
      case .killed(let cause): stopOrEnd(id, cause: cause.rawValue)
      case .refused(let reason):
        onEvent(.rejected(reason), self[id])
        guard !self[id].isStopped else {
          run.fail(.isLaunched(id), reason.rawValue)
          break
        }
        end(id, cause: nil, reason: reason.rawValue)
      }
    }
  }

  /// A zone or region fails: it launches nothing, and the instances that are booting there are lost.
  func beginOutage(of pools: [MarketID], until end: Instant) {
    feed.markets.beginOutage(of: pools, until: end)
    for instance in live where (instance.node == nil || instance.isStopped) && pools.contains(instance.pool) {
      if markets.instances[instance.id.slot].phase.isAlive { revoke(instance.id, cause: "fault") }
    }
  }

  func endOutage(of pools: [MarketID]) { feed.markets.endOutage(of: pools) }

  /// Ends all instances with the run; returns the rows of `instances.csv` and `stops.csv`.
  func finish() -> (instances: [InstanceRow], stops: [StopRow]) {
    feed.markets.finish()
    writeRevocations(through: .distantFuture)
    let stops = instances.flatMap { records.stops(of: $0, in: markets) }
    return (
      added.map { records.row(of: $0, in: markets) }, stops.sorted { ($0.start, $0.instance) < ($1.start, $1.instance) }
    )
  }

  // MARK: Real machines

  /// Asks for the machine of an instance that has been launched, and schedules what happened to the one that it repeats.
  private func requestMachine(for id: InstanceID) {
    let (instance, life) = (self[id], self[id].recorded)
    func schedule(at time: TimeSpan?, _ event: (Instant) -> MachineEvent) {
      guard let due = time.map({ max(run.now, .zero + $0) }), due <= run.loadEnd else { return }
      run.schedule.add(.machineEvent(event(due), id), at: due)
    }
    schedule(at: life.noticed) { .noticed(terminatesAt: max($0, .zero + (life.revoked ?? .zero))) }
    schedule(at: life.revoked) { .lost(at: $0) }
    schedule(at: life.failed) { _ in .failed(detail: "its recorded boot failed") }
    guard let machines = run.world.machines else { return }
    if instance.node == nil { awaitingMachines.insert(id) }
    machines.request(
      MachineRequest(
        instance: id, role: instance.intendedRole, pool: instance.pool, purchase: instance.purchase, node: instance.node
      ))
  }

  /// To a policy, a launch that fails for any reason is one without capacity.
  func handle(_ event: MachineEvent, of id: InstanceID) {
    guard self[id].lifeCycle.phase != .ended else { return }
    switch event {
    case .launched: run.complete(.isLaunched(id), at: run.now)
    case .ready: if awaitingMachines.remove(id) != nil { feed.repeatBoot(of: id) }
    case .rejected(let reason, let detail):
      guard feed.markets.reject(id, reason) else { return }
      onEvent(.rejected(reason), self[id])
      end(id, cause: nil, reason: detail)
    case .failed(let detail):
      onEvent(.rejected(.noCapacity), self[id])
      release(id, because: detail)
    case .noticed(let end):
      let (name, left) = (records.label(of: self[id]), max(.zero, end - run.now))
      notices.append(Remark(.providerNotice, ["node": name, "at_s": run.now - Instant.zero, "left_s": left]))
      notice(id, terminatesAt: end, cause: "provider")
    case .lost(let time): lose(id, at: time)
    }
  }

  func writeRevocations(through time: Instant) { records.writeRevocations(through: time) }

  /// A real machine is gone, and its disk with it.
  private func lose(_ id: InstanceID, at time: Instant) {
    // A stopped instance has been revoked already.
    guard markets.instances[id.slot].phase.isAlive else { return release(id, because: "its machine was lost") }
    guard feed.end(id, by: .provider, at: run.marketNow, dated: time) else { return }
    let cause = self[id].lifeCycle.noticedAt == nil ? "lost" : "provider"
    end(id, cause: cause, reason: "its instance was revoked", lostAt: records.end(of: self[id], in: markets).at)
  }

  // MARK: Starting

  /// The nodes in `outgoing` are about to leave, so their zones count as free.
  @discardableResult
  func request(
    _ role: NodeRole, at placement: Placement, in group: GroupID = .first, called name: String? = nil,
    overrides: MemberOverrides = MemberOverrides(), outgoing: [NodeID] = [], _ origin: Origin
  ) throws -> InstanceID {
    let wanted = markets.settings.map(\.id).filter(MarketID(placement).covers)
    if !wanted.isEmpty, closedPools.isSuperset(of: wanted) {
      throw RunError("\(placement.zone ?? "every zone of \(run.name(of: placement.site))") is drained")
    }
    let staying = peers(role, in: group).filter { self[$0].node.map(outgoing.contains) != true }
    let down = Set(staying.filter { role == .voter && self[$0].node.map(run.status) == .down })
    // Copies of the state are best kept apart.
    let witnesses = Set(staying.filter { !overrides.isWitness && self[$0].overrides.isWitness })
    let entry = recorded.firstIndex { $0.site == run.name(of: placement.site) && $0.role.rawValue == role.rawValue }
    let life = entry.map { recorded.remove(at: $0).life } ?? RecordedLife()
    let id = try feed.markets.request(
      placement.market, from: MarketID(placement), peers: staying, down: down, witnesses: witnesses,
      closed: closedPools,
      repeating: life)
    liveIDs.append(id)
    instances.append(
      FleetInstance(
        id: id, requestedRole: role, group: group, pool: markets.instances[id.slot].market, purchase: placement.market,
        origin: origin, name: name, overrides: overrides, recorded: life))
    return id
  }

  /// Has a requested instance run from time zero, if its pool has capacity.
  func skipStartUp(of id: InstanceID) {
    feed.markets.skipStartUp(of: id)
    instances[id.slot].skipsStartUp = true
  }

  /// Puts the members that exist at the start on running instances.
  func provisionInitialMembers() throws {
    let initial = run.world.groups.flatMap { group in group.configuration.members.map { (node: $0, group: group) } }
    for (node, (group, configuration)) in initial.sorted(by: { $0.node < $1.node })
    where run.plan.host(of: node) == node {
      let role: NodeRole = configuration.isLearner(node) ? .learner : .voter
      // All groups have their members in the same order.
      let planned = run.plan.nodes[configuration.members.firstIndex(of: node) ?? 0]
      var placement = planned.placement
      placement.zone = run.plan.layout?.machine(of: node).zone
      if placement.market == .spot,
        !markets.hasSpotCapacity(in: MarketID(placement)) || (role == .voter && wouldCrowdAZone(placement, in: group))
      {
        placement.market = .onDemand
        startedOnDemand.append(run.name(of: node))
      }
      let id = try request(
        role, at: placement, in: group, overrides: planned.overrides,
        Origin(decidedBy: "spec", reason: "the spec's group"))
      feed.markets.provision(id)
      attach(node, to: id, by: .provisioned(node, as: role))
      requestMachine(for: id)
    }
    initialCount = instances.count
    recordCounts(at: .zero)
  }

  /// Whether the zones with the fewest voters have no spot capacity. Starting elsewhere would cost the group fault tolerance.
  private func wouldCrowdAZone(_ placement: Placement, in group: GroupID) -> Bool {
    let voters = peers(.voter, in: group)
    func neighbours(_ purchase: Purchase) -> Int {
      let pool = markets.pool(for: purchase, from: MarketID(placement), peers: voters).map { markets.settings[$0].id }
      return voters.count { self[$0].pool.site == pool?.site && self[$0].pool.zone == pool?.zone }
    }
    return neighbours(.spot) > neighbours(.onDemand)
  }

  /// Starts the node of an instance that has booted. A member starts as a learner.
  @discardableResult
  func startNode(on instance: FleetInstance) throws(RunError) -> NodeID {
    let name = instance.isMember ? instance.name : nextName(for: instance)
    let node = try run.world.launch(
      NodeRequest(
        role: instance.role, instance: instance.id, site: instance.site, type: instance.pool.type,
        group: instance.group, name: name)
    )
    attach(node, to: instance.id, by: .started(node))
    if run.status(of: node) == .running { processStarted(node) }
    return node
  }

  /// The world has started a voter of a new group.
  func adoptVoter(_ node: NodeID, on id: InstanceID, startedAt time: Instant) {
    attach(node, to: id, by: .started(node), at: time)
    join(id, as: .voter)
  }

  /// A node's process accepts connections.
  func processStarted(_ node: NodeID) {
    guard let instance = instance(of: node), !instance.isMember, apply(.joined(as: instance.role), to: instance.id)
    else { return }
    records.recordChange(.hire, of: instance, instance.origin, among: live)
    // The notice may have arrived while the instance booted.
    planDrain(of: self[instance.id])
  }

  /// Records that a member has joined in a role.
  func join(_ id: InstanceID, as role: NodeRole) { apply(.joined(as: role), to: id) }

  func caughtUp(_ node: NodeID, at time: Instant, bytesReceived: Int) {
    guard let id = instance(of: node)?.id, time <= run.loadEnd else { return }
    apply(.caughtUp(bytesReceived: bytesReceived), to: id, at: time)
  }

  /// Records the number of nodes in each role, after a membership change.
  func recordCounts(at time: Instant) { records.recordCounts(at: time, among: live) }

  private func attach(_ node: NodeID, to id: InstanceID, by event: InstanceLifeCycle.Event, at time: Instant? = nil) {
    instances[id.slot].name = run.name(of: node)
    apply(event, to: id, at: time)
    let pool = self[id].pool
    let zones = run.spec.zones(at: run.name(of: pool.site))
    if pool.zone != nil, let zone = zones.firstIndex(of: pool.zone) {
      run.world.perform(.setZone(zone, of: zones.count), on: node)
    }
    onEvent(.started(node), self[id])
  }

  /// Such as `us-east-1.s0` or `us-east-1.o0`.
  private func nextName(for instance: FleetInstance) -> String {
    let prefix = run.name(of: instance.site) + (instance.role == .secretary ? ".s" : ".o")
    defer { nameCounts[prefix, default: 0] += 1 }
    return "\(prefix)\(nameCounts[prefix, default: 0])"
  }

  // MARK: Ending

  /// The provider announces a revocation.
  func notice(_ id: InstanceID, terminatesAt end: Instant, cause: String) {
    guard apply(.noticed(terminatesAt: end), to: id) else { return }
    records.recordNotice(of: id, cause: cause)
    onEvent(.noticed, self[id])
    planDrain(of: self[id])
  }

  /// Tells a node with a notice to hand its work over: for a member, its read lease and relaying.
  func drain(_ id: InstanceID) {
    guard self[id].node != nil, let end = self[id].lifeCycle.terminatesAt,
      self[id].isMember || apply(.drain, to: id)
    else { return }
    for node in nodes(on: self[id]) { run.world.perform(.notice(timeLeft: max(.zero, end - run.now)), on: node) }
  }

  /// Drains a secretary or observer, and releases it after a grace period. A request without a node is withdrawn, and a
  /// learner is released immediately, since its removal may take arbitrarily long.
  func dismiss(_ id: InstanceID, _ origin: Origin) {
    guard self[id].lifeCycle.leavesAt == nil else { return }
    instances[id.slot].origin = origin
    guard let node = self[id].node, !self[id].isMember else { return release(id, because: origin.reason) }
    let end = run.now + run.plan.grace
    apply(.dismissed(leavesAt: end), to: id)
    run.world.perform(.notice(timeLeft: run.plan.grace), on: node)
    run.schedule.add(.release(id), at: end)
  }

  /// Releases an instance to its provider, or cancels the request for it.
  func release(_ id: InstanceID, because reason: String = "it was released") {
    if feed.end(id, by: .user, at: run.marketNow) { end(id, cause: nil, reason: "withdrawn: \(reason)") }
  }

  /// Revokes an instance as its provider does.
  func revoke(_ id: InstanceID, cause: String) {
    if feed.end(id, by: .provider, at: run.marketNow) { stopOrEnd(id, cause: cause) }
  }

  private func planDrain(of instance: FleetInstance) {
    // A member has work to hand over only as a lease holder or a relay.
    let raft = run.spec.group.settings
    let handover = raft.followersRelay ? raft.electionTimeout.lowerBound : raft.readLeases?.duration
    guard instance.isMember ? handover != nil : instance.lifeCycle.hasJoined, let end = instance.lifeCycle.terminatesAt
    else { return }
    let lead =
      instance.isMember
      ? handover
      : instance.role == .observer ? run.spec.observerDrain(at: run.name(of: instance.site)) : run.spec.fleet.drain
    if let lead, end - lead > run.now { return run.schedule.add(.drain(instance.id), at: end - lead) }
    drain(instance.id)
  }

  /// Every instance ends here, after the markets have ended it, so that no trace can miss one.
  private func end(_ id: InstanceID, cause: String?, reason: String, lostAt: Instant? = nil) {
    let instance = self[id]
    guard apply(.ended, to: id) else { return }
    liveIDs.removeAll { $0 == id }
    records.recordEnd(of: instance, cause: cause, lostAt: lostAt, among: live, in: markets)
    for node in nodes(on: instance) { run.world.perform(.terminate(isRevoked: cause != nil), on: node) }
    run.world.machines?.release(id)
    run.fail(.isLaunched(id), reason)
    run.fail(.hasJoined(id), reason)
    run.complete(.isOver(id), at: run.now)
    onEvent(.ended(cause: cause), instance)
  }

  // MARK: Stopping

  /// Whether a revocation would now stop an instance. Only a member of a group has anything on its disk that is worth keeping.
  func stopsOnRevocation(_ instance: FleetInstance) -> Bool {
    let isAsked = instance.plannedStop != nil || instance.purchase == .spot && run.spec.spot.onRevocation == .stop
    return (isAsked || instance.isStopped) && instance.isMember && instance.lifeCycle.hasJoined
      && instance.node.flatMap(run.group) != nil
  }

  /// Makes the next revocation stop an instance for a while, whatever the spot terms are. Nil leaves it to them.
  func planStop(of id: InstanceID, for span: TimeSpan?) { instances[id.slot].plannedStop = span }

  /// Asks for a stopped instance to be launched.
  func start(_ id: InstanceID) throws(RunError) {
    guard markets.instances[id.slot].phase == .stopped else { throw RunError("it is not stopped") }
    guard !closedPools.contains(self[id].pool) else { throw RunError("its zone is drained") }
    feed.markets.start(id, waitsForCapacity: false)
  }

  private func stopOrEnd(_ id: InstanceID, cause: String) {
    let instance = self[id]
    guard stopsOnRevocation(instance), InstanceLife(markets.instances[id.slot]) != nil else {
      return end(id, cause: cause, reason: "its instance was revoked")
    }
    records.recordEnd(of: instance, cause: cause, among: live, in: markets)
    apply(.stopped, to: id)
    feed.markets.keepStopped(id)
    let span = instances[id.slot].plannedStop.take()
    let returnsAnyway =
      instance.purchase == .onDemand || run.spec.provider(at: run.name(of: instance.site)).profile.restartsInstances
    if span != nil || returnsAnyway { feed.markets.start(id, after: span, waitsForCapacity: true) }
    for node in nodes(on: instance) { run.world.perform(.crash(isRevoked: true), on: node) }
    onEvent(.stopped(cause: cause), self[id])
  }

  private func restartNodes(on id: InstanceID) {
    apply(.restarted, to: id)
    records.recordRestart(of: id, in: markets)
    for node in nodes(on: self[id]) { run.world.perform(.restart, on: node) }
    // The notice may have arrived while the instance booted.
    planDrain(of: self[id])
  }

  @discardableResult
  private func apply(_ event: InstanceLifeCycle.Event, to id: InstanceID, at time: Instant? = nil) -> Bool {
    let readyAt = self[id].lifeCycle.readyAt
    guard instances[id.slot].lifeCycle.apply(event, at: time ?? run.now) else { return false }
    if self[id].lifeCycle.readyAt != readyAt, !self[id].skipsStartUp { onEvent(.ready, self[id]) }
    return true
  }
}

import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftNetworkModel
import RaftPolicies
import RaftTraces

/// The life cycle of every instance: requested, launched, booted, caught up, serving, notice, draining, terminated.
extension ExperimentRun {
  /// Asks for the machines that the fleet has from the start, as far as the budget goes.
  func requestFirstFleet() throws {
    let (type, purchase, reason) = (fleet.plan.instance, fleet.plan.purchase, "the spec's fleet")
    for (role, counts) in [(NodeRole.secretary, fleet.plan.secretaries), (.observer, fleet.plan.observers)] {
      for entry in counts {
        guard let site = plan.spec.siteID(of: entry.site) else { continue }
        for _ in 0..<entry.count {
          let placement = Placement(site: site, instance: type, market: purchase)
          if let excess = excess(with: [newInstance(role, at: placement)].compactMap { $0 }) {
            actions.add(
              ActionRow(
                epoch: 0, at: .zero, policy: "spec", action: Action.Kind.hire.rawValue,
                target: "\(role.rawValue) on \(purchase.rawValue) \(type)@\(entry.site)", reason: reason,
                outcome: .skipped, refusal: "\(excess)"), awaiting: nil)
          } else {
            try fleet.request(role, at: placement, by: "spec", reason)
          }
        }
      }
    }
    advanceMarkets()
    keepBudget()
  }

  /// Performs all that is due on the schedule and on the markets.
  func catchUp() {
    while let action = timeline.popAction(dueAt: now) {
      advanceMarkets()
      perform(action)
    }
    advanceMarkets()
  }

  /// Brings the markets to the present, and carries out what happened there.
  func advanceMarkets() {
    let now = marketNow
    fleet.upcoming += fleet.markets.advance(to: now)
    while let event = fleet.upcoming.first, event.at <= now { carryOut(fleet.upcoming.removeFirst()) }
  }

  /// When the markets need to be looked at next.
  var nextMarketEvent: Instant {
    guard let next = fleet.upcoming.first?.at ?? fleet.markets.nextEvent, next <= loadEnd else { return .distantFuture }
    return next
  }

  /// When the markets next change a node, or `bound` if that is earlier.
  ///
  /// The markets run ahead to find out, and their events wait in a queue. Nothing can be requested in between, since
  /// `bound` is no later than the engine's next action.
  func nextMarketCut(before bound: Instant) -> Instant {
    func changesNodes(_ event: MarketEvent) -> Bool {
      switch event.kind {
      case .launched: false
      case .refused: epochs?.wakeUps.contains(.rejection) ?? false
      case .ready, .rebalance, .notice, .killed: true
      }
    }
    while !fleet.upcoming.contains(where: changesNodes), let next = fleet.markets.nextEvent, next < bound {
      fleet.upcoming += fleet.markets.advance(to: next)
    }
    return min(bound, fleet.upcoming.first(where: changesNodes)?.at ?? bound)
  }

  private func carryOut(_ event: MarketEvent) {
    let place = event.instance.slot
    switch event.kind {
    case .launched: seen(.isLaunched(event.instance), at: now)
    case .rebalance:
      fleet.fleetInstances[place].rebalanceAt = event.at
      notifyPolicy(.rebalance, of: place)
    case .ready: begin(place)
    case .refused(let reason):
      notifyPolicy(.rejection, of: place, detail: reason.rawValue)
      fleet.end(place, of: nil)
      failed(.isLaunched(event.instance), reason.rawValue)
      failed(.hasJoined(event.instance), reason.rawValue)
    case .notice(let kill, _): notice(place, kill: kill)
    case .killed(let cause): lose(place, cause: cause.rawValue)
    }
  }

  /// A node begins to work on an instance that is ready.
  private func begin(_ place: Int) {
    let fleetInstance = fleet.fleetInstances[place]
    guard case .starting = fleetInstance.state else { return }
    if bootingGroup.contains(place) { return startGroupIfBooted() }
    if fleetInstance.isMember { return startMember(on: place) }
    let name = fleet.nextName(
      fleetInstance.role, at: fleetInstance.site, called: plan.spec.sites[fleetInstance.site.slot])
    let request = NodeRequest(
      role: fleetInstance.role, site: fleetInstance.site, type: fleet.market(of: fleetInstance).type, name: name)
    guard let node = try? world.launch(request) else {
      withdraw(place, because: "its node did not start")
      return
    }
    assign(node, to: place)
    if status(of: node) == .running { beginService(of: node) }
  }

  /// A node has started on an instance. The simulator reuses node IDs, so its load counts from here.
  func assign(_ node: NodeID, to place: Int) {
    fleet.assign(node, called: name([node]), to: place)
    fleet.fleetInstances[place].startedAt = now
    let pool = fleet.market(of: fleet.fleetInstances[place])
    if pool.zone != nil, let zone = plan.spec.zones(at: plan.spec.sites[pool.site.slot]).firstIndex(of: pool.zone) {
      world.perform(.setZone(zone), on: node)
    }
    epochs?.counters[node] = world.counters(of: node)
  }

  /// The process of a secretary or observer runs.
  func beginService(of node: NodeID) {
    guard let place = fleet.place(of: node), !fleet.fleetInstances[place].isMember else { return }
    fleet.fleetInstances[place].wasHired = true
    reportFleet(.hire, place, node, fleet.fleetInstances[place].reason)
    // Notice may have been given while the instance booted, or the process came up.
    if let kill = fleet.fleetInstances[place].revokedAt { notice(place, kill: kill) }
  }

  /// A node has caught up, and serves.
  func recordCatchUp(of node: NodeID, at time: Instant, bytesReceived: Int) {
    guard let place = fleet.place(of: node), fleet.fleetInstances[place].isCatchingUp, time <= loadEnd else { return }
    fleet.fleetInstances[place].caughtUp = (time, bytesReceived)
    notifyIfReady(place)
  }

  /// Tells the policy of a new node once it has caught up and, if it is a member, has its role.
  func notifyIfReady(_ place: Int) {
    let instance = fleet.fleetInstances[place]
    guard instance.readyAt == nil, instance.caughtUp != nil, instance.hasJoined || !instance.isMember else { return }
    fleet.fleetInstances[place].readyAt = now
    // Policies estimate the next transfer from the size of the state.
    if epochs?.policy != nil { epochs!.monitor.probeLeader(of: instance.group, in: world) }
    notifyPolicy(.ready, of: place)
  }

  /// Takes back a request for an instance that has no node yet.
  func withdraw(_ place: Int, because reason: String) {
    let instance = fleet.fleetInstances[place].instance
    _ = try? fleet.markets.dismiss(instance)
    fleet.end(place, of: nil)
    failed(.isLaunched(instance), "withdrawn: \(reason)")
    failed(.hasJoined(instance), "withdrawn: \(reason)")
    seen(.isOver(instance), at: now)
  }

  // MARK: Losing

  func notice(_ place: Int, kill: Instant) {
    if fleet.fleetInstances[place].revokedAt != kill { notifyPolicy(.notice, of: place) }
    fleet.fleetInstances[place].revokedAt = kill
    guard case .working(let node) = fleet.fleetInstances[place].state, status(of: node) != .starting else { return }
    fleet.fleetInstances[place].noticed = now
    if fleet.fleetInstances[place].isMember { return evacuateLeader(of: fleet.fleetInstances[place].group) }
    let lead = fleet.fleetInstances[place].role == .observer ? fleet.plan.observerDrain : fleet.plan.drain
    if let lead, kill - lead > now { return timeline.add(.drain(instance: place), at: kill - lead) }
    drain(place)
  }

  /// Tells a secretary or observer with a notice to hand its work over.
  func drain(_ place: Int) {
    guard let node = fleet.fleetInstances[place].node, let kill = fleet.fleetInstances[place].revokedAt else { return }
    beginDraining(node, on: place, timeLeft: max(.zero, kill - now))
  }

  private func beginDraining(_ node: NodeID, on place: Int, timeLeft: TimeSpan) {
    if fleet.fleetInstances[place].drainingSince == nil { fleet.fleetInstances[place].drainingSince = now }
    world.perform(.notice(timeLeft: timeLeft), on: node)
  }

  /// A real machine said itself that its provider takes it back.
  func warned(_ node: NodeID, goneAt kill: Instant) {
    if let place = fleet.place(of: node) { notice(place, kill: kill) }
  }

  /// A real machine of the fleet is gone, and its node with it.
  func loseMachine(of node: NodeID) {
    guard let place = fleet.place(of: node) else { return }
    _ = fleet.markets.interrupt(fleet.fleetInstances[place].instance)
    lose(place, cause: fleet.fleetInstances[place].revokedAt == nil ? "lost" : "provider")
  }

  /// The provider took an instance back.
  private func lose(_ place: Int, cause: String) {
    let (fleetInstance, now) = (fleet.fleetInstances[place], now)
    notifyPolicy(.termination, of: place, detail: cause)
    seen(.isOver(fleetInstance.instance), at: now)
    failed(.hasJoined(fleetInstance.instance), "its instance was revoked")
    guard case .working(let node) = fleetInstance.state else {
      fleet.end(place, of: nil)
      return
    }
    traces.recorder.rows.revocations.append(
      fleet.revocation(
        of: fleetInstance, node: name([node]), at: now, site: plan.spec.sites[fleetInstance.site.slot],
        cause: cause,
        activity: activity(of: node, fleetInstance)))
    world.perform(.terminate, on: node)
    fleet.end(place, of: node)
    fleet.changes.recordRevocation(at: now)
    if fleetInstance.isMember { memberLost(node, fleetInstance) }
    if fleetInstance.wasHired { reportFleet(.revoke, place, node, cause) }
  }

  private func activity(of node: NodeID, _ fleetInstance: FleetManager.FleetInstance) -> String {
    let role = fleetInstance.role
    return switch status(of: node) {
    case .running where fleetInstance.isCatchingUp: "catching up"
    case .running where fleetInstance.isMember: leader(of: fleetInstance.group) == node ? "leading" : "following"
    case .running where fleetInstance.drainingSince != nil: role == .secretary ? "retiring" : "draining"
    case .running: role == .secretary ? "relaying" : "serving reads"
    case .paused: "standing still"
    case .starting, .down, .over: "nothing"
    }
  }

  /// Ends an instance as its provider does.
  func interrupt(_ place: Int) {
    // After the end of the load nothing happens on the markets.
    guard case .working = fleet.fleetInstances[place].state, now <= loadEnd else { return }
    _ = fleet.markets.interrupt(fleet.fleetInstances[place].instance)
    lose(place, cause: "fault")
  }

  // MARK: Dismissing

  /// Sends a node of the fleet away: a secretary tells its leader first, and goes when others do its work.
  func dismiss(_ node: NodeID, by decidedBy: String, _ reason: String) {
    guard let place = fleet.place(of: node), fleet.fleetInstances[place].leaves == nil else { return }
    let leaves = now + plan.grace
    beginDraining(node, on: place, timeLeft: plan.grace)
    (fleet.fleetInstances[place].noticed, fleet.fleetInstances[place].leaves) = (now, leaves)
    (fleet.fleetInstances[place].decidedBy, fleet.fleetInstances[place].reason) = (decidedBy, reason)
    timeline.add(.dismiss(instance: place), at: leaves)
  }

  func endService(of place: Int) {
    guard case .working(let node) = fleet.fleetInstances[place].state else { return }
    let instance = fleet.fleetInstances[place].instance
    world.perform(.terminate, on: node)
    _ = try? fleet.markets.dismiss(instance)
    fleet.end(place, of: node)
    seen(.isOver(instance), at: now)
    if fleet.fleetInstances[place].wasHired { reportFleet(.dismiss, place, node, fleet.fleetInstances[place].reason) }
  }

  // MARK: Reporting

  private func reportFleet(_ change: MembershipChange, _ place: Int, _ node: NodeID, _ reason: String) {
    let (fleetInstance, now) = (fleet.fleetInstances[place], now)
    fleet.changes.record(change, of: fleetInstance.role, at: now)
    traces.recorder.membershipChanged(
      at: now, change, node: node, role: fleetInstance.role,
      market: fleet.markets.instances[fleetInstance.instance.slot].purchase.rawValue,
      decidedBy: change == .revoke ? "provider" : fleetInstance.decidedBy, reason: reason, counts: memberCounts)
  }

  /// How many nodes there are in each role.
  var memberCounts: MembershipRow.Counts {
    let groups = groups
    return MembershipRow.Counts(
      voters: groups.reduce(0) { $0 + $1.configuration.votingCount },
      learners: groups.reduce(0) { $0 + $1.configuration.learners.count },
      secretaries: fleet.working(.secretary), observers: fleet.working(.observer))
  }
}

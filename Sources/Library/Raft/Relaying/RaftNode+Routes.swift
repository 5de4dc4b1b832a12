/// Relay failover: which relay serves which member, and when that changes (rules L3 and L8 to L10 of `docs/internals/library/elastic.md`).
///
/// No timeout causes a copy on a second route. It only changes the route, and losses are repaired on the route in use.
extension RaftNode {
  /// The members that this leader reaches through a secretary or another member, with that relay.
  package var relayRoutes: [NodeID: NodeID] {
    guard role == .leader else { return [:] }
    return peers.reduce(into: [:]) { routes, slot in
      if let relay = progress[slot].route.relay, relay.slot != slot { routes[NodeID(UInt32(slot))] = relay }
    }
  }

  /// Assigns members to relays, and moves those whose relay has changed.
  mutating func assignFleet() {
    _ = leadership.fleet.updateExclusions(at: now)
    if settings.followersRelay { appointFollowerRelays() }
    guard !leadership.fleet.isEmpty || !leadership.fleet.isUnused else { return }
    leadership.fleet.assigned = now
    leadership.fleet.assign(peers, at: localities, reach: settings.relayReach)
    let movedInTree = updateRelayTrees()
    var hasMoved = false
    for slot in peers {
      let relay = leadership.fleet.route(of: slot).map { leadership.fleet[$0].node }
      guard relay != progress[slot].route.relay || movedInTree.contains(slot) else { continue }
      if !exchange(&hasMoved, with: true) { nextRound() }
      move(slot, to: relay)
    }
    // The wave leaves at the end of the turn, so that all who moved share it.
    if hasMoved { leadership.commitToAnnounce = true }
  }

  private mutating func move(_ slot: Int, to relay: NodeID?) {
    let (sent, arrived) = (progress[slot].next.previous, presumedDelivered(slot))
    let old = progress[slot].route.relay.flatMap(leadership.fleet.place)
    // A retiring secretary still relays what it has, and direct appends rarely overtake that.
    let drains = relay == nil && progress[slot].match > .zero && old.map { leadership.fleet[$0].isRetiring } == true
    if progress[slot].route.relay != nil, arrived < sent, !drains { counters.relaysTakenOver += 1 }
    progress[slot].route.relay = relay
    progress[slot].route.recordDelivery(through: nil, after: .zero)
    progress[slot].route.probation = relay == nil ? probationPeriod : .zero
    if relay == nil { (leadership.fleet.hasFallbacks, isTransferringState) = (true, true) }
    switch progress[slot].state {
    case .probe where relay != nil && progress[slot].match == .zero && sent.next == leadership.termStart:
      // Probes would return one by one, and each member would get its own copy of what was proposed meanwhile.
      progress[slot].restart(after: sent, in: leadership.round)
    case .replicate where !drains && progress[slot].match < sent && (relay == nil || arrived >= log.base.index):
      // What is in flight may be lost, or be overtaken on the new route.
      progress[slot].restart(after: arrived, in: leadership.round)
      if relay == nil || !isAnswering(slot) { progress[slot].state = .probe(awaiting: nil) }
    case .probe, .replicate, .snapshot: break
    }
  }

  /// The last entry that a member has received. Before its first ack that is a guess, which a rejection corrects.
  func presumedDelivered(_ slot: Int) -> LogIndex {
    let known = progress[slot].delivered
    return known > .zero ? known : min(progress[slot].next, leadership.termStart).previous
  }

  // MARK: Supervision

  /// Ejects the relays that are slow or deliver nothing, and readmits those that have recovered. Call it after each heartbeat.
  @inline(never)
  mutating func superviseRoutes() {
    guard !plays(.relayNeverTakenOver) else { return }
    for slot in peers {
      progress[slot].route.recordHeartbeat(leadership.round, at: now)
      let arrived = presumedDelivered(slot)
      // A member that fetches its backlog waits for its delegate, and not for its relay.
      let isDue =
        relay(of: slot) != nil && arrived.next < progress[slot].next && isPrompt(slot) && backlogSource(of: slot) == nil
      progress[slot].route.recordDelivery(through: isDue ? arrived : nil, after: settings.heartbeatInterval)
    }
    for place in leadership.fleet.secretaries.indices {
      judgeDelay(ofRelay: place)
      judgeDelivery(through: place)
    }
    if leadership.fleet.updateExclusions(at: now) || hasDoubtfulBranch { assignFleet() }
    // A member may have waited for another that has stalled since.
    if leadership.unwritten == nil { relayAll() }
  }

  /// Judges a relay by how long its enlistment is overdue, and by its round trip compared with that of its locality's members.
  private mutating func judgeDelay(ofRelay place: Int) {
    let relay = leadership.fleet[place]
    let (overdue, roundTrip) = (max(.zero, now - relay.lastHeard - settings.heartbeatInterval), roundTrip(to: relay))
    let delay = overdue + (roundTrip ?? .zero)
    guard delay > OutlierDetector.tolerance else { return }
    let neighbours = peers.filter { $0 != relay.node.slot && locality(of: $0) == relay.locality && isPrompt($0) }
    guard !neighbours.isEmpty else { return }
    let usual = roundTrip == nil ? .zero : OutlierDetector.median(neighbours.map { progress[$0].route.roundTrip })
    leadership.fleet.outliers.record(delay, of: relay.node, peers: usual, lasting: settings.heartbeatInterval, at: now)
  }

  /// Nil while the relay's connection may hold a queue of entries, which any other relay would have too.
  private func roundTrip(to relay: Fleet.KnownSecretary) -> TimeSpan? {
    if relay.served.contains(where: { progress[$0].inflights.bytes >= MessageSize.least }) { return nil }
    return relay.isFollower ? progress[relay.node.slot].route.roundTrip : relay.toLeader
  }

  private mutating func judgeDelivery(through place: Int) {
    let relay = leadership.fleet[place]
    guard relay.served.contains(where: { progress[$0].route.stall >= settings.relayTimeout }) else { return }
    guard !relay.tree.isEmpty else { return judgeDelivery(by: relay.node.slot, to: Array(relay.served)) }
    // A branch is not to blame for entries that have not reached it.
    for sender in [relay.node.slot] + relay.tree.branches.filter({ progress[$0].route.stall == .zero }) {
      judgeDelivery(by: sender, to: relay.tree.family(of: sender))
    }
  }

  /// Ejects a sender through which most members receive nothing, and otherwise bypasses it for those few.
  private mutating func judgeDelivery(by sender: Int, to members: [Int]) {
    let furthest = members.reduce(LogIndex.zero) { max($0, progress[$1].delivered) }
    let overdue = members.filter { progress[$0].route.stall >= deliveryTimeout(of: $0, othersHaving: furthest) }
    guard !overdue.isEmpty else { return }
    if members.count(where: { progress[$0].route.stall > .zero }) * 2 > members.count {
      leadership.fleet.outliers.eject(NodeID(UInt32(sender)), at: now)
    } else {
      for slot in overdue { leadership.fleet.unreached.eject(NodeID(UInt32(slot)), at: now) }
    }
  }

  private func deliveryTimeout(of slot: Int, othersHaving furthest: LogIndex) -> TimeSpan {
    // Unless another member has the entries, they may not even have left this leader.
    let patience: Int64 = furthest > presumedDelivered(slot) ? 1 : 4
    let messages = Int64(1 + progress[slot].inflights.oldestBytes / MessageSize.least)
    return settings.relayTimeout * patience * messages + progress[slot].route.roundTrip
      + progress[slot].storageDelay * 2
  }

  /// Whether a member responds to heartbeats without a gap.
  @inline(__always)
  func isPrompt(_ slot: Int) -> Bool {
    now - progress[slot].lastHeard <= settings.heartbeatInterval + settings.heartbeatInterval / 2
  }

  @inline(__always)
  func locality(of slot: Int) -> Locality? { slot < localities.count ? localities[slot] : nil }
}

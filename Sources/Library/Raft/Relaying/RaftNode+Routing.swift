/// Passes events to the leader's ``Router``, and carries out its decisions.
extension RaftNode {
  /// A secretary enlisted with this leader.
  public struct Worker: Hashable, Sendable {
    /// The secretary.
    public var node: NodeID
    /// How many followers it serves.
    public var targets: Int
    /// Whether it is retiring.
    public var isRetiring: Bool
  }

  /// The secretaries enlisted with this leader, ordered by ID; empty if the node is not the leader.
  public var fleetAtWork: [Worker] {
    leadership.router.table.relays.filter { !$0.isFollower }.map {
      Worker(node: $0.node, targets: $0.served.count, isRetiring: $0.isRetiring)
    }
  }

  /// The members that this leader sends entries through.
  package var followerRelays: [NodeID] { leadership.router.table.relays.filter { $0.isFollower }.map(\.node) }

  /// The members that this leader reaches through a secretary or another member, with that relay.
  package var relayRoutes: [NodeID: NodeID] {
    peers.reduce(into: [:]) { routes, slot in
      if let relay = leadership.router.relay(of: slot), relay.slot != slot { routes[NodeID(slot: slot)] = relay }
    }
  }

  /// Sets the members' localities, indexed by slot. Followers are assigned to nearby secretaries.
  public mutating func setLocalities(_ localities: ContiguousArray<Locality?>) {
    state.localities = localities
    if role == .leader { route { $0.reassign($1) } }
  }

  mutating func onRelayOffer(_ message: RelayOffer, from: NodeID) {
    guard role == .leader, settings.followersRelay, state.isMember(from) else { return }
    route { $0.recordOffer(of: from, message, $1) }
  }

  mutating func onEnlistment(_ message: Enlistment, from: NodeID) {
    // A member cannot enlist as a secretary: an ID with both roles would count twice.
    guard !state.isMember(from) else { return }
    send(EnlistmentAnswer(term: term, leader: leader, asked: message.survey.asked), to: from)
    knownSecretaries.record(message, of: from, settings, at: now)
    if role == .leader { enlist(from, message) }
  }

  mutating func enlist(_ node: NodeID, _ message: Enlistment) {
    let known = leadership.router.place(of: node, message.incarnation)
    if let known { resumeFeed(known, from: message.feed) }
    var message = message
    if known != nil, plays(.relayNeverTakenOver) { message.survey.paths = [] }
    route { $0.enlist(node, message, $1) }
    if known == nil, let place = leadership.router.place(of: node, message.incarnation) {
      resumeFeed(place, from: message.feed)
    }
  }

  private mutating func resumeFeed(_ place: Int, from held: Enlistment.Holdings?) {
    if leadership.router.record(held, of: place, state) { feedThrough(place) }
  }

  /// Call it after each heartbeat.
  @inline(never)
  mutating func superviseRoutes() {
    if !plays(.relayNeverTakenOver) {
      leadership.router.recordHeartbeat(state) { leadership.catchUps.backlogSource(of: $0) != nil }
      followRouter()
      // A member may have waited for another that has stalled since.
      if leadership.waves.unwritten == nil { relayAll() }
    }
    leadership.router.ageProbations(state) { leadership.catchUps.isCatchingUp($0) }
    if leadership.router.hasFallbacks { isTransferringState = true }
    leadership.catchUps.updateRetentionForAbsentMembers(state)
  }

  @inline(never)
  mutating func superviseRelays() {
    let pause = now - leadership.heartbeatDeadline
    if pause > settings.heartbeatInterval / 2 { leadership.router.excuseRelays(for: pause, at: now) }
    guard now >= leadership.router.deadline else { return }
    if plays(.relayNeverTakenOver) { leadership.router.excuseRelays(for: settings.relayTimeout, at: now) }
    route { $0.dismissSilentRelays($1) }
  }

  mutating func route(_ event: (inout Router, ReplicationState) -> Void) {
    event(&leadership.router, state)
    followRouter()
  }

  private mutating func followRouter() {
    while let decision = leadership.router.nextDecision() {
      switch decision {
      case .report(let event): effects.events.append(event)
      case .move(let moves):
        nextRound()
        counters.relaysTakenOver += moves.count {
          $0.from != nil && !$0.drains && state.hasEntriesInFlight(to: $0.slot)
        }
        for move in moves { state.restartReplication(after: move) }
        if leadership.router.hasFallbacks { isTransferringState = true }
        // The wave leaves at the end of the turn, so that all who moved share it.
        leadership.waves.request()
      }
    }
  }
}

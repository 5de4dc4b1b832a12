/// A leader's routes in one term: which members get their entries through which relay, and when that changes (rules L3 and L6 to
/// L11 of `docs/internals/library/elastic.md`).
///
/// It learns of relays from their enlistments. The ``RouteSupervisor`` judges them, and the ``RelayTable`` chooses among them. No
/// timeout causes a copy on a second route: it only changes the route. Its owner drains ``nextDecision()`` after every event.
@usableFromInline
struct Router: Sendable {
  enum Decision: Sendable, Equatable {
    case report(Event)
    /// These members have another route, on which they restart together.
    case move([Move])
  }

  struct Move: Sendable, Equatable {
    let slot: Int
    let from: NodeID?
    let to: NodeID?
    /// A retiring secretary still relays what it has, and direct appends rarely overtake that.
    let drains: Bool
  }

  private struct Route: MemberState {
    /// Nil if the member is served directly.
    var relay: NodeID?
    /// For how much longer the direct copies to a member that has lost its relay yield to other traffic.
    var probation = TimeSpan.zero
  }

  private(set) var table = RelayTable()
  private(set) var health = RouteSupervisor()
  /// The earliest time at which a relay can time out.
  @usableFromInline private(set) var deadline = Instant.distantFuture
  /// Whether a member is on probation, and since when the interface has been busy meanwhile.
  private(set) var hasFallbacks = false
  private var busySince: Instant?
  private var routes = SlotMap<Route>()
  private var lastAssigned = Instant.zero
  private var decisions: [Decision] = []

  var isEmpty: Bool { table.relays.isEmpty }
  /// Whether no member has had a relay in this term.
  var isUnused: Bool { table.assignment == 0 }

  /// The place of the relay that a member's entries go through. Probes and snapshots go directly.
  @inline(__always)
  func place(serving slot: Int, _ state: ReplicationState) -> Int? {
    !isEmpty && state.progress[slot].isReplicating ? table.place(serving: slot) : nil
  }

  /// The relay at a place, and at most how much longer than the direct path the one through it to a member is.
  func firstHop(through place: Int, to slot: Int, _ state: ReplicationState) -> (relay: NodeID, detour: TimeSpan) {
    let isLocal = table[place].locality == state.locality(of: slot)
    return (table[place].node, isLocal ? .zero : table[place].length(to: slot) ?? state.settings.timeouts.response)
  }

  func relay(of slot: Int) -> NodeID? { routes[slot].relay }
  func isOnProbation(_ slot: Int) -> Bool { routes[slot].probation > .zero }

  /// Whether a member sends copies of the log to others.
  func forwardsBatches(_ slot: Int) -> Bool {
    table.place(serving: slot).map { table[$0].node.slot == slot || table[$0].tree.branches.contains(slot) } ?? false
  }

  mutating func nextDecision() -> Decision? { decisions.isEmpty ? nil : decisions.removeFirst() }

  // MARK: Enlistments

  /// The place of a secretary, unless the enlistment is from another incarnation.
  func place(of node: NodeID, _ incarnation: Incarnation) -> Int? {
    table.place(of: node).flatMap { table[$0].incarnation == incarnation ? $0 : nil }
  }

  mutating func enlist(_ node: NodeID, _ message: Enlistment, _ state: ReplicationState) {
    if let place = table.place(of: node) {
      if table[place].incarnation == message.incarnation { return refresh(place, message, state) }
      // A delayed enlistment from an older incarnation must not replace the current one.
      guard let known = table[place].incarnation, known < message.incarnation else { return }
      dismiss(place, state)
    }
    guard table.relays.count < state.settings.maximumSecretaries, !message.isRetiring else { return }
    var secretary = Relay(node, message.incarnation, at: message.locality, capacity: message.capacity, state)
    secretary.recordPaths(message.survey.paths, state)
    table.add(secretary)
    decisions.append(.report(.secretaryHired(node)))
    reassign(state)
    updateDeadline(state)
  }

  private mutating func refresh(_ place: Int, _ message: Enlistment, _ state: ReplicationState) {
    let node = table[place].node
    table[place].lastHeard = state.now
    if !message.survey.paths.isEmpty {
      table[place].recordPaths(message.survey.paths, state)
      let isDue = state.now >= lastAssigned + state.settings.timeouts.reassignment
      if isDue || !table[place].served.allSatisfy(table[place].reaches) { reassign(state) }
    }
    // An assignment can appoint or remove follower relays, which moves the others in the table.
    guard let place = table.place(of: node) else { return }
    let isResized = exchange(&table[place].capacity, with: Int(message.capacity)) != Int(message.capacity)
    let startsRetiring = message.isRetiring && !exchange(&table[place].isRetiring, with: true)
    if startsRetiring { decisions.append(.report(.secretaryRetiring(node))) }
    if isResized || startsRetiring { reassign(state) }
  }

  /// Records a member's offer to relay.
  mutating func recordOffer(of node: NodeID, _ message: RelayOffer, _ state: ReplicationState) {
    let isNew = health.record(message, of: node.slot, at: state.now)
    if let place = table.place(of: node) {
      (table[place].lastHeard, table[place].isRetiring) = (state.now, message.isRetiring)
      if message.isRetiring { reassign(state) }
    } else if let locality = state.locality(of: node.slot), health.mayRelay(node.slot, state),
      isNew || !table.hasRelay(in: locality, health)
    {
      reassign(state)
    }
  }

  // MARK: Traffic

  /// The members of a relay that can use a batch.
  @inline(__always)
  mutating func targets(of batch: AppendEntries, through place: Int, _ state: ReplicationState) -> [RelayTarget] {
    var targets = exchange(&table[place].targets, with: [])
    targets.removeAll(keepingCapacity: true)
    targets.reserveCapacity(table[place].served.count)
    for slot in table[place].served where RelayFlowControl.isTarget(slot, of: batch, state) {
      targets.append(RelayTarget(node: NodeID(slot: slot), next: state.progress[slot].next))
    }
    table[place].targets = targets
    return targets
  }

  mutating func recordSent(through last: LogIndex, to place: Int, _ state: ReplicationState) {
    table[place].stream.recordSent(through: last, commit: state.commitIndex, at: state.now)
  }

  @inline(__always)
  mutating func nextForObservers(of place: Int, _ state: ReplicationState) -> LogIndex? {
    table[place].stream.nextForObservers(state)
  }

  mutating func record(_ held: Enlistment.Holdings?, of place: Int, _ state: ReplicationState) -> Bool {
    let isDelivering = table[place].served.contains { state.isAnswering($0) && state.hasEntriesInFlight(to: $0) }
    return table[place].stream.record(held, isDelivering: isDelivering, state)
  }

  mutating func recordResponse(of slot: Int, to round: Round, _ state: ReplicationState) {
    health.recordResponse(of: slot, to: round, state)
  }

  /// Records that a member's route delivers, although its log has not grown.
  mutating func recordDelivery(to slot: Int) { health.restartStallTimer(of: slot) }

  /// Forgets what a member did before it was added again.
  mutating func forget(_ slot: Int) {
    routes.reset(slot)
    health.forget(slot)
  }

  // MARK: Timers

  /// Ejects the relays that are slow or deliver nothing, and readmits those that have recovered. A member that `isFetching` its
  /// backlog waits for its delegate, and not for its relay.
  mutating func recordHeartbeat(_ state: ReplicationState, isFetching: (Int) -> Bool) {
    health.recordHeartbeat(state) { [table] in
      table.place(serving: $0) != nil && state.progress[$0].isReplicating && !isFetching($0)
    }
    for relay in table.relays { health.judge(relay, state) }
    if health.updateExclusions(at: state.now)
      || table.relays.contains(where: { $0.tree.branches.contains { health.fitness(of: $0, state) <= .unfit } })
    {
      reassign(state)
    }
  }

  /// Drops the relays that have been silent for the relay timeout.
  mutating func dismissSilentRelays(_ state: ReplicationState) {
    deadline = .distantFuture
    for relay in table.relays where relay.lastHeard + state.settings.relayTimeout <= state.now {
      // A dismissal may have replaced other relays.
      guard let place = table.place(of: relay.node) else { continue }
      if table[place].served.contains(where: { health.isReceiving($0, state) }) {
        // It relays, so its enlistments are only held up.
        table[place].lastHeard = table[place].lastHeard + state.settings.heartbeatInterval
        continue
      } else if table[place].served.contains(where: { state.isPrompt($0) }) {
        health.recordTimeout(of: relay.node, state)
      } else if table[place].served.contains(where: { state.isAnswering($0) }) {
        // Its members have fallen silent too, so the link is at fault and no other route would help.
        table[place].lastHeard = state.now
        continue
      }
      dismiss(place, state)
    }
    updateDeadline(state)
  }

  /// Does not count a pause of this leader as the silence of its relays.
  mutating func excuseRelays(for pause: TimeSpan, at now: Instant) {
    for place in table.relays.indices { table[place].lastHeard = min(now, table[place].lastHeard + pause) }
  }

  mutating func skip(_ span: TimeSpan) { health.skip(span) }

  private mutating func updateDeadline(_ state: ReplicationState) {
    for relay in table.relays { deadline = min(deadline, relay.lastHeard + state.settings.relayTimeout) }
  }

  // MARK: Moving members

  private mutating func dismiss(_ place: Int, _ state: ReplicationState) {
    if !table[place].isFollower { decisions.append(.report(.secretaryLost(table[place].node))) }
    table.remove(at: place)
    reassign(state)
  }

  /// Chooses the relays again, and moves the members whose route has changed.
  mutating func reassign(_ state: ReplicationState) {
    health.updateExclusions(at: state.now)
    if state.settings.followersRelay {
      table.appointFollowers(health, state)
      updateDeadline(state)
    }
    guard !isEmpty || !isUnused else { return }
    lastAssigned = state.now
    table.assignMembers(health, state)
    let movedInTree = table.arrangeTrees(health, state)
    var moves: [Move] = []
    for slot in state.peers {
      let (old, new) = (routes[slot].relay, table.place(serving: slot).map { table[$0].node })
      guard new != old || movedInTree.contains(slot) else { continue }
      let isRetiring = old.flatMap(table.place).map { table[$0].isRetiring } == true
      moves.append(
        Move(slot: slot, from: old, to: new, drains: new == nil && state.progress[slot].match > .zero && isRetiring))
      routes[slot] = Route(relay: new, probation: new == nil ? state.settings.timeouts.probation : .zero)
      health.restartStallTimer(of: slot)
      if new == nil { hasFallbacks = true }
    }
    if !moves.isEmpty { decisions.append(.move(moves)) }
  }

  // MARK: Fallback

  /// Counts down the probation of members that keep up. Call it after each heartbeat.
  mutating func ageProbations(_ state: ReplicationState, isCatchingUp: (Int) -> Bool) {
    hasFallbacks = false
    for slot in state.peers where isOnProbation(slot) && state.isAnswering(slot) {
      hasFallbacks = true
      routes[slot].probation =
        isCatchingUp(slot)
        ? state.settings.timeouts.probation : routes[slot].probation - state.settings.heartbeatInterval
    }
    if !hasFallbacks { busySince = nil }
  }

  /// The members on probation, the most distant first, if their copies overload the interface. The leader has relays because it
  /// may not be able to send those, so it tries, and then gives them only its spare capacity.
  mutating func fallbacksToShed(_ state: ReplicationState) -> [Int] {
    guard hasFallbacks else { return [] }
    busySince = state.host.egress.isBusy ? busySince ?? state.now : nil
    guard let since = busySince, state.now - since >= TransferPacer.overloadedAfter else { return [] }
    busySince = state.now
    return state.peers.filter(isOnProbation).sorted { health.roundTrip(to: $0) > health.roundTrip(to: $1) }
  }

  func violation(_ state: ReplicationState) -> String? {
    guard !isUnused else { return nil }
    if !decisions.isEmpty { return "a change of routes was not carried out" }
    for slot in state.peers where routes[slot].relay != table.place(serving: slot).map({ table[$0].node }) {
      return "n\(slot) has another relay, but was not moved"
    }
    return table.violation(state)
  }
}

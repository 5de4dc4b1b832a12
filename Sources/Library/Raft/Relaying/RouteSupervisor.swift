/// Judges a leader's routes: which relays are slow or deliver nothing, and which members are fit to relay (rules L3 and L9 of
/// `docs/internals/library/elastic.md`).
struct RouteSupervisor: Sendable {
  private struct Member: MemberState {
    /// When it last offered to relay; nil if it never did, or has retired.
    var lastOffer: Instant?
    var hasEverOffered = false
    /// For how long entries have been in flight without any arriving.
    var stall = TimeSpan.zero
    /// The last entry that had arrived at the previous heartbeat; nil if none was in flight.
    var delivered: LogIndex?
    /// The last entries that had arrived at the two previous heartbeats.
    var arrivals: (last: LogIndex?, previous: LogIndex?) = (nil, nil)
    /// The heartbeat that is being timed, and the round trips of the two before it.
    var ping: (round: Round, sent: Instant)?
    var roundTrips = (last: TimeSpan.zero, previous: TimeSpan.zero)
    /// The largest recent difference between two consecutive round trips.
    var jitter = TimeSpan.zero
  }

  /// The relays that were slow.
  private(set) var outliers = OutlierDetector()
  /// The members that their relay did not reach.
  private var unreached = OutlierDetector()
  /// Those of both that the assignment leaves out.
  private var excluded: (relays: [NodeID], members: [NodeID]) = ([], [])
  private var members = SlotMap<Member>()

  func excludes(relay: NodeID) -> Bool { excluded.relays.contains(relay) }
  func excludes(member slot: Int) -> Bool { excluded.members.contains(NodeID(slot: slot)) }
  func stall(of slot: Int) -> TimeSpan { members[slot].stall }

  /// Whether entries have reached a member since the heartbeat before the last.
  func isReceiving(_ slot: Int, _ state: ReplicationState) -> Bool {
    members[slot].arrivals.previous.map { state.progress[slot].delivered > $0 } ?? false
  }

  /// A member's response time to heartbeats, which bypass relays and disks. One retransmission does not raise it.
  func roundTrip(to slot: Int) -> TimeSpan { min(members[slot].roundTrips.last, members[slot].roundTrips.previous) }

  func mayRelay(_ slot: Int, _ state: ReplicationState) -> Bool {
    !isUnfit(slot, state) && members[slot].lastOffer! + state.settings.relayTimeout > state.now
  }

  func fitness(of slot: Int, _ state: ReplicationState) -> RelayTree.Fitness {
    guard members[slot].hasEverOffered else { return .unable }
    return isUnfit(slot, state) ? .unfit : mayRelay(slot, state) && state.isPrompt(slot) ? .fit : .doubtful
  }

  private func isUnfit(_ slot: Int, _ state: ReplicationState) -> Bool {
    // A member that is receiving a snapshot needs its link for that.
    members[slot].lastOffer == nil || state.progress[slot].isReceivingSnapshot || !state.isAnswering(slot)
      || outliers.isEjected(NodeID(slot: slot), at: state.now)
  }

  // MARK: Events

  mutating func recordTimeout(of relay: NodeID, _ state: ReplicationState) {
    outliers.recordPause(state.settings.relayTimeout, of: relay, at: state.now)
  }

  mutating func skip(_ span: TimeSpan) { outliers.skip(span) }

  mutating func forget(_ slot: Int) { members.reset(slot) }

  /// Returns whether it is the first offer.
  mutating func record(_ offer: RelayOffer, of slot: Int, at now: Instant) -> Bool {
    members[slot].lastOffer = offer.isRetiring ? nil : now
    return !exchange(&members[slot].hasEverOffered, with: true)
  }

  mutating func recordResponse(of slot: Int, to round: Round, _ state: ReplicationState) {
    guard let timed = members[slot].ping, round >= timed.round else { return }
    let sample = state.now - timed.sent
    let last = members[slot].roundTrips.last > .zero ? members[slot].roundTrips.last : sample
    let difference = min(max(sample - last, last - sample), state.settings.relayTimeout)
    members[slot].ping = nil
    members[slot].roundTrips = (sample, last)
    members[slot].jitter = max(difference, members[slot].jitter * 15 / 16)
  }

  mutating func restartStallTimer(of slot: Int) {
    members[slot].stall = .zero
    members[slot].delivered = nil
  }

  /// Ends a heartbeat interval, in which entries were due at the members that are `relayed`.
  mutating func recordHeartbeat(_ state: ReplicationState, relayed: (Int) -> Bool) {
    for slot in state.peers {
      if members[slot].ping == nil { members[slot].ping = (state.round, state.now) }
      let arrived = state.presumedDelivered(slot)
      let isDue = relayed(slot) && state.hasEntriesInFlight(to: slot) && state.isPrompt(slot)
      let isStalled = isDue && arrived == members[slot].delivered
      members[slot].stall = isStalled ? members[slot].stall + state.settings.heartbeatInterval : .zero
      members[slot].delivered = isDue ? arrived : nil
      members[slot].arrivals = (state.progress[slot].delivered, members[slot].arrivals.last)
    }
  }

  /// Returns whether an ejection has begun or ended since the last call.
  @discardableResult
  mutating func updateExclusions(at now: Instant) -> Bool {
    let current = (relays: outliers.ejected(at: now).sorted(), members: unreached.ejected(at: now).sorted())
    return exchange(&excluded, with: current) != current
  }

  // MARK: Judging

  mutating func judge(_ relay: Relay, _ state: ReplicationState) {
    judgeDelay(of: relay.node, in: relay, heard: relay.lastHeard, state)
    for branch in relay.tree.branches { judgeBranch(branch, of: relay, state) }
    guard relay.served.contains(where: { stall(of: $0) >= state.settings.relayTimeout }) else { return }
    guard !relay.tree.isEmpty else { return judgeDelivery(by: relay.node.slot, to: Array(relay.served), state) }
    // A branch is not to blame for entries that have not reached it. But one whose disk is late seems to lack even those that have.
    let branches = relay.tree.branches.filter {
      stall(of: $0) == .zero || state.progress[$0].storageDelay >= state.settings.relayTimeout
    }
    for sender in [relay.node.slot] + branches {
      judgeDelivery(by: sender, to: relay.tree.family(of: sender), state)
    }
  }

  /// A branch is judged like a relay. The backoff of its ejection keeps a slow one from changing the tree again and again.
  private mutating func judgeBranch(_ slot: Int, of relay: Relay, _ state: ReplicationState) {
    guard let offered = members[slot].lastOffer else { return }
    judgeDelay(of: NodeID(slot: slot), in: relay, heard: offered, state)
    // If its neighbours are silent too, the link is at fault.
    if min(offered, state.progress[slot].lastHeard) + state.settings.relayTimeout <= state.now,
      relay.served.contains(where: { $0 != slot && state.isPrompt($0) })
    {
      outliers.eject(NodeID(slot: slot), at: state.now)
    }
  }

  /// Judges a relay or a branch by how long its enlistment is overdue, and by its round trip, compared with the round trips and the
  /// jitter of its locality's members.
  private mutating func judgeDelay(of node: NodeID, in relay: Relay, heard: Instant, _ state: ReplicationState) {
    let interval = state.settings.heartbeatInterval
    // Any other relay's connection would hold the same queue of entries.
    let hasQueue = relay.served.contains { state.progress[$0].inflights.bytes >= MessageSize.least }
    let own = hasQueue ? nil : relay.isFollower ? roundTrip(to: node.slot) : relay.toLeader
    let delay = max(.zero, state.now - heard - interval) + (own ?? .zero)
    guard delay > OutlierDetector.tolerance else { return }
    let neighbours = state.peers.filter {
      $0 != node.slot && state.locality(of: $0) == relay.locality && state.isPrompt($0)
    }
    guard !neighbours.isEmpty else { return }
    let usual = OutlierDetector.median(neighbours.map { members[$0].jitter + (own == nil ? .zero : roundTrip(to: $0)) })
    outliers.record(delay, of: node, peers: usual, lasting: interval, at: state.now)
  }

  /// Ejects a sender through which most members receive nothing, and otherwise bypasses it for those few. An ejected branch that no
  /// member could replace is bypassed for all.
  private mutating func judgeDelivery(by sender: Int, to receivers: [Int], _ state: ReplicationState) {
    let furthest = receivers.reduce(LogIndex.zero) { max($0, state.progress[$1].delivered) }
    let overdue = receivers.filter { stall(of: $0) >= deliveryTimeout(of: $0, othersHaving: furthest, state) }
    guard !overdue.isEmpty else { return }
    if receivers.count(where: { stall(of: $0) > .zero }) * 2 > receivers.count, !excludes(relay: NodeID(slot: sender)) {
      outliers.eject(NodeID(slot: sender), at: state.now)
    } else {
      for slot in overdue { unreached.eject(NodeID(slot: slot), at: state.now) }
    }
  }

  private func deliveryTimeout(of slot: Int, othersHaving furthest: LogIndex, _ state: ReplicationState) -> TimeSpan {
    // Unless another member has the entries, they may not even have left this leader.
    let patience: Int64 = furthest > state.presumedDelivered(slot) ? 1 : 4
    let messages = Int64(1 + state.progress[slot].inflights.oldestBytes / MessageSize.least)
    return state.settings.relayTimeout * patience * messages + roundTrip(to: slot) + state.progress[slot].storageDelay
      * 2
  }
}

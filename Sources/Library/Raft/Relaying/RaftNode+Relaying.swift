/// Sends batches through relays, and forwards them as a follower relay.
extension RaftNode {
  /// The place of the relay that a member's entries go through.
  @inline(__always)
  func relay(of slot: Int) -> Int? { leadership.router.place(serving: slot, state) }

  /// Sends every relay the entries that its members and observers are missing.
  mutating func relayAll() {
    for place in leadership.router.table.relays.indices { relay(through: place) }
  }

  /// Sends one relay batches until each of its members has all entries in flight, or has to wait.
  mutating func relay(through place: Int) {
    while let slot = RelayFlowControl.memberToServe(through: place, state, leadership.router, leadership.catchUps) {
      if progress[slot].next <= min(commitIndex, leadership.router.table[place].stream.sentThrough),
        leadership.catchUps.isFarBehindSite(slot, state)
      {
        beginCatchUp(of: slot)
      } else if let batch = batch(from: progress[slot].next) {
        relay(batch, bytes: leadership.waves.slice.bytes, through: place)
      } else {
        // Its next entry is compacted, and a probe starts a snapshot.
        progress[slot].becomeProbe()
        sendAppend(to: slot, evenIfEmpty: false)
      }
    }
    feedThrough(place)
  }

  /// Sends a batch to all members of a relay that can use it.
  mutating func relay(_ batch: AppendEntries, bytes: Int, through place: Int) {
    let targets = leadership.router.targets(of: batch, through: place, state)
    for target in targets {
      let count = batch.lastIndex.next - target.next
      state.recordSent(to: target.node.slot, count: count, bytes: bytes * count / max(1, batch.entries.count))
    }
    hand(batch, to: place, targets)
  }

  /// If a secretary feeds observers, sends it the entries and commit index that none of its followers needed.
  mutating func feedThrough(_ place: Int) {
    while let next = leadership.router.nextForObservers(of: place, state),
      !RelayFlowControl.hasMemberToWaitFor(through: place, state, leadership.router, leadership.catchUps),
      let batch = batch(from: next)
    {
      hand(batch, to: place, [])
    }
  }

  /// The append for a follower that is missing the entries from `next` on; nil if they are compacted.
  private mutating func batch(from next: LogIndex) -> AppendEntries? {
    guard let previous = log.position(at: next.previous) else { return nil }
    guard next <= log.lastIndex else { return append([], after: previous) }
    leadership.waves.cutSlice(from: next, state)
    return append(leadership.waves.slice.entries, after: previous)
  }

  private mutating func hand(_ batch: AppendEntries, to place: Int, _ targets: [RelayTarget]) {
    counters.batchesRelayed += 1
    leadership.router.recordSent(through: batch.lastIndex, to: place, state)
    effects.messages.append(leadership.router.table.envelope(batch, for: targets, through: place, from: id))
  }

  /// Sends an empty append behind the entries in flight to a member, which rejects it if they were lost.
  @inline(never)
  mutating func probeRoute(to slot: Int, after previous: LogPosition, through place: Int) {
    let (probe, target) = (
      append([], after: previous), RelayTarget(node: NodeID(slot: slot), next: previous.index.next)
    )
    effects.messages.append(leadership.router.table.envelope(probe, for: [target], through: place, from: id))
    state.recordSent(to: slot, count: 0)
  }

  // MARK: Responses

  /// Records a heartbeat response in a group that uses relays.
  @inline(never)
  mutating func updateRoute(of slot: Int, with response: HeartbeatResponse) {
    leadership.router.recordResponse(of: slot, to: response.round, state)
    leadership.catchUps.record(response, of: slot)
    guard relay(of: slot) != nil else { return progress[slot].received = .zero }
    // A slow disk must not close the window, or the member would need its own copies.
    progress[slot].recordReceipt(through: min(response.received, log.lastIndex))
  }

  /// Handles a rejection of relayed entries. Members that share a batch usually lose it together, so they also restart together.
  @inline(never)
  mutating func onRelayedAppendRejected(_ message: AppendRejected, by slot: Int, through place: Int) {
    let fits = message.hint.index > .zero && log.contains(message.hint)
    // The route delivers, and a retransmission is queued behind this message.
    if progress[slot].isRepaired(message, fitsLog: fits) { return leadership.router.recordDelivery(to: slot) }
    guard message.previous > progress[slot].match else { return }
    let position = max(progress[slot].match, min(message.hint.index, log.lastIndex))
    progress[slot].received = .zero
    guard fits else {
      // Its log conflicts with this one, or needs a snapshot.
      progress[slot].becomeProbe()
      progress[slot].next = position.next
      return sendAppend(to: slot, evenIfEmpty: true)
    }
    // A new leader presumes that all members are level. One that was down must not take its site's connection, or its site back with it.
    if progress[slot].match == .zero, position >= log.base.index, position.next < state.termStart,
      log.bytes(after: position, through: state.termStart) > state.limits.undelegatedBytes
    {
      beginCatchUp(of: slot)
    }
    nextRound()
    let isAlone = leadership.catchUps.isCatchingUp(slot)
    for member in leadership.router.table[place].served
    where progress[member].isReplicating && progress[member].next > position.next {
      // A silent member would get a window of its own with every rejection, and one that keeps up shared no paced batch.
      guard state.isAnswering(member), !isAlone || leadership.catchUps.isCatchingUp(member) else { continue }
      let delivered = member != slot && isAlone ? state.presumedDelivered(member) : progress[member].delivered
      if delivered < message.previous { state.restartReplication(to: member, after: max(position, delivered)) }
    }
    leadership.waves.request()
  }

  mutating func onRelayNotice(_ message: RelayNotice, from: NodeID) {
    guard message.term == term, let place = leadership.router.place(of: from, message.incarnation) else { return }
    // The members tell what was dropped.
    for slot in leadership.router.table[place].served where progress[slot].isReplicating {
      progress[slot].resume()
      sendAppend(to: slot, evenIfEmpty: true)
    }
  }

  /// Handles the responses that a secretary forwarded, each as if it had arrived directly.
  mutating func onCarriedResponses(_ message: CarriedResponses) {
    for envelope in message.envelopes where admits(from: envelope.from, to: envelope.to) {
      switch envelope.message {
      case .appendAccepted(let response): onAppendAccepted(response, from: envelope.from)
      case .appendRejected(let response): onAppendRejected(response, from: envelope.from)
      default: break
      }
    }
  }

  // MARK: As a follower relay

  /// Offers to relay, if another member in this locality could use that.
  ///
  /// It has its own timer, as a secretary does. Replies to heartbeats would be late whenever the log is queued ahead of those.
  @inline(never)
  mutating func enlistAsRelay() {
    guard let leader, !hasRetiredAsRelay, !isWitness else { return enlistmentDeadline = .distantFuture }
    enlistmentDeadline = now + settings.heartbeatInterval
    sendRelayOffer(to: leader, isRetiring: isLeaving)
  }

  /// Retires as a relay until the node restarts. It still forwards what arrives (rule R7).
  package mutating func retireAsRelay() {
    hasRetiredAsRelay = true
    if settings.followersRelay, fault == nil, let leader, leader != id { sendRelayOffer(to: leader, isRetiring: true) }
  }

  private mutating func sendRelayOffer(to leader: NodeID, isRetiring: Bool) {
    guard let here = state.locality(of: id.slot),
      peers.contains(where: { $0 != leader.slot && state.locality(of: $0) == here })
    else { return }
    send(RelayOffer(isRetiring: isRetiring), to: leader)
  }

  /// Forwards the leader's batch as it is, whatever this log holds and without waiting for the disk (rules R1 and R2).
  mutating func onRelayAppend(_ batch: RelayAppend, from: NodeID) {
    let leader = batch.leader ?? from
    guard batch.incarnation == nil, leader != id, leader <= NodeID.largest,
      batch.append.term >= term
    else { return }
    batch.forward(
      from: leader, by: id, commit: plays(.followerRelaysOwnCommit) ? commitIndex : nil, into: &effects.messages)
    guard let own = batch.targets.first(where: { $0.node == id }), let append = batch.append.suffix(from: own.next)
    else { return }
    receive(consuming: Envelope(from: leader, to: id, message: .appendEntries(append)), at: now)
  }
}

/// Replication through relays: all members of a relay share one copy of each entry (rules L1, L2 and L4 of `docs/internals/library/elastic.md`).
extension RaftNode {
  /// The relay that a member's entries go through. Probes and snapshots go directly.
  @inline(__always)
  func relay(of slot: Int) -> Int? {
    guard !leadership.fleet.isEmpty, let place = leadership.fleet.route(of: slot),
      case .replicate = progress[slot].state
    else { return nil }
    return place
  }

  /// Sends every relay the entries that its members and observers are missing.
  mutating func relayAll() {
    for place in leadership.fleet.secretaries.indices { relay(through: place) }
  }

  /// Sends one relay batches until each of its members has all entries in flight, or has to wait.
  mutating func relay(through place: Int) {
    while let slot = memberToServe(through: place) {
      if progress[slot].next <= min(commitIndex, leadership.fleet[place].sentThrough), beginCatchUpIfBehindSite(slot) {
        continue
      }
      guard let batch = batch(from: progress[slot].next) else {
        // Its next entry is compacted, and a probe starts a snapshot.
        progress[slot].becomeProbe()
        sendAppend(to: slot, evenIfEmpty: false)
        continue
      }
      relay(batch, bytes: leadership.sliceBytes, through: place)
    }
    feedThrough(place)
  }

  /// Sends a batch to all members of a relay that can use it.
  mutating func relay(_ batch: AppendEntries, bytes: Int, through place: Int) {
    let targets = targets(of: batch, through: place)
    for target in targets {
      let count = batch.lastIndex.next - target.next
      recordSent(to: target.node.slot, count: count, bytes: bytes * count / max(1, batch.entries.count))
    }
    hand(batch, to: place, targets)
  }

  /// Sends an empty append behind the entries in flight to a member, which rejects it if they were lost.
  @inline(never)
  mutating func probeRoute(to slot: Int, after previous: LogPosition, through place: Int) {
    let target = RelayTarget(node: NodeID(UInt32(slot)), next: previous.index.next)
    send(
      leadership.fleet.batch(append([], after: previous), for: [target], through: place),
      to: leadership.fleet[place].node)
    recordSent(to: slot, count: 0)
  }

  /// The member that the next batch starts with: the last one in the log among those that need not wait.
  ///
  /// Members that keep up wait while most of them have full windows, which will open soon.
  private mutating func memberToServe(through place: Int) -> Int? {
    var lowest: Int?
    var (ready, full) = (0, 0)
    for slot in leadership.fleet[place].served where relay(of: slot) != nil && !progress[slot].isCatchingUp {
      let next = progress[slot].next
      if wantsRelay(slot) {
        ready += 1
        if lowest.map({ next < progress[$0].next }) ?? true, !waitsForNeighbour(slot) { lowest = slot }
      } else if next > commitIndex, next <= log.lastIndex, isWorthWaitingFor(slot) {
        full += 1
      }
    }
    return ready < full ? nil : lowest
  }

  /// Whether a member with a backlog of committed entries lets another one of its relay draw level, to share the rest. It waits
  /// only for one that is nearer to it than the end of the log, which at most doubles its own time.
  mutating func waitsForNeighbour(_ slot: Int) -> Bool {
    let next = progress[slot].next
    guard next <= commitIndex, let place = relay(of: slot) else { return false }
    for other in leadership.fleet[place].served where relay(of: other) != nil && isWorthWaitingFor(other) {
      let gap = next - progress[other].next
      guard progress[other].next <= next, gap <= log.lastIndex - next else { continue }
      // Foreground traffic waits for no pacer, and one pacer serves all members that are level.
      if !progress[other].isCatchingUp {
        if gap > 0 { return true }
      } else if progress[slot].isCatchingUp, isReceivingEntries(other), (gap, slot) > (0, other) {
        return true
      }
    }
    return false
  }

  /// The lowest match index among the members that share a member's batches. A follower relay's own acks do not show the queue
  /// at its interface.
  mutating func matchOfCohort(of slot: Int) -> LogIndex {
    var lowest = progress[slot].match
    guard let place = relay(of: slot) else { return lowest }
    for other in leadership.fleet[place].served
    where relay(of: other) != nil && progress[other].next == progress[slot].next && isWorthWaitingFor(other) {
      lowest = min(lowest, progress[other].match)
    }
    return lowest
  }

  private mutating func isWorthWaitingFor(_ slot: Int) -> Bool {
    isPrompt(slot) && progress[slot].route.stall < settings.relayTimeout && !hasSlowStorage(slot)
  }

  private func wantsRelay(_ slot: Int) -> Bool {
    if progress[slot].isPaused { return false }
    if progress[slot].next > log.lastIndex { return progress[slot].sentCommit < commitIndex }
    return !progress[slot].inflights.isFull(limit: sharedWindow, bytes: settings.maximumInflightBytes / 4 * 3)
  }

  /// A follower triggers a new batch only while it has fewer than this many messages in flight.
  ///
  /// The last quarter of the window is reserved for followers that are slightly slower than the others. Otherwise each
  /// would get its own batch as its window opens, and the leader would send the same entries once per follower instead
  /// of once for all.
  private var sharedWindow: Int { settings.maximumInflightMessages - settings.maximumInflightMessages / 4 }

  /// A batch's targets: the followers that need part of it and whose window is open.
  private mutating func targets(of batch: AppendEntries, through place: Int) -> [RelayTarget] {
    var targets: [RelayTarget] = []
    swap(&targets, &leadership.fleet[place].targets)
    defer { leadership.fleet[place].targets = targets }
    targets.removeAll(keepingCapacity: true)
    targets.reserveCapacity(leadership.fleet[place].served.count)
    for slot in leadership.fleet[place].served where relay(of: slot) != nil {
      let next = progress[slot].next
      guard next > batch.previous.index else { continue }
      let isNews =
        next <= batch.lastIndex
        ? !isWindowFull(slot)
        : next == batch.lastIndex.next && wantsRelay(slot) && progress[slot].sentCommit < commitIndex
      if isNews { targets.append(RelayTarget(node: NodeID(UInt32(slot)), next: next)) }
    }
    return targets
  }

  /// The append for a follower that is missing the entries from `next` on; nil if they are compacted.
  private mutating func batch(from next: LogIndex) -> AppendEntries? {
    guard let term = log.term(at: next.previous) else { return nil }
    var entries: [Entry] = []
    if next <= log.lastIndex {
      cutSlice(from: next)
      entries = leadership.slice
    }
    return append(entries, after: LogPosition(index: next.previous, term: term))
  }

  private mutating func hand(_ batch: AppendEntries, to place: Int, _ targets: [RelayTarget]) {
    counters.batchesRelayed += 1
    leadership.fleet[place].sentThrough = max(leadership.fleet[place].sentThrough, batch.lastIndex)
    leadership.fleet[place].sentCommit = commitIndex
    leadership.fleet[place].lastSent = now
    send(leadership.fleet.batch(batch, for: targets, through: place), to: leadership.fleet[place].node)
  }

  /// If a secretary feeds observers, sends it the entries and commit index that none of its followers needed.
  mutating func feedThrough(_ place: Int) {
    guard leadership.fleet[place].feedsObservers else { return }
    while leadership.fleet[place].sentThrough < log.lastIndex || leadership.fleet[place].sentCommit < commitIndex {
      // Observers get compacted entries from other sources.
      if log.term(at: leadership.fleet[place].sentThrough) == nil {
        leadership.fleet[place].sentThrough = log.lastIndex
      }
      guard let batch = batch(from: leadership.fleet[place].sentThrough.next) else { return }
      hand(batch, to: place, [])
    }
  }

  // MARK: Responses

  /// Records a heartbeat response of a member that has a relay, or is on probation.
  @inline(never)
  mutating func updateRoute(of slot: Int, with response: HeartbeatResponse) {
    progress[slot].route.recordResponse(to: response.round, at: now)
    if let index = catchUpIndex(of: slot) { leadership.catchUps[index].backlog.record(response) }
    guard relay(of: slot) != nil else { return progress[slot].route.received = .zero }
    // A slow disk must not close the window, or the member would need its own copies.
    progress[slot].recordReceipt(through: min(response.received, log.lastIndex))
  }

  /// Handles a rejection of relayed entries. Members that share a batch usually lose it together, so they also restart together.
  @inline(never)
  mutating func onRelayedAppendRejected(_ message: AppendRejected, by slot: Int, through place: Int) {
    guard message.round >= progress[slot].route.restartRound else {
      // The route delivers, and the retransmission is queued behind this message.
      return progress[slot].route.recordDelivery(through: nil, after: .zero)
    }
    guard message.previous > progress[slot].match else { return }
    let position = max(progress[slot].match, min(message.hint.index, log.lastIndex))
    progress[slot].route.received = .zero
    guard message.hint.index > .zero, log.contains(message.hint) else {
      // Its log conflicts with this one, or needs a snapshot.
      progress[slot].becomeProbe()
      progress[slot].next = position.next
      return sendAppend(to: slot, evenIfEmpty: true)
    }
    // A new leader presumes that all members are level. One that was down must not take its site's connection, or its site back with it.
    if progress[slot].match == .zero, position >= log.base.index, position.next < leadership.termStart,
      log.bytes(after: position, through: leadership.termStart) > feeds.limits.undelegatedBytes
    {
      beginCatchUp(of: slot)
    }
    nextRound()
    for member in leadership.fleet[place].served where relay(of: member) != nil && progress[member].next > position.next
    {
      let delivered =
        member != slot && progress[slot].isCatchingUp ? presumedDelivered(member) : progress[member].delivered
      if delivered < message.previous {
        progress[member].restart(after: max(position, delivered), in: leadership.round)
      }
    }
    leadership.commitToAnnounce = true
  }

  mutating func onRelayNotice(_ message: RelayNotice, from: NodeID) {
    guard role == .leader, message.term == term, let place = leadership.fleet.place(of: from),
      leadership.fleet[place].incarnation == message.incarnation
    else { return }
    // The members tell what was dropped.
    for slot in leadership.fleet[place].served where relay(of: slot) != nil {
      progress[slot].resume()
      sendAppend(to: slot, evenIfEmpty: true)
    }
  }

  /// Handles the responses that a secretary forwarded, each as if it had arrived directly.
  mutating func onCarriedResponses(_ message: CarriedResponses) {
    for envelope in message.envelopes where envelope.to == id && envelope.from != id && envelope.from <= NodeID.largest
    {
      guard fault == nil else { return }
      switch envelope.message {
      case .appendAccepted(let response): onAppendAccepted(response, from: envelope.from)
      case .appendRejected(let response): onAppendRejected(response, from: envelope.from)
      default: break
      }
    }
  }
}

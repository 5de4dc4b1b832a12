/// Replication through secretaries (rules L1 to L8 of `docs/elastic.md`).
extension RaftNode {
  /// The secretary that currently serves a follower. Only followers that keep up are relayed, since probing needs quick
  /// responses.
  @inline(__always)
  func relay(of slot: Int) -> Int? {
    guard !leadership.fleet.isEmpty, let place = leadership.fleet.route(of: slot),
      case .replicate = progress[slot].state, progress[slot].relaySnooze <= now, !progress[slot].isCatchingUp
    else { return nil }
    return place
  }

  /// Sends every secretary the entries that its followers and observers are missing.
  mutating func relayAll() {
    for place in leadership.fleet.secretaries.indices { relay(through: place) }
  }

  /// Sends one secretary batches until each of its followers has all entries in flight, or a full window.
  mutating func relay(through place: Int) {
    startRelaying(of: place)
    while let next = lowestNext(through: place) {
      guard let batch = batch(from: next) else {
        // The follower's next entry is compacted: it needs a snapshot, which is sent directly.
        for slot in leadership.fleet[place].served where relay(of: slot) == place && progress[slot].next == next {
          sendAppend(to: slot, evenIfEmpty: false)
        }
        return feedThrough(place)
      }
      let targets = targets(of: batch, through: place)
      for target in targets {
        recordRelayed(target.node.slot, count: batch.lastIndex.next - target.next, via: leadership.fleet[place].node)
      }
      hand(batch, to: place, targets)
    }
    feedThrough(place)
  }

  /// Restarts followers from their match index if appends that bypassed the secretary are in flight to them.
  ///
  /// A relayed batch could overtake those appends. The follower would reject it and the leader would back off from the
  /// secretary, and under load this would repeat after every backoff.
  private mutating func startRelaying(of place: Int) {
    let secretary = leadership.fleet[place].node
    for slot in leadership.fleet[place].served where progress[slot].via != secretary && relay(of: slot) == place {
      // Compacted entries could not be retransmitted.
      guard progress[slot].inflights.count > 0, log.term(at: progress[slot].match) != nil else { continue }
      if !isDraining(slot, for: place) { progress[slot].beginAgain(via: secretary) }
    }
  }

  /// Whether more than one message's worth is in flight to a follower on another route. Sending it again through the secretary
  /// would double the load of a full link, so the follower gets nothing new until most of it is acknowledged.
  func isDraining(_ slot: Int, for place: Int) -> Bool {
    progress[slot].via != leadership.fleet[place].node && progress[slot].inflights.bytes > leadership.messageSize.limit
  }

  /// The first entry needed by a follower of the secretary whose window is open. Nil while most lagging followers have
  /// full windows: they will open soon, and can then share a batch.
  private func lowestNext(through place: Int) -> LogIndex? {
    var lowest: LogIndex?
    var ready = 0
    var full = 0
    for slot in leadership.fleet[place].served where relay(of: slot) == place && !isDraining(slot, for: place) {
      if wantsRelay(slot) {
        ready += 1
        lowest = min(lowest ?? progress[slot].next, progress[slot].next)
      } else if progress[slot].next <= log.lastIndex {
        full += 1
      }
    }
    return ready < full ? nil : lowest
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
    for slot in leadership.fleet[place].served where relay(of: slot) == place && !isDraining(slot, for: place) {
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

  private mutating func recordRelayed(_ slot: Int, count: Int, via secretary: NodeID) {
    recordSent(to: slot, count: count, via: secretary)
    guard count > 0, progress[slot].relayedSince == .distantFuture else { return }
    progress[slot].relayedSince = now
    leadership.fleet.deadline = min(leadership.fleet.deadline, now + settings.relayTimeout)
  }

  private mutating func hand(_ batch: AppendEntries, to place: Int, _ targets: [RelayTarget]) {
    counters.batchesRelayed += 1
    leadership.fleet[place].sentThrough = max(leadership.fleet[place].sentThrough, batch.lastIndex)
    leadership.fleet[place].sentCommit = commitIndex
    leadership.fleet[place].lastSent = now
    send(
      RelayAppend(
        append: batch, incarnation: leadership.fleet[place].incarnation, assignment: leadership.fleet.assignment,
        targets: targets),
      to: leadership.fleet[place].node)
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

  /// Records a follower's acknowledgement, which shows that the relayed route works.
  @inline(__always)
  mutating func recordRelayAck(_ slot: Int) {
    guard progress[slot].relayedSince != .distantFuture else { return }
    if progress[slot].inflights.count == 0 {
      progress[slot].relayedSince = .distantFuture
      progress[slot].relayBackoff = .zero
    } else {
      progress[slot].relayedSince = now
    }
  }

  /// Falls back to direct replication from the follower's match index. With `avoidsRelay`, backs off from its
  /// secretary.
  mutating func takeOver(_ slot: Int, avoidsRelay: Bool = true) {
    guard case .replicate = progress[slot].state else {
      progress[slot].relayedSince = .distantFuture
      return
    }
    counters.relaysTakenOver += 1
    if avoidsRelay { snoozeRelay(of: slot) }
    progress[slot].becomeProbe()
    sendAppend(to: slot, evenIfEmpty: true)
  }

  /// Bypasses a follower's secretary, with exponential backoff up to 30 s. The backoff resets once the route has worked
  /// for as long as the last backoff lasted.
  mutating func snoozeRelay(of slot: Int) {
    guard progress[slot].relayedSince != .distantFuture else { return }
    progress[slot].relayedSince = .distantFuture
    if now >= progress[slot].relaySnooze + progress[slot].relayBackoff { progress[slot].relayBackoff = .zero }
    let backoff = max(settings.electionTimeout.lowerBound, progress[slot].relayBackoff * 2)
    progress[slot].relayBackoff = min(backoff, .seconds(30))
    progress[slot].relaySnooze = now + progress[slot].relayBackoff
  }

  mutating func onRelayNotice(_ message: RelayNotice, from: NodeID) {
    guard role == .leader, message.term == term, let place = leadership.fleet.place(of: from),
      leadership.fleet[place].incarnation == message.incarnation
    else { return }
    for slot in leadership.fleet[place].served where progress[slot].relayedSince != .distantFuture {
      if case .gap(let node) = message.reason, node.slot != slot { continue }
      takeOver(slot)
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

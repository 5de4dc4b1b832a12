/// Adding and dropping secretaries: soft state of the leader, learnt from their enlistments (elastic Raft, 4.2).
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
    guard role == .leader else { return [] }
    return leadership.fleet.secretaries.filter { !$0.isFollower }.map {
      Worker(node: $0.node, targets: $0.served.count, isRetiring: $0.isRetiring)
    }
  }

  /// Sets the members' localities, indexed by slot. Followers are assigned to nearby secretaries.
  public mutating func setLocalities(_ localities: ContiguousArray<Locality?>) {
    self.localities = localities
    if role == .leader { assignFleet() }
  }

  mutating func onEnlistment(_ message: Enlistment, from: NodeID) {
    if message.incarnation == .follower { return onFollowerEnlistment(message, from: from) }
    // A member cannot enlist as a secretary: an ID with both roles would count twice.
    guard from.slot >= progress.count || !progress[from.slot].isMember else { return }
    send(EnlistmentAnswer(term: term, leader: leader, asked: message.survey?.asked), to: from)
    guard role == .leader else { return }
    if let place = leadership.fleet.place(of: from) {
      if leadership.fleet[place].incarnation == message.incarnation { return refresh(place, message) }
      // A delayed enlistment from an older incarnation must not replace the current one.
      guard leadership.fleet[place].incarnation < message.incarnation else { return }
      dismiss(place)
    }
    hire(from, message)
  }

  private mutating func refresh(_ place: Int, _ message: Enlistment) {
    leadership.fleet[place].lastHeard = now
    updateFeed(place, message.feed)
    updatePaths(place, message.survey)
    guard message.isRetiring, !leadership.fleet[place].isRetiring else { return }
    leadership.fleet[place].isRetiring = true
    effects.events.append(.secretaryRetiring(leadership.fleet[place].node))
    assignFleet()
  }

  mutating func hire(_ node: NodeID, _ message: Enlistment) {
    guard leadership.fleet.secretaries.count < settings.maximumSecretaries, !message.isRetiring else { return }
    var secretary = Fleet.KnownSecretary(
      node: node, incarnation: message.incarnation, locality: message.locality, capacity: Int(message.capacity),
      isRetiring: false, lastHeard: now, sentThrough: log.lastIndex, lastSent: now)
    secretary.recordPaths(message.survey?.paths ?? [], of: id, slots: progress.count)
    leadership.fleet.add(secretary)
    if !secretary.isFollower { effects.events.append(.secretaryHired(node)) }
    assignFleet()
    if let place = leadership.fleet.place(of: node) { updateFeed(place, message.feed) }
    watchFleet()
  }

  /// Records whether observers want a feed from a secretary, and which entries it holds for them.
  private mutating func updateFeed(_ place: Int, _ held: Enlistment.Holdings?) {
    guard let held else {
      leadership.fleet[place].feedStart = nil
      return
    }
    guard let start = leadership.fleet[place].feedStart else {
      // No feed entries were sent yet. Continue from what it holds only if no committed entries are missing.
      return resumeFeed(place, held, unlessBefore: commitIndex)
    }
    guard now >= leadership.fleet[place].lastSent + settings.heartbeatInterval,
      now >= leadership.fleet[place].feedSnooze
    else { return }
    resumeFeed(place, held, unlessBefore: start)
  }

  /// Retransmits lost entries to a secretary that feeds observers.
  ///
  /// If it lags too far, its feed restarts at the uncommitted entries. Observers get the rest from members, with flow
  /// control, so the leader never resends everything since the enlistment.
  private mutating func resumeFeed(_ place: Int, _ held: Enlistment.Holdings, unlessBefore start: LogIndex) {
    if held.term == term, held.end >= start, held.end > .zero {
      leadership.fleet[place].feedStart = start
      leadership.fleet[place].sentThrough = min(leadership.fleet[place].sentThrough, held.end)
      leadership.fleet[place].sentCommit = min(leadership.fleet[place].sentCommit, held.commit)
    } else {
      leadership.fleet[place].feedStart = commitIndex
      leadership.fleet[place].sentThrough = commitIndex
      leadership.fleet[place].sentCommit = .zero
    }
    snoozeFeedIfLarge(place)
    feedThrough(place)
  }

  /// Backs off exponentially when more than a message is about to be sent again. The first copy may only be queued, and a copy for
  /// each enlistment would keep the link full forever.
  private mutating func snoozeFeedIfLarge(_ place: Int) {
    let first = max(leadership.fleet[place].sentThrough.next, log.firstIndex)
    guard first <= log.lastIndex, log.cost(from: first, through: log.lastIndex) > MessageSize.least else { return }
    let previous = leadership.fleet[place].feedBackoff
    let isRepeated = now < leadership.fleet[place].feedSnooze + previous
    let backoff = isRepeated ? min(previous * 2, .seconds(30)) : settings.electionTimeout.lowerBound
    leadership.fleet[place].feedBackoff = backoff
    leadership.fleet[place].feedSnooze = now + backoff
  }

  /// Records a secretary's path measurements. Members that it cannot reach are rerouted immediately, without waiting
  /// for a timeout. Followers are periodically reassigned to shorter paths.
  private mutating func updatePaths(_ place: Int, _ survey: Enlistment.Survey?) {
    guard let survey, !survey.paths.isEmpty, !plays(.relayNeverTakenOver) else { return }
    leadership.fleet[place].recordPaths(survey.paths, of: id, slots: progress.count)
    let orphans = leadership.fleet[place].unreachableServed
    guard !orphans.isEmpty || now >= leadership.fleet.assigned + settings.electionTimeout.lowerBound else { return }
    assignFleet()
    // No backoff: the secretary may still reach other members, and another secretary may reach these.
    for slot in orphans where progress[slot].relayedSince != .distantFuture { takeOver(slot, avoidsRelay: false) }
  }

  /// Drops a secretary, and immediately sends directly what it was to relay.
  mutating func dismiss(_ place: Int) {
    let orphans = leadership.fleet[place].served
    if !leadership.fleet[place].isFollower { effects.events.append(.secretaryLost(leadership.fleet[place].node)) }
    leadership.fleet.remove(at: place)
    assignFleet()
    for slot in orphans where progress[slot].relayedSince != .distantFuture {
      // No backoff if another secretary has taken over the follower.
      takeOver(slot, avoidsRelay: leadership.fleet.route(of: slot) == nil)
    }
  }

  /// Reassigns followers to secretaries.
  mutating func assignFleet() {
    guard !leadership.fleet.isEmpty || leadership.fleet.assignment > 0 else { return }
    leadership.fleet.assigned = now
    leadership.fleet.assign(peers, at: localities, reach: settings.relayReach)
  }

  /// Drops secretaries that timed out, and replicates directly to followers whose relayed entries timed out.
  mutating func superviseFleet() {
    leadership.fleet.deadline = .distantFuture
    if plays(.relayNeverTakenOver) { return }
    var place = 0
    while place < leadership.fleet.secretaries.count {
      let served = leadership.fleet[place].served
      if leadership.fleet[place].lastHeard + settings.relayTimeout > now {
        place += 1
      } else if !served.isEmpty, served.allSatisfy({ isDirectPathStalled(to: $0) }) {
        leadership.fleet[place].lastHeard = now
        place += 1
      } else {
        dismiss(place)
      }
    }
    for slot in peers where progress[slot].relayedSince <= now - settings.relayTimeout {
      if isDirectPathStalled(to: slot) {
        progress[slot].relayedSince = now
      } else {
        takeOver(slot)
        replaceFollowerRelay(of: slot)
      }
    }
    watchFleet()
  }

  /// Whether a follower has recently stopped responding to heartbeats, which are sent directly. Then the link is slow
  /// or saturated and the secretary is not at fault: a copy for each follower would only add to the queue. After an
  /// election timeout the follower counts as down.
  private func isDirectPathStalled(to slot: Int) -> Bool {
    let silence = now - progress[slot].lastHeard
    return silence > settings.heartbeatInterval + settings.heartbeatInterval / 2
      && silence < settings.electionTimeout.lowerBound
  }

  /// Sets the deadline for the next timeout in the fleet.
  mutating func watchFleet() {
    var earliest = leadership.fleet.deadline
    for secretary in leadership.fleet.secretaries {
      earliest = min(earliest, secretary.lastHeard + settings.relayTimeout)
    }
    for slot in peers where progress[slot].relayedSince != .distantFuture {
      earliest = min(earliest, progress[slot].relayedSince + settings.relayTimeout)
    }
    leadership.fleet.deadline = earliest
  }
}

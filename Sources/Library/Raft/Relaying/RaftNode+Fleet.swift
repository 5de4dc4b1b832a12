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
    knownSecretaries.record(message, of: from, settings, at: now)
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
    let node = leadership.fleet[place].node
    leadership.fleet[place].lastHeard = now
    updateFeed(place, message.feed)
    updatePaths(place, message.survey)
    // An assignment can appoint or remove follower relays, which moves the others in the list.
    guard let place = leadership.fleet.place(of: node) else { return }
    let isResized = exchange(&leadership.fleet[place].capacity, with: Int(message.capacity)) != Int(message.capacity)
    let startsRetiring = message.isRetiring && !leadership.fleet[place].isRetiring
    if startsRetiring {
      leadership.fleet[place].isRetiring = true
      effects.events.append(.secretaryRetiring(node))
    }
    if isResized || startsRetiring { assignFleet() }
  }

  /// Starts a term with the secretaries of the last one.
  mutating func hireKnownSecretaries() {
    for (node, enlistment) in knownSecretaries.all(at: now) where !configuration.members.contains(node) {
      hire(node, enlistment)
    }
  }

  private mutating func hire(_ node: NodeID, _ message: Enlistment) {
    guard leadership.fleet.secretaries.count < settings.maximumSecretaries, !message.isRetiring else { return }
    var secretary = Fleet.KnownSecretary(
      node: node, incarnation: message.incarnation, locality: message.locality, capacity: Int(message.capacity),
      isRetiring: false, lastHeard: now, sentThrough: log.lastIndex, lastSent: now)
    secretary.recordPaths(message.survey?.paths ?? [], of: id, slots: progress.count)
    leadership.fleet.add(secretary)
    effects.events.append(.secretaryHired(node))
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
    if leadership.fleet[place].hasUnreachableMembers
      || now >= leadership.fleet.assigned + settings.electionTimeout.lowerBound
    {
      assignFleet()
    }
  }

  /// Drops a relay, and moves its members.
  private mutating func dismiss(_ place: Int) {
    if !leadership.fleet[place].isFollower { effects.events.append(.secretaryLost(leadership.fleet[place].node)) }
    leadership.fleet.remove(at: place)
    assignFleet()
  }

  /// Drops the relays that have been silent for the relay timeout.
  mutating func dismissSilentRelays() {
    leadership.fleet.deadline = .distantFuture
    if plays(.relayNeverTakenOver) { return }
    for relay in leadership.fleet.secretaries where relay.lastHeard + settings.relayTimeout <= now {
      // A dismissal may have replaced other relays.
      guard let place = leadership.fleet.place(of: relay.node) else { continue }
      let members = leadership.fleet[place].served
      if members.contains(where: { isPrompt($0) }) {
        leadership.fleet.outliers.recordPause(settings.relayTimeout, of: relay.node, at: now)
      } else if members.contains(where: { isAnswering($0) }) {
        // Its members have fallen silent too, so the link is at fault and no other route would help.
        leadership.fleet[place].lastHeard = now
        continue
      }
      dismiss(place)
    }
    watchFleet()
  }

  /// Does not count a pause of this leader as the silence of its relays.
  @inline(never)
  mutating func excuseRelaysAfterOwnPause() {
    guard now - leadership.heartbeatDeadline > settings.heartbeatInterval / 2 else { return }
    for place in leadership.fleet.secretaries.indices {
      leadership.fleet[place].lastHeard = min(
        now, leadership.fleet[place].lastHeard + (now - leadership.heartbeatDeadline))
    }
  }

  /// Sets the deadline for the next relay that may time out.
  mutating func watchFleet() {
    for secretary in leadership.fleet.secretaries {
      leadership.fleet.deadline = min(leadership.fleet.deadline, secretary.lastHeard + settings.relayTimeout)
    }
  }
}

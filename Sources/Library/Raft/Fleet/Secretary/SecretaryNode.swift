/// A secretary: a sans-I/O state machine that relays the leader's batches to nearby followers (elastic Raft, 4.2).
///
/// It has no term, vote, acknowledgement, timer or commit index of its own, and no durable state. Like any network, it
/// can only delay, truncate, duplicate or drop the messages of leader and followers. The host calls inputs, then
/// ``endTurn(at:)``, then drains ``messages``, and calls ``advance(to:)`` when ``nextDeadline`` is reached.
public struct SecretaryNode: Sendable {
  /// This node; never a member of a configuration.
  public let id: NodeID
  /// Distinguishes this start of the node from earlier ones.
  public let incarnation: Incarnation
  /// The secretary's settings.
  public let settings: SecretarySettings
  /// Messages to send, in order; the host clears it.
  public var messages: ContiguousArray<Envelope> = []
  /// The highest term seen, used only to drop older messages (rule R2).
  public internal(set) var seenTerm: Term = .zero
  /// The leader of that term, if known.
  public internal(set) var leader: NodeID?
  /// Whether it was told to leave soon.
  public internal(set) var isRetiring = false
  /// Statistics since the start.
  public internal(set) var counters = SecretaryCounters()

  var queue: Queue<Waiting> = Queue()
  var queuedBytes = 0
  var seenAssignment: UInt32 = 0
  var budget = RelayBudget()
  var carried: [Envelope] = []
  var tail: CommittedTail
  var feeds: FeedSource
  /// A secretary has no snapshots.
  var host = HostStatus(snapshotSizes: SnapshotSizes(latest: nil, new: nil))
  /// Until when observers are assumed to want a feed. Rejected requests count too, because the leader sends the entries
  /// for a feed only once it knows of the observers.
  var feedWantedUntil = Instant.zero
  /// The members to ask for the leader, as the host knows them.
  var contacts: [NodeID]
  /// The leader of the term, if it was forgotten because it did not reply.
  var doubtedLeader: NodeID?
  /// The contact asked last.
  var contact = 0
  /// The recipient of the last enlistment, and since when enlistments have gone unanswered.
  var offered: NodeID?
  var unansweredSince: Instant?
  var enlistmentDeadline: Instant
  /// The paths to members, and the index in `contacts` at which probing of idle paths resumes.
  var paths: MemberPaths
  var surveyed = 0
  var now: Instant
  #if Mutants
    /// The active mutant; nil except under the fuzzer.
    package var mutant: Mutant?
    var mutations = RelayMutations()
  #endif

  /// A batch queued for relaying.
  struct Waiting: Sendable {
    var batch: RelayAppend
    var leader: NodeID
    var arrived: Instant
    var bytes: Int
  }

  /// Starts a secretary with the members that it may ask for the leader.
  public init(id: NodeID, incarnation: Incarnation, settings: SecretarySettings, contacts: [NodeID], now: Instant) {
    self.id = id
    self.incarnation = incarnation
    self.settings = settings
    self.contacts = contacts
    self.now = now
    tail = CommittedTail(capacity: settings.feedCapacity)
    var limits = TransferLimits(Settings())
    (limits.messageBytes, limits.inflightBytes) = (settings.maximumBytesPerMessage, settings.maximumInflightBytes)
    feeds = FeedSource(id: id, limits: limits, expiry: settings.feedExpiry, capacity: settings.maximumFeeds)
    enlistmentDeadline = now
    // A probe and its retry must time out before the leader gives up on a follower, which takes three intervals.
    paths = MemberPaths(timeout: settings.enlistmentInterval / 3, firstTimeout: settings.longestHold)
    paths.setMembers(contacts)
  }

  /// The last entry, and the last committed entry, that it holds for observers.
  public var held: (end: LogIndex, committed: LogIndex) { (tail.end, tail.lastCommitted) }

  /// When ``advance(to:)`` is to be called next.
  public var nextDeadline: Instant { min(enlistmentDeadline, paths.deadline, feeds.deadline) }

  /// Replaces the members that the secretary may ask for the leader.
  public mutating func setContacts(_ nodes: [NodeID]) {
    guard nodes != contacts else { return }
    contacts = nodes
    paths.setMembers(nodes)
  }

  /// Processes a message.
  ///
  /// Malformed messages, and those not meant for a secretary, are dropped.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard envelope.from != id, envelope.from <= NodeID.largest, envelope.receiver == id,
      envelope.message.isPlausible
    else { return }
    observe(now)
    switch envelope.message {
    case .relayAppend(let batch): handleBatch(batch, from: envelope.from)
    case .appendAccepted(let response): carry(envelope, term: response.term)
    case .appendRejected(let response): carry(envelope, term: response.term)
    case .enlistmentAnswer(let answer): handleEnlistmentAnswer(answer, from: envelope.from)
    case .feedRequest(let request): handleFeedRequest(request, from: envelope.from)
    case .feedCancel(let cancel): handleFeedCancel(cancel, from: envelope.from)
    default: break
    }
  }

  /// Tells the secretary that time has passed ``nextDeadline``; early calls do nothing.
  public mutating func advance(to now: Instant) {
    observe(now)
    if self.now >= paths.deadline { retryUnansweredProbes() }
    guard self.now >= enlistmentDeadline else { return }
    feeds.expire(at: self.now)
    enlist()
    #if Mutants
      if mutant != nil { speakForTheLeader() }
    #endif
  }

  /// Relays what was received in this turn; call after the last input of a turn.
  public mutating func endTurn(at now: Instant) {
    observe(now)
    relayPendingBatches()
    deliverCarried()
    if budget.isWatching(at: self.now), budget.update(host.egress, at: self.now) { enlistmentDeadline = self.now }
    if feeds.isCatchingUp || (!feeds.isEmpty && feeds.pushed != tail.lastCommitted) { pushFeeds() }
  }

  /// Retires the secretary: it notifies the leader immediately and keeps relaying what still arrives (rule R7).
  public mutating func retire(at now: Instant) {
    observe(now)
    guard !isRetiring else { return }
    isRetiring = true
    enlist()
  }

  mutating func observe(_ now: Instant) {
    if now > self.now { self.now = now }
  }

  // MARK: Enlisting

  /// Sends an enlistment to the leader, or to the next member that may know the leader.
  private mutating func enlist() {
    enlistmentDeadline = now + settings.enlistmentInterval
    guard !contacts.isEmpty else { return }
    // Changes trigger extra enlistments, so a reply counts as missing only after a whole interval.
    let isIgnored = unansweredSince.map { $0 + settings.enlistmentInterval <= now } ?? false
    if isIgnored || leader == nil {
      doubtedLeader = leader.take() ?? doubtedLeader
      contact = (contact + 1) % contacts.count
      unansweredSince = nil
    }
    let target = leader ?? contacts[contact % contacts.count]
    offered = target
    unansweredSince = unansweredSince ?? now
    let known = paths.recordEnlistment(with: target, at: now)
    send(.enlistment(enlistment(paths: known)), to: target)
    if leader != nil {
      askMembers(besides: target)
    } else if let doubtedLeader, doubtedLeader != target {
      // Its reply may only be queued behind entries, and it would take a missing enlistment for a pause of this secretary.
      send(.enlistment(enlistment(paths: [])), to: doubtedLeader)
    }
  }

  /// The enlistment that describes this secretary's current state.
  func enlistment(paths: [Enlistment.Path]) -> Enlistment {
    Enlistment(
      incarnation: incarnation, locality: settings.locality,
      capacity: budget.limit.map { UInt16(clamping: $0) } ?? settings.capacity, isRetiring: isRetiring,
      feed: feedWantedUntil <= now ? nil : Enlistment.Holdings(term: seenTerm, end: tail.end, commit: tail.commit),
      survey: Enlistment.Survey(asked: now, paths: paths))
  }

  private mutating func handleEnlistmentAnswer(_ answer: EnlistmentAnswer, from: NodeID) {
    paths.recordContact(from: from)
    if answer.asked >= .zero, answer.asked <= now { paths.recordRoundTrip(now - answer.asked, to: from) }
    if from == offered { unansweredSince = nil }
    guard answer.term >= seenTerm else { return }
    observeTerm(answer.term, leader: answer.leader)
    // Another member is the leader: enlist with it now, not an interval later.
    if let leader = answer.leader, leader != offered { enlistmentDeadline = now }
  }

  /// Records a term. Batches of older terms are dropped, and nothing else changes (rule R2).
  mutating func observeTerm(_ term: Term, leader newLeader: NodeID?) {
    if term > seenTerm {
      #if Mutants
        mutations.adopted = term
      #endif
      seenTerm = term
      (leader, doubtedLeader) = (newLeader, nil)
      seenAssignment = 0
      dropQueue()
      tail.forget()
    } else if term == seenTerm, let newLeader {
      leader = newLeader
    }
  }

  func envelope(_ message: Message, to target: NodeID) -> Envelope {
    Envelope(from: id, to: target, message: message)
  }

  mutating func send(_ message: Message, to target: NodeID) { messages.append(envelope(message, to: target)) }
}

/// A secretary's event counts since it started.
public struct SecretaryCounters: Sendable, Hashable {
  /// Batches accepted from leaders.
  public var batches = 0
  /// Per-follower slices of batches that were sent.
  public var cuts = 0
  /// Batches dropped because of a stale term, incarnation or assignment, their age, or a full queue.
  public var dropped = 0
  /// Targets whose next entry was not in the batch.
  public var gaps = 0
  /// Responses relayed to leaders.
  public var carried = 0
  /// Members that became unreachable.
  public var pathsLost = 0

  /// All counters start at zero.
  public init() {}

  /// The sum of two sets of counters.
  public static func + (left: SecretaryCounters, right: SecretaryCounters) -> SecretaryCounters {
    var sum = left
    sum.batches += right.batches
    sum.cuts += right.cuts
    sum.dropped += right.dropped
    sum.gaps += right.gaps
    sum.carried += right.carried
    sum.pathsLost += right.pathsLost
    return sum
  }
}

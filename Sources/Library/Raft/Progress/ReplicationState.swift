/// A member's log, and what it knows of the other members' logs and health.
///
/// Only ``RaftNode`` changes it. The components borrow it with each event, so their tests need no node.
@usableFromInline
struct ReplicationState: Sendable {
  @usableFromInline
  struct Transfer: Sendable {
    var target: NodeID
    @usableFromInline var deadline: Instant
    var wasTold = false
  }

  let id: NodeID
  let settings: Settings
  var now: Instant
  @usableFromInline var term: Term
  @usableFromInline var log: RaftLog
  @usableFromInline var writes: WriteTracker
  @usableFromInline var commitIndex: LogIndex
  /// The configurations in force between the snapshot and the applied index, oldest first, each with the index that ended it.
  var earlierConfigurations: [(until: LogIndex, configuration: Configuration)] = []
  /// See ``RaftNode/isWitness``.
  @usableFromInline var isWitness: Bool
  var host = HostStatus()
  /// The members' localities by slot, as far as the host has set them.
  var localities: ContiguousArray<Locality?> = []
  private(set) var quorum = Quorum(Configuration(voters: []))
  /// The slots of all members but this node, in order.
  private(set) var peers: ContiguousArray<Int> = []

  // Meaningful only while leading.

  /// By slot.
  var progress: ContiguousArray<Progress> = []
  /// The index of the no-op that began the term: entries from here on are of the current term.
  private(set) var termStart = LogIndex.zero
  /// The round of the last wave. A wave is one broadcast of appends or heartbeats.
  var round = Round.zero
  /// The leadership transfer in progress.
  @usableFromInline var transfer: Transfer?
  /// How many incoming voters have a match above the commit index.
  private(set) var ahead = 0
  /// An existential makes the type address-only. Otherwise the compiler copies all of it for many calls that only read it.
  private let addressOnly: (any Sendable)? = nil

  init(id: NodeID, durable: DurableState, settings: Settings, now: Instant) {
    (self.id, self.settings, self.now, term) = (id, settings, now, durable.hardState.term)
    log = RaftLog(snapshot: durable.snapshot, entries: durable.entries)
    isWitness = durable.snapshot.configuration.isWitness(id)
    commitIndex = max(durable.hardState.commit, durable.snapshot.last.index)
    writes = WriteTracker(durableIndex: log.lastIndex, durableCommit: commitIndex)
  }

  #if Mutants
    /// See ``Mutant/witnessSendsSnapshot``.
    var takesItselfForFull = false
  #endif

  /// Whether the node's snapshots have a state to send.
  var sendsSnapshots: Bool {
    #if Mutants
      if takesItselfForFull { return true }
    #endif
    return !isWitness
  }

  var limits: TransferLimits { TransferLimits(settings) }

  // MARK: Members

  mutating func setMembers(_ members: [NodeID], witnesses: [NodeID] = [], quorum: Quorum) {
    self.quorum = quorum
    while progress.count <= max(members.last?.slot ?? 0, id.slot) { progress.append(Progress()) }
    for slot in progress.indices {
      (progress[slot].isMember, progress[slot].votes) = (false, false)
      progress[slot].isWitness = witnesses.contains(NodeID(slot: slot))
    }
    for slot in quorum.incoming { progress[slot].votes = true }
    for member in members { progress[member.slot].isMember = true }
    peers = ContiguousArray(members.lazy.filter { [id] in $0 != id }.map(\.slot))
  }

  /// Presumes that a member has the whole log. It counts as active until it has had time to respond, so that it cannot cost the
  /// leader its quorum.
  mutating func resetProgress(of slot: Int) {
    progress[slot] = Progress(
      next: log.lastIndex.next, lastHeard: now, isMember: progress[slot].isMember, votes: progress[slot].votes,
      isWitness: progress[slot].isWitness)
  }

  mutating func beginLeadership() {
    for slot in progress.indices { resetProgress(of: slot) }
    (progress[id.slot].match, termStart) = (writes.durableIndex, log.lastIndex.next)
    recountAhead()
  }

  mutating func endLeadership() {
    (round, transfer) = (.zero, nil)
    for slot in progress.indices { progress[slot].inflights.removeAll() }
  }

  @inline(__always)
  func isMember(_ node: NodeID) -> Bool { node.slot < progress.count && progress[node.slot].isMember }

  func locality(of slot: Int) -> Locality? { slot < localities.count ? localities[slot] : nil }

  func isAtSite(_ other: Int, of slot: Int) -> Bool {
    locality(of: slot) != nil && locality(of: slot) == locality(of: other)
  }

  // MARK: Logs

  @inline(__always)
  func isWindowFull(_ slot: Int) -> Bool {
    progress[slot].isReplicating
      && progress[slot].inflights.isFull(limit: settings.maximumInflightMessages, bytes: settings.maximumInflightBytes)
  }

  /// Records that `count` entries were sent to a member, directly or through a relay.
  @inline(__always)
  mutating func recordSent(to slot: Int, count: Int, bytes: Int = 0) {
    progress[slot].sent(
      count: count, bytes: bytes, commit: commitIndex, round: round, at: now,
      inflightLimit: settings.maximumInflightMessages, byteLimit: settings.maximumInflightBytes)
  }

  /// Restarts pipelined replication after a position, at least the match index. The round must be new.
  mutating func restartReplication(to slot: Int, after position: LogIndex) {
    progress[slot].restart(after: position, in: round)
  }

  /// Restarts a member on its new route, since what is in flight may be lost or overtaken (rule L10).
  mutating func restartReplication(after move: Router.Move) {
    let slot = move.slot
    let (sent, arrived) = (progress[slot].next.previous, presumedDelivered(slot))
    switch progress[slot].state {
    case .probe where move.to != nil && progress[slot].match == .zero && sent.next == termStart:
      // Probes would return one by one, and each member would get its own copy of what was proposed meanwhile.
      restartReplication(to: slot, after: sent)
    case .replicate where !move.drains && progress[slot].match < sent && (move.to == nil || arrived >= log.base.index):
      restartReplication(to: slot, after: arrived)
      if move.to == nil || !isAnswering(slot) { progress[slot].state = .probe(awaiting: nil) }
    case .probe, .replicate, .snapshot: break
    }
  }

  /// The last entry that a member has received. Before its first ack that is a guess, which a rejection corrects.
  func presumedDelivered(_ slot: Int) -> LogIndex {
    let known = progress[slot].delivered
    return known > .zero ? known : min(progress[slot].next, termStart).previous
  }

  /// Before a member's first ack, its window may be full of the very entries that it is presumed to have.
  func hasEntriesInFlight(to slot: Int) -> Bool {
    presumedDelivered(slot).next < progress[slot].next
      || (progress[slot].delivered == .zero && progress[slot].inflights.count > 0)
  }

  /// How many entries a member is missing. Before its first ack, it is presumed to have those of earlier terms.
  func lag(of slot: Int, isRelayed: Bool) -> Int {
    guard progress[slot].match == .zero else { return log.lastIndex - progress[slot].match }
    if case .probe = progress[slot].state { return log.lastIndex - termStart.previous }
    return log.lastIndex - (isRelayed ? presumedDelivered(slot) : .zero)
  }

  /// Returns whether a lag is worth reporting: at twice the usual one, each time it doubles, and when the member has caught up.
  mutating func recordLag(_ lag: Int, of slot: Int) -> Bool {
    let (usual, told) = (max(1, settings.promotionLag), progress[slot].toldBehind)
    progress[slot].toldBehind = lag >= 2 * max(told, usual) ? lag : lag <= usual ? 0 : told
    return progress[slot].toldBehind != told
  }

  /// Records that a member's match index has advanced, and returns whether a commit quorum may be ahead of the commit index.
  ///
  /// Voters are counted as they pass it, so that most acknowledgements cost the same in a group of 3 and of 301.
  @inline(__always)
  mutating func countMatch(of slot: Int, from before: LogIndex) -> Bool {
    guard progress[slot].match > commitIndex else { return false }
    if before <= commitIndex, progress[slot].votes { ahead += 1 }
    return ahead >= quorum.size(.commit)
  }

  mutating func recountAhead() {
    ahead = 0
    for slot in progress.indices where progress[slot].votes && progress[slot].match > commitIndex { ahead += 1 }
  }

  /// The highest index that a commit quorum has. Usually exactly that many are ahead of the commit index, and it is their lowest
  /// match index.
  @inline(__always)
  var matchOfQuorum: LogIndex {
    guard ahead == quorum.size(.commit), !quorum.isJoint else {
      return LogIndex(quorum.reached(.commit) { progress[$0].match.rawValue })
    }
    var lowest = LogIndex(.max)
    for slot in progress.indices where progress[slot].votes && progress[slot].match > commitIndex {
      lowest = min(lowest, progress[slot].match)
    }
    return lowest
  }

  // MARK: Health

  /// Whether a member responds to heartbeats without a gap.
  @inline(__always)
  func isPrompt(_ slot: Int) -> Bool { now - progress[slot].lastHeard <= settings.timeouts.heartbeatGap }

  @inline(__always)
  func isAnswering(_ slot: Int) -> Bool { progress[slot].lastHeard + settings.timeouts.response > now }

  /// Whether a member has been silent long enough to count as down.
  @inline(__always)
  func isSilent(_ slot: Int) -> Bool { now >= progress[slot].lastHeard + settings.timeouts.silence }

  /// How long this node's writes have been in flight without any becoming durable.
  @inline(__always)
  var writeStandstill: TimeSpan { writes.isSettled ? .zero : now - writes.lastProgress }

  @inline(__always)
  var isStalled: Bool { writeStandstill > settings.timeouts.stalledWrite }

  /// This node's write time. One slow write suffices, so that leadership does not move when all disks slow down together.
  @inline(__always)
  var storageDelay: TimeSpan { max(writes.lastWriteTime, writeStandstill) }

  /// Whether a member's writes take much longer than the median of the others, so that nothing should wait for it.
  @inline(__always)
  func hasSlowStorage(_ slot: Int) -> Bool {
    progress[slot].storageDelay > OutlierDetector.tolerance && isStorageOutlier(slot)
  }

  /// Counts instead of sorting, since every ack can ask.
  private func isStorageOutlier(_ slot: Int) -> Bool {
    let delay = progress[slot].storageDelay
    var lead = OutlierDetector.isLate(delay, peers: storageDelay) ? 1 : -1
    for other in peers where other != slot && isAnswering(other) {
      lead += OutlierDetector.isLate(delay, peers: progress[other].storageDelay) ? 1 : -1
    }
    return lead >= 0
  }
}

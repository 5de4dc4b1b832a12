/// What a leader knows about one member's log.
///
/// Invariant: `match < next`, and `match` never decreases within a term.
struct Progress: Sendable {
  /// How entries are sent to the member.
  enum State: Sendable {
    /// One message at a time until the leader knows where the logs agree; `awaiting` is the last entry of the probe in
    /// flight.
    case probe(awaiting: LogIndex?)
    /// Pipelined, with several messages in flight; paused while the window is full and was probed.
    case replicate(isPaused: Bool)
    /// A snapshot in chunks; no entries.
    case snapshot
  }

  /// The last index known to be durable and equal in the member's log.
  var match: LogIndex = .zero
  /// The next index to send.
  var next: LogIndex = LogIndex(1)
  /// How entries are sent.
  var state: State = .probe(awaiting: nil)
  /// The appends in flight.
  var inflights = Inflights()
  /// The highest commit index sent.
  var sentCommit: LogIndex = .zero
  /// The highest round that the member acknowledged in this term.
  var acknowledgedRound: Round = .zero
  /// When the last message with entries, or a probe, was sent, and its round.
  var lastSent: Instant = .zero
  var lastSentRound: Round = .zero
  /// Whether the last message was an empty append that checks if the preceding probe arrived.
  var isProbeDoubted = false
  /// When the member was last heard from.
  var lastHeard: Instant = .zero
  /// How unsuitable the member is as leader, from its last heartbeat response.
  var handicap = LeaderPenalty()
  /// How long its writes take, if that is notable.
  var storageDelay = TimeSpan.zero
  /// The last relayed entry that has arrived there and is waiting for a slow disk; zero if none is.
  var received = LogIndex.zero
  /// The round of the last restart, and the entry that it followed.
  var lastRestart = (round: Round.zero, after: LogIndex.zero)
  /// Whether the log removes it from the group.
  var isRemoved = false
  /// Whether the learner's catching up was reported.
  var wasReportedCaughtUp = false
  /// The member's last reported lag; zero when it has caught up since.
  var toldBehind = 0
  /// Whether the slot belongs to a member at all.
  var isMember = false
  /// Whether the member votes in the configuration; in a joint one, in the new half.
  var votes = false
  /// Whether the member has no state machine.
  var isWitness = false
  /// Whether it is a witness that can keep no more entries.
  var isLogFull = false

  /// The last entry that is known to have arrived, durable or not.
  var delivered: LogIndex { max(match, received) }

  var isReplicating: Bool { if case .replicate = state { true } else { false } }
  var isReceivingSnapshot: Bool { if case .snapshot = state { true } else { false } }

  var isPaused: Bool {
    switch state {
    case .probe(let awaiting): awaiting != nil
    case .replicate(let isPaused): isPaused
    case .snapshot: true
    }
  }

  /// Whether `first` is the member's next entry, and can be sent immediately.
  func awaits(_ first: LogIndex, inflightLimit: Int, byteLimit: Int) -> Bool {
    guard case .replicate(isPaused: false) = state else { return false }
    return isMember && next == first && !inflights.isFull(limit: inflightLimit, bytes: byteLimit)
  }

  /// What a `snapshot` covers is known to match if it arrived, and is probed for otherwise.
  mutating func becomeProbe(after snapshot: LogIndex = .zero) {
    next = max(match, snapshot).next
    inflights.removeAll()
    state = .probe(awaiting: nil)
  }

  /// Restarts pipelined replication after a position, at least the match index, with a round that is new.
  mutating func restart(after position: LogIndex, in round: Round) {
    next = position.next
    inflights.removeAll()
    state = .replicate(isPaused: false)
    lastRestart = (round, position)
  }

  /// Whether the last restart repairs a rejection. Before the member's first ack it began at a guess, which may be rejected again.
  func isRepaired(_ rejection: AppendRejected, fitsLog: Bool) -> Bool {
    rejection.round < lastRestart.round && (delivered > .zero || (fitsLog && lastRestart.after <= rejection.hint.index))
  }

  /// Records that entries have arrived, and wait for the member's disk.
  mutating func recordReceipt(through index: LogIndex) {
    received = index
    if inflights.recordReceipt(through: index) { resume() }
  }

  mutating func becomeReplicate() {
    var end = match
    // An older message was acknowledged before the probe, whose entries are still in flight.
    if case .probe(let awaited?) = state, next == match.next { end = max(match, awaited) }
    next = end.next
    inflights.removeAll()
    if end > match { inflights.add(end, at: lastSent) }
    state = .replicate(isPaused: false)
  }

  mutating func becomeSnapshot() {
    inflights.removeAll()
    state = .snapshot
  }

  /// Records a sent message of `count` entries from `next`, with its size, commit index, round and time.
  mutating func sent(
    count: Int, bytes: Int = 0, commit: LogIndex = .zero, round: Round = .zero, at now: Instant = .zero,
    inflightLimit: Int,
    byteLimit: Int = .max
  ) {
    (sentCommit, lastSent, lastSentRound, isProbeDoubted) = (commit, now, round, false)
    switch state {
    case .probe:
      if count > 0 { state = .probe(awaiting: next.previous + count) }
    case .replicate(let wasPaused):
      if count > 0 {
        next = next + count
        inflights.add(next.previous, bytes: bytes, at: now)
      }
      if wasPaused != inflights.isFull(limit: inflightLimit, bytes: byteLimit) {
        state = .replicate(isPaused: !wasPaused)
      }
    case .snapshot:
      preconditionFailure("entries sent to a member during a snapshot transfer")
    }
  }

  /// At a low rate, a member that is down would be sent entries for a long time before its window is full. Its next response
  /// resumes replication.
  mutating func pauseIfInFlight() { if inflights.count > 0, isReplicating { state = .replicate(isPaused: true) } }

  @inline(__always)
  mutating func recordHealth(_ response: HeartbeatResponse) {
    handicap = LeaderPenalty(
      isStopping: response.isStopping, storage: response.storage, isSlow: response.isStorageSlow || response.isEjected,
      isLeaving: response.isLeaving)
    isLogFull = response.isLogFull
    storageDelay = response.storageDelay
  }

  /// Handles an acknowledgement that was accepted while probing.
  mutating func recordProbeResponse(_ ack: AppendAccepted) {
    // The empty append that followed the probe was acknowledged first, so the probe was lost.
    if isProbeDoubted, case .probe(let awaited?) = state, ack.match < awaited, ack.round >= lastSentRound { resume() }
    // Even a repeated match answers a probe.
    if ack.match >= match { becomeReplicate() }
  }

  /// Records a response to a round. Returns whether the round is newer than the last one and at most `latest`.
  mutating func heard(_ round: Round, atMost latest: Round, at now: Instant) -> Bool {
    lastHeard = now
    guard round > acknowledgedRound, round <= latest else { return false }
    acknowledgedRound = round
    return true
  }

  /// Frees the window up to `index`, and with `resumes` unpauses replication.
  @inline(__always)
  mutating func freeWindow(through index: LogIndex, resumes: Bool) {
    inflights.free(through: index)
    if resumes, isPaused { state = .replicate(isPaused: false) }
  }

  /// Allows one more message, since a heartbeat response shows that the member is alive.
  mutating func resume() {
    switch state {
    case .probe: state = .probe(awaiting: nil)
    case .replicate: state = .replicate(isPaused: false)
    case .snapshot: break
    }
  }

  /// Records an acknowledgement up to `index`. Returns whether the match index advanced.
  mutating func accept(_ index: LogIndex) -> Bool {
    guard index > match else { return false }
    match = index
    next = max(next, index.next)
    return true
  }

  /// Whether the rejection of a message that followed `rejected` shows that something was lost before it.
  ///
  /// The rejection is stale if the entry is known to match, or if no message in flight ends there. When messages on one
  /// route overtake those on another, all of them are rejected, and only the first rejection counts.
  func isGap(after rejected: LogIndex) -> Bool { rejected > match && inflights.contains(rejected) }

  /// Handles the rejection of a message that followed `rejected`. Returns false if the rejection is stale.
  mutating func reject(_ rejected: LogIndex, possibleMatch hint: LogIndex) -> Bool {
    switch state {
    case .replicate:
      guard isGap(after: rejected) else { return false }
      becomeProbe()
      return true
    case .probe:
      guard next.previous == rejected else { return false }
      next = max(min(rejected, hint.next), match.next)
      state = .probe(awaiting: nil)
      return true
    case .snapshot:
      return false
    }
  }
}

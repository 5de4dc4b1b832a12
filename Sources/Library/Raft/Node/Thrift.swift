/// Thrift, as implementations of Paxos call it: a busy leader sends immediately only to the members of its last quorum.
///
/// The others are spares. They get all entries of a ``Settings/thriftInterval`` in one message, or sooner if the quorum does not
/// acknowledge them. A spare that then joins the quorum stops being one. Messages are only delayed.
@usableFromInline
struct Thrift: Sendable {
  /// Whether a member was outside the quorum of the last commit, and of the last read round. They differ if its disk is slow.
  private struct Spare: MemberState {
    var forWrites = false
    var forReads = false
  }

  /// The first entry deferred for some member; nil if neither entries nor a commit index are deferred.
  private(set) var firstOwed: LogIndex?
  /// The earliest of the three deadlines, cached because every turn reads it.
  @usableFromInline private(set) var deadline = Instant.distantFuture
  /// When the deferred entries and commit index are sent at the latest.
  private var owedDeadline = Instant.distantFuture { didSet { updateDeadline() } }
  /// When they are sent early, unless the commit index has caught up by then.
  private var commitDeadline = Instant.distantFuture { didSet { updateDeadline() } }
  /// When a round is also sent to the remaining members, unless it is confirmed by then.
  private var roundDeadline = Instant.distantFuture { didSet { updateDeadline() } }
  /// Thrift applies to the next wave of entries, and to the next round for reads, only if it starts before these times.
  private var wavesEnd = Instant.zero
  private var roundsEnd = Instant.zero
  private var spares = SlotMap<Spare>()

  private mutating func updateDeadline() { deadline = min(owedDeadline, commitDeadline, roundDeadline) }

  /// When the leader stops waiting for the last quorum, and sends to all members.
  private func quorumDeadline(_ state: ReplicationState) -> Instant {
    state.now + state.settings.thriftInterval / 4
  }

  mutating func forget(_ slot: Int) { spares.reset(slot) }

  // MARK: Entries

  /// Records a wave whose new entries start at `first`, and returns whether the leader is busy enough to leave spares out.
  mutating func recordWave(from first: LogIndex, _ state: ReplicationState) -> Bool {
    let hasEntries = first <= state.log.lastIndex
    defer { if hasEntries { wavesEnd = state.now + state.settings.thriftInterval } }
    // A wave with only a commit index is withheld only from members whose entries are already deferred.
    return state.now < wavesEnd && (hasEntries || firstOwed != nil)
  }

  /// Whether a member's entries from `first` on may be deferred. One that is missing earlier ones catches up at full speed.
  @inline(__always)
  func mayDefer(from first: LogIndex, for slot: Int, _ state: ReplicationState) -> Bool {
    spares[slot].forWrites && state.progress[slot].isReplicating && state.progress[slot].next >= first
  }

  mutating func recordDeferral(from first: LogIndex, _ state: ReplicationState) {
    (firstOwed, owedDeadline) = (first, min(owedDeadline, state.now + state.settings.thriftInterval))
    if state.commitIndex < state.log.lastIndex { commitDeadline = min(commitDeadline, quorumDeadline(state)) }
  }

  /// Marks the voters outside the latest commit's quorum. A learner is never a spare, because its promotion depends on its lag.
  mutating func recordCommit(isLast: Bool, _ state: ReplicationState) {
    for slot in state.peers {
      spares[slot].forWrites = state.progress[slot].votes && state.progress[slot].match < state.commitIndex
    }
    // Keep the deadline while later entries are in flight: theirs would not be earlier.
    if isLast { commitDeadline = .distantFuture }
  }

  /// Ends the deferral of entries with this turn.
  mutating func hurry(at now: Instant) {
    wavesEnd = now
    if firstOwed != nil { owedDeadline = now }
  }

  /// Returns whether the deferred entries are to be sent now.
  mutating func releasesEntries(at now: Instant) -> Bool {
    guard now >= min(owedDeadline, commitDeadline) else { return false }
    (owedDeadline, commitDeadline, firstOwed) = (.distantFuture, .distantFuture, nil)
    return true
  }

  // MARK: Reads

  /// Records a round for reads, and returns whether it leaves spares out.
  mutating func recordRound(mayLeaveOut: Bool, _ state: ReplicationState) -> Bool {
    let leavesOut = state.now < exchange(&roundsEnd, with: state.now + state.settings.thriftInterval) && mayLeaveOut
    if leavesOut { roundDeadline = min(roundDeadline, quorumDeadline(state)) }
    return leavesOut
  }

  func isSpareForReads(_ slot: Int) -> Bool { spares[slot].forReads }

  mutating func recordConfirmation(of round: Round, isLast: Bool, _ state: ReplicationState) {
    for slot in state.peers { spares[slot].forReads = state.progress[slot].acknowledgedRound < round }
    if isLast { roundDeadline = .distantFuture }
  }

  /// Returns whether the spares are to be sent the last round now.
  mutating func releasesRound(at now: Instant) -> Bool {
    defer { if now >= roundDeadline { roundDeadline = .distantFuture } }
    return now >= roundDeadline
  }
}

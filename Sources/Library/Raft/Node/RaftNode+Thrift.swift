/// Thrift, as implementations of Paxos call it: a busy leader sends immediately only to the members of its last quorum.
///
/// The others are spares. They get all entries of an interval in one message, or sooner if the quorum does not
/// acknowledge them. A spare that then joins the quorum stops being one. The definition of a quorum is unchanged:
/// messages are only delayed.
extension RaftNode {
  /// How long the last quorum has to respond before the leader sends to all members.
  private var quorumTimeout: TimeSpan { settings.thriftInterval / 4 }

  private var mayBeThrifty: Bool {
    mutating get { !isChangeInProgress && leadership.fleet.isEmpty && !leadership.fleet.hasFallbacks }
  }

  // MARK: Entries

  /// Sends a wave whose new entries start at `first` to the last quorum. Returns false, having sent nothing, if it must
  /// go to all members.
  mutating func sendThriftyWave(from first: LogIndex) -> Bool {
    let hasEntries = first <= log.lastIndex
    defer { if hasEntries { leadership.thrift.wavesEnd = now + settings.thriftInterval } }
    // A wave with only a commit index is withheld only from members whose entries are already deferred.
    guard now < leadership.thrift.wavesEnd, hasEntries || leadership.thrift.firstOwed != nil, mayBeThrifty else {
      return false
    }
    let owed = leadership.thrift.firstOwed ?? first
    var leavesOut = false
    for slot in peers {
      if progress[slot].mayWait(forEntriesFrom: owed) {
        leavesOut = true
      } else {
        sendWave(to: slot)
      }
    }
    guard leavesOut else { return true }
    leadership.thrift.firstOwed = owed
    leadership.thrift.owedDeadline = min(leadership.thrift.owedDeadline, now + settings.thriftInterval)
    if commitIndex < log.lastIndex {
      leadership.thrift.commitDeadline = min(leadership.thrift.commitDeadline, now + quorumTimeout)
    }
    return true
  }

  /// Whether all of a member's missing entries are deferred until a deadline.
  @inline(__always)
  mutating func isLeftOut(_ slot: Int) -> Bool {
    guard let owed = leadership.thrift.firstOwed else { return false }
    return progress[slot].mayWait(forEntriesFrom: owed) && mayBeThrifty
  }

  /// Marks as spares the voters that were not in the quorum of the latest commit.
  mutating func markSparesOfCommit() {
    // A learner is never a spare, because its promotion depends on its lag.
    for slot in peers { progress[slot].isSpareForWrites = progress[slot].votes && progress[slot].match < commitIndex }
    // Keep the deadline while later entries are in flight: theirs would not be earlier.
    if commitIndex.next == leadership.unwritten ?? log.lastIndex.next {
      leadership.thrift.commitDeadline = .distantFuture
    }
  }

  /// Sends committed entries and the commit index to all members at the end of this turn, since a reader needs them.
  mutating func hurryForReader() {
    if leadership.commitToAnnounce { leadership.batchEnd = now }
    leadership.thrift.wavesEnd = now
    if leadership.thrift.firstOwed != nil { leadership.thrift.owedDeadline = now }
  }

  // MARK: Reads

  /// Sends a read round to the last quorum. Returns false, having sent nothing, if it must go to all members.
  mutating func sendThriftyRound() -> Bool {
    defer { leadership.thrift.roundsEnd = now + settings.thriftInterval }
    guard now < leadership.thrift.roundsEnd, mayBeThrifty, !isAloneInQuorum else { return false }
    nextRound()
    assignReadsToRound()
    for slot in peers where !progress[slot].isSpareForReads { sendHeartbeat(to: slot) }
    leadership.thrift.roundDeadline = min(leadership.thrift.roundDeadline, now + quorumTimeout)
    return true
  }

  /// Marks as spares the members that were not in the quorum that confirmed a read round.
  mutating func markSpares(of confirmed: Round) {
    for slot in peers { progress[slot].isSpareForReads = progress[slot].acknowledgedRound < confirmed }
    if leadership.assignedReads == 0 { leadership.thrift.roundDeadline = .distantFuture }
  }

  // MARK: Deadlines

  /// Sends the spares the deferred entries and heartbeats that are due.
  mutating func sendOwed() {
    if now >= min(leadership.thrift.owedDeadline, leadership.thrift.commitDeadline) {
      leadership.thrift.owedDeadline = .distantFuture
      leadership.thrift.commitDeadline = .distantFuture
      leadership.thrift.firstOwed = nil
      for slot in peers { sendBacklog(to: slot) }
      // A pending wave will carry the commit index, and should not be sent in pieces.
      if !leadership.commitToAnnounce, !leadership.unsent { broadcastAppends() }
    }
    guard now >= leadership.thrift.roundDeadline else { return }
    leadership.thrift.roundDeadline = .distantFuture
    // The round began after its reads arrived, however late these heartbeats are sent.
    for slot in peers where progress[slot].acknowledgedRound < leadership.round { sendHeartbeat(to: slot) }
  }
}

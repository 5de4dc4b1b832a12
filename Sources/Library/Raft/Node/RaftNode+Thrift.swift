/// Thrift, as implementations of Paxos call it: a busy leader turns at once only to the members that made its last quorum.
///
/// The others are spare. They get all entries of an interval in one message, and sooner what the quorum leaves unanswered. Who then
/// makes the quorum is not spare any more. What counts as a quorum is not touched: only messages leave later.
extension RaftNode {
  /// How long the last quorum has to respond before the leader sends to all members.
  private var quorumTimeout: TimeSpan { settings.thriftInterval / 4 }

  private var mayBeThrifty: Bool {
    mutating get { !isChangeInProgress && leadership.fleet.isEmpty }
  }

  // MARK: Entries

  /// Sends a wave whose new entries start at `first` to the last quorum. Returns false, having sent nothing, if it must
  /// go to all members.
  mutating func sendThriftyWave(from first: LogIndex) -> Bool {
    let hasEntries = first <= log.lastIndex
    defer { if hasEntries { leadership.thrift.wavesEnd = now + settings.thriftInterval } }
    // A commit index alone is kept only from those who are owed entries.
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

  /// Whether all that a member lacks is owed to it, and leaves at a deadline.
  @inline(__always)
  mutating func isLeftOut(_ slot: Int) -> Bool {
    guard let owed = leadership.thrift.firstOwed else { return false }
    return progress[slot].mayWait(forEntriesFrom: owed) && mayBeThrifty
  }

  /// Takes note of who had no part in the commit that was just made.
  mutating func markSparesOfCommit() {
    // No learner is: it is promoted by how little it lags.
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

  /// Takes note of who had no part in confirming a round, whose reads are answered.
  mutating func markSpares(of confirmed: Round) {
    for slot in peers { progress[slot].isSpareForReads = progress[slot].acknowledgedRound < confirmed }
    if leadership.assignedReads == 0 { leadership.thrift.roundDeadline = .distantFuture }
  }

  // MARK: Deadlines

  /// Sends those who were left out what is due.
  mutating func sendOwed() {
    if now >= min(leadership.thrift.owedDeadline, leadership.thrift.commitDeadline) {
      leadership.thrift.owedDeadline = .distantFuture
      leadership.thrift.commitDeadline = .distantFuture
      leadership.thrift.firstOwed = nil
      for slot in peers { sendBacklog(to: slot) }
      // A wave that waits brings the commit index, and is not to leave in pieces.
      if !leadership.commitToAnnounce, !leadership.unsent { broadcastAppends() }
    }
    guard now >= leadership.thrift.roundDeadline else { return }
    leadership.thrift.roundDeadline = .distantFuture
    // The round began after its reads arrived, however late these heartbeats leave.
    for slot in peers where progress[slot].acknowledgedRound < leadership.round { sendHeartbeat(to: slot) }
  }
}

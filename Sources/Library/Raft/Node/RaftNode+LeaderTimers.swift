/// The leader's timers: heartbeats, check quorum, and the deadlines of commits and of a leadership transfer.
extension RaftNode {
  mutating func advanceLeadership() {
    if now >= leadership.quorumDeadline { checkQuorum() }
    guard role == .leader else { return }
    if hasLeaseHolders { superviseLeases() }
    if now >= leadership.stallDeadline { checkCommitProgress() }
    guard role == .leader else { return }
    if let transfer = state.transfer, now >= transfer.deadline {
      abortTransfer()
      transferLeadershipIfUnfit()
    }
    if !leadership.router.isEmpty || now >= leadership.router.deadline { superviseRelays() }
    guard now >= leadership.heartbeatDeadline else { return }
    ownSpeed.judgeStorage(due: leadership.heartbeatDeadline, state)
    sendHeartbeats()
    continueTransferCheck()
    transferLeadershipIfUnfit()
    stepDownIfStranded()
  }

  /// Steps down when no quorum was heard from for an election timeout (thesis, 6.2).
  private mutating func checkQuorum() {
    progress[id.slot].lastHeard = now
    let heard = state.quorum.reached(.commit) { UInt64(max(0, state.progress[$0].lastHeard.nanoseconds)) }
    let deadline = Instant(nanoseconds: Int64(heard)) + settings.timeouts.response
    if deadline <= now {
      counters.quorumStepDowns += 1
      becomeFollower(term: term, leader: nil)
    } else {
      leadership.quorumDeadline = deadline
    }
  }

  mutating func recordCommitProgress() {
    guard let timeout = settings.commitStallTimeout else { return }
    leadership.stallDeadline = now + timeout
  }

  /// Steps down when entries are pending and none was committed for too long. A leader that sends heartbeats but cannot
  /// commit, because disks have stalled, prevents any other node from being elected.
  private mutating func checkCommitProgress() {
    if commitIndex < log.lastIndex {
      counters.stallStepDowns += 1
      becomeFollower(term: term, leader: nil)
    } else {
      recordCommitProgress()
    }
  }
}

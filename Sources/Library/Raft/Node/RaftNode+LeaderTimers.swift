/// The leader's timers: heartbeats, check quorum, and the deadlines of commits and of a leadership transfer.
extension RaftNode {
  mutating func advanceLeadership() {
    if now >= leadership.quorumDeadline { checkQuorum() }
    guard role == .leader else { return }
    if hasLeaseHolders { superviseLeases() }
    if now >= leadership.stallDeadline { checkCommitProgress() }
    guard role == .leader else { return }
    if let transfer = leadership.transfer, now >= transfer.deadline { abortTransfer() }
    if !leadership.fleet.isEmpty, now > leadership.heartbeatDeadline { excuseRelaysAfterOwnPause() }
    if now >= leadership.fleet.deadline { dismissSilentRelays() }
    guard now >= leadership.heartbeatDeadline else { return }
    judgeOwnStorage()
    sendHeartbeats()
    transferLeadershipIfUnfit()
  }

  /// Steps down when no quorum was heard from for an election timeout (thesis, 6.2).
  private mutating func checkQuorum() {
    let deadline = quorumHeard + settings.electionTimeout.lowerBound
    if deadline <= now {
      counters.quorumStepDowns += 1
      becomeFollower(term: term, leader: nil)
    } else {
      leadership.quorumDeadline = deadline
    }
  }

  /// When a quorum was last heard from.
  var quorumHeard: Instant {
    mutating get {
      progress[id.slot].lastHeard = now
      return Instant(nanoseconds: Int64(reached { UInt64(max(0, $0[$1].lastHeard.nanoseconds)) }))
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

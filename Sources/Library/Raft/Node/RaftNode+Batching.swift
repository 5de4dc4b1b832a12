/// Defers messages so that more entries share them: see ``WaveScheduler`` and ``Thrift``.
extension RaftNode {
  /// Whether a configuration change or a change of leader is in progress. No message is deferred meanwhile.
  @inline(__always)
  private var isChangeInProgress: Bool {
    !pendingConfigurations.isEmpty || state.transfer != nil || leadership.departure != nil
  }

  /// Sends the next wave, unless it is to wait.
  @inline(__always)
  mutating func flushProposalsIfDue() {
    let isUrgent = isChangeInProgress
    if !leadership.waves.defers(unless: isUrgent, state) { flushProposals() }
  }

  /// Sends committed entries and the commit index to all members at the end of this turn, since a reader needs them.
  mutating func hurryForReader() {
    leadership.waves.hurry(at: now)
    leadership.thrift.hurry(at: now)
  }

  private var mayBeThrifty: Bool {
    !isChangeInProgress && leadership.router.isEmpty && !leadership.router.hasFallbacks
  }

  /// Sends a wave whose new entries start at `first` to the last quorum; false if it must go to all members.
  mutating func sendThriftyWave(from first: LogIndex) -> Bool {
    guard leadership.thrift.recordWave(from: first, state), mayBeThrifty else { return false }
    let owed = leadership.thrift.firstOwed ?? first
    var leavesOut = false
    for slot in peers {
      if leadership.thrift.mayDefer(from: owed, for: slot, state) { leavesOut = true } else { sendWave(to: slot) }
    }
    if leavesOut { leadership.thrift.recordDeferral(from: owed, state) }
    return true
  }

  /// Whether all of a member's missing entries are deferred until a deadline.
  @inline(__always)
  mutating func isLeftOut(_ slot: Int) -> Bool {
    guard let owed = leadership.thrift.firstOwed else { return false }
    return leadership.thrift.mayDefer(from: owed, for: slot, state) && mayBeThrifty
  }

  /// Sends a read round to the last quorum; false if it must go to all members.
  mutating func sendThriftyRound() -> Bool {
    guard leadership.thrift.recordRound(mayLeaveOut: mayBeThrifty && !isAloneInQuorum, state) else { return false }
    nextRound()
    leadership.reads.recordRound(state.round)
    for slot in peers where !leadership.thrift.isSpareForReads(slot) { sendHeartbeat(to: slot) }
    return true
  }

  /// Sends the spares the deferred entries and heartbeats that are due.
  mutating func sendOwed() {
    if leadership.thrift.releasesEntries(at: now) {
      for slot in peers { sendBacklog(to: slot) }
      // A pending wave will carry the commit index, and should not be sent in pieces.
      if !leadership.waves.isPending { broadcastAppends() }
    }
    guard leadership.thrift.releasesRound(at: now) else { return }
    // The round began after its reads arrived, however late these heartbeats are sent.
    for slot in peers where progress[slot].acknowledgedRound < state.round { sendHeartbeat(to: slot) }
  }
}

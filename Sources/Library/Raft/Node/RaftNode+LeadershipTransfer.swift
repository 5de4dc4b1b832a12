/// Leadership transfer (Raft thesis, 3.10), after a ``TransferCheck``.
extension RaftNode {
  /// Transfers leadership to `target` if it could be elected, once it has the whole log.
  ///
  /// Proposals are rejected while it catches up. The check and the transfer each abort after an election timeout. A second call
  /// replaces the target.
  public mutating func transferLeadership(to target: NodeID, at now: Instant) throws(TransferRefusal) {
    try transferLeadership(to: target, isRetiring: false, at: now)
  }

  /// If the leader `isRetiring`, it is to lose its vote next, so the target must be able to lead the other voters alone.
  package mutating func transferLeadership(to target: NodeID, isRetiring: Bool, at now: Instant) throws(TransferRefusal)
  {
    observe(now)
    guard role == .leader, fault == nil else { throw .notLeader(hint: leader) }
    guard target != id else { throw .alreadyLeader }
    guard configuration.voters.contains(target), !configuration.isWitness(target) else { throw .notVoter(target) }
    guard transferTarget != target else { throw .alreadyTransferring(to: target) }
    guard TransferCheck.hearsElectors(state) else { throw .tooFewElectors }
    var remaining = configuration.incomingHalf
    remaining.voters.removeAll { $0 == id }
    beginTransfer(to: target, among: isRetiring ? Quorum(remaining) : nil)
  }

  /// In either phase.
  var transferTarget: NodeID? { state.transfer?.target ?? leadership.transferCheck?.target }

  /// Every transfer begins here.
  mutating func beginTransfer(to target: NodeID, among voters: Quorum? = nil) {
    abortTransfer()
    leadership.transferCheck = TransferCheck(
      target: target, among: voters ?? state.quorum,
      countsLeader: !isLeaving || leadership.succession.needsLeadersVote(target, state), tolerated: ownPenalty, state)
    continueTransferCheck()
  }

  /// Called with every heartbeat, since probes can be lost.
  mutating func continueTransferCheck() {
    settleTransferCheck()
    for probe in leadership.transferCheck?.probes(state) ?? [] { send(probe, to: probe.target) }
  }

  /// Rejects a change that takes this leader's vote, until another voter has shown that it could lead without that vote.
  ///
  /// The first call starts that check, which takes two round trips. So the caller repeats it.
  package mutating func requireSuccessor(for change: ConfigurationChange) throws(ConfigurationRefusal) {
    guard role == .leader, fault == nil, votes, !plays(.removalUnchecked),
      let remaining = try? configuration.applying(change).incomingHalf, !remaining.voters.contains(id)
    else { return }
    if leadership.removalCheck?.applies(to: remaining, at: now) != true {
      leadership.removalCheck = RemovalCheck(remaining: remaining, state)
    }
    guard let check = leadership.removalCheck, !check.hasPassed(state, isFarBehind: isFarBehind) else { return }
    for probe in check.probes(state) { send(probe, to: probe.target) }
    throw .noSuccessor
  }

  mutating func onTransferProbe(_ probe: TransferProbe, from: NodeID) {
    if probe.elector == id {
      // It may not hear this leader, and so be in an earlier term.
      if probe.term >= term, !state.isStalled, !isProvisional { send(probe, to: from) }
    } else if probe.term == term, role == .leader {
      leadership.removalCheck?.record(probe)
      leadership.transferCheck?.record(probe)
      settleTransferCheck()
    } else if probe.term == term, probe.target == id, isPromotable, let leader {
      send(probe, to: from == leader ? probe.elector : leader)
    }
  }

  /// A transfer to such a member would stop the writes until it times out.
  private func isFarBehind(_ slot: Int) -> Bool {
    progress[slot].isReceivingSnapshot
      || leadership.catchUps.isCatchingUp(slot) && !leadership.succession.keepsUp(slot, state)
  }

  private mutating func settleTransferCheck() {
    guard let check = leadership.transferCheck else { return }
    switch plays(.transferUnchecked) ? .passed : check.outcome(state, isFarBehind: isFarBehind) {
    case .pending: break
    case .passed:
      leadership.transferCheck = nil
      stopWrites(for: check.target)
    case .failed:
      counters.transferChecksFailed += 1
      leadership.succession.recordFailedCheck(of: check.target)
      abortTransfer()
    }
  }

  private mutating func stopWrites(for target: NodeID) {
    state.transfer = ReplicationState.Transfer(target: target, deadline: now + settings.timeouts.leadershipTransfer)
    flushProposals()
    recallLeases()
    continueTransfer(to: target)
    sendAppend(to: target.slot, evenIfEmpty: false)
  }

  /// Tells the target to campaign as soon as it has everything and all read leases have ended.
  mutating func continueTransfer(to target: NodeID) {
    guard let transfer = state.transfer, transfer.target == target, !transfer.wasTold else { return }
    guard progress[target.slot].match == log.lastIndex, !hasLeaseHolders || plays(.transferIgnoresHolders) else {
      return
    }
    state.transfer?.wasTold = true
    // From here on the target may win at any time, even after the transfer is aborted.
    leadership.lease.timeoutNowIndex = log.lastIndex
    send(TimeoutNow(term: term, last: log.last), to: target)
  }

  mutating func abortTransfer() {
    guard let target = transferTarget else { return }
    state.transfer = nil
    leadership.transferCheck = nil
    effects.events.append(.transferAborted(target))
    leaveJointIfDue()
  }

  /// Campaigns immediately if the sender still leads and this node has its log; a late message has no effect.
  mutating func onTimeoutNow(_ message: TimeoutNow, from: NodeID) {
    guard message.term == term, role == .follower, leader == from, log.last == message.last, isPromotable,
      !isStopping
    else {
      counters.transfersOverdue += 1
      return
    }
    // It has the leader's whole log.
    isProvisional = false
    campaign(.transfer)
  }
}

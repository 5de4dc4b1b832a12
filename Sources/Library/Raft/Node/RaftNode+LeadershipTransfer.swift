/// Leadership transfer (Raft thesis, 3.10).
extension RaftNode {
  /// Transfers leadership to `target` once it has the whole log; aborts after an election timeout.
  ///
  /// Proposals are rejected in the meantime. A second call replaces the target.
  public mutating func transferLeadership(to target: NodeID, at now: Instant) throws(TransferRefusal) {
    observe(now)
    guard role == .leader, fault == nil else { throw .notLeader(hint: leader) }
    guard target != id else { throw .alreadyLeader }
    guard configuration.voters.contains(target), !configuration.isWitness(target) else { throw .notVoter(target) }
    if let transfer = state.transfer {
      if transfer.target == target { throw .alreadyTransferring(to: target) }
      abortTransfer()
    }
    beginTransfer(to: target)
  }

  mutating func beginTransfer(to target: NodeID) {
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
    guard let transfer = state.transfer else { return }
    state.transfer = nil
    effects.events.append(.transferAborted(transfer.target))
    leaveJointIfDue()
  }

  /// Campaigns immediately if the sender still leads and this node has its log; a late message has no effect.
  mutating func onTimeoutNow(_ message: TimeoutNow, from: NodeID) {
    guard message.term == term, role == .follower, leader == from, log.last == message.last, isPromotable else {
      counters.transfersOverdue += 1
      return
    }
    campaign(.transfer)
  }
}

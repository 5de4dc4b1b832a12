/// Quiescence: a host with thousands of groups stops driving idle ones, and wakes them on a request or when a leader's
/// process dies. Leases still expire meanwhile.
extension RaftNode {
  /// Whether the node is an idle leader: all members have its whole log, and it would only send heartbeats.
  package var canQuiesce: Bool {
    guard fault == nil, role == .leader, appliedIndex == log.lastIndex, writes.isSettled, leadership.reads.isEmpty,
      transferTarget == nil, !isLeaving, leadership.departure == nil, leadership.router.isEmpty, !configuration.isJoint,
      leadership.waves.deadline == .distantFuture, leadership.thrift.deadline == .distantFuture, !hasLeaseHolders
    else { return false }
    return peers.allSatisfy { progress[$0].match == log.lastIndex }
  }

  /// The last round that this leader started.
  package var currentRound: Round { state.round }

  /// Whether every member that `isConnected` has replied to a round after `round`.
  package mutating func isAcknowledged(after round: Round, by isConnected: (NodeID) -> Bool) -> Bool {
    for slot in peers where progress[slot].acknowledgedRound <= round && isConnected(NodeID(slot: slot)) {
      return false
    }
    return true
  }

  /// Whether proposals, reads or a transfer wait for the next deadline, which must then not be deferred.
  package var holdsBackRequests: Bool {
    transferDeadline != .distantFuture
      || (role == .leader && (leadership.waves.hasEntries || leadership.reads.deadline != .distantFuture))
  }

  /// Whether the node has a quiescent leader's whole log, and knows that it is committed.
  package mutating func canQuiesce(under leader: NodeID, in term: Term, with last: LogIndex) -> Bool {
    fault == nil && role == .follower && self.leader == leader && self.term == term && log.lastIndex == last
      && appliedIndex == last && writes.isSettled
  }

  /// Wakes a quiescent node.
  ///
  /// Silence during quiescence is no failure: a leader gets an election timeout to hear from a quorum, and so does a
  /// follower with `hearsLeader`, which is false if the leader's process is known to be dead.
  package mutating func wake(at now: Instant, hearsLeader: Bool) {
    guard fault == nil else { return }
    observe(now)
    counters.wakes += 1
    if role == .leader {
      for slot in peers { progress[slot].lastHeard = self.now }
      if settings.checksQuorum { leadership.quorumDeadline = self.now + settings.timeouts.response }
      leadership.heartbeatDeadline = self.now
      recordCommitProgress()
    } else {
      if hearsLeader, leader != nil { timer.stick(until: self.now + settings.timeouts.stickiness) }
      timer.restart(state)
    }
  }
}

/// Role transitions. A node's role changes only here.
extension RaftNode {
  /// Follows `leader` in `term`, which is not lower than the node's own.
  mutating func becomeFollower(term newTerm: Term, leader newLeader: NodeID?) {
    precondition(newTerm >= term, "terms never decrease")
    if role == .leader { endLeadership() }
    let isNewTerm = newTerm > term
    if isNewTerm {
      beginTerm(newTerm, vote: nil)
      // A new leader needs the offer to relay in reply to its first heartbeat, before its first probes return.
      enlistmentDeadline = .distantFuture
      fetch { fetcher, _ in fetcher.beginTerm() }
    }
    if role != .follower {
      // A leader has no timer running. A rejected candidate keeps its own (Raft paper, figure 2): restarting it on a
      // message that all candidates get at about the same time would keep them in lock-step.
      if role == .leader { timer.restart(state) }
      role = .follower
      effects.events.append(.roleChanged(.follower, term: term))
    }
    if leader != newLeader || (isNewTerm && newLeader != nil) {
      leader = newLeader
      effects.events.append(.leaderChanged(newLeader, term: term))
    }
  }

  /// Starts a pre-vote, without changing the term (thesis, 9.6).
  mutating func becomePreCandidate() {
    changeToCampaigner(.preCandidate)
    effects.events.append(.campaignStarted(.preVote, term: term.next))
  }

  /// Starts an election in the next term (thesis, 3.4).
  mutating func becomeCandidate(_ campaign: Campaign) {
    beginTerm(term.next, vote: id)
    fetch { fetcher, _ in fetcher.dropSnapshot() }
    changeToCampaigner(.candidate)
    effects.events.append(.campaignStarted(campaign, term: term))
  }

  private mutating func beginTerm(_ term: Term, vote: NodeID?) {
    (state.term, self.vote, state.writes.isHardStateDirty) = (term, vote, true)
    timer.beginTerm()
  }

  private mutating func changeToCampaigner(_ newRole: Role) {
    precondition(role != .leader, "a leader does not campaign")
    role = newRole
    fetch { fetcher, _ in fetcher.endBacklog() }
    if leader != nil {
      leader = nil
      effects.events.append(.leaderChanged(nil, term: term))
    }
    for slot in ballots.indices { ballots[slot] = .missing }
    effects.events.append(.roleChanged(newRole, term: term))
    timer.restart(state)
  }

  /// Becomes leader: probes every member, and appends a no-op to commit entries of earlier terms (thesis, 3.6.2).
  mutating func becomeLeader() {
    precondition(role == .candidate, "only a candidate wins")
    role = .leader
    leader = id
    isJoining = false
    isProvisional = false
    leadership = Leadership()
    takeoverBackoff.beginTenure(of: id, state)
    if plays(.readBeforeFirstCommit) { leadership.reads.open(at: commitIndex) }
    state.beginLeadership()
    effects.events.append(.roleChanged(.leader, term: term))
    effects.events.append(.leaderChanged(id, term: term))
    // Whatever configuration the inherited log holds must be applied before another is proposed.
    leadership.pendingConfiguration = state.termStart
    appendAsLeader(.empty)
    leadership.quorumDeadline = settings.checksQuorum ? now + settings.timeouts.response : .distantFuture
    recordCommitProgress()
    for (node, enlistment) in knownSecretaries.all(at: now) where !state.isMember(node) { enlist(node, enlistment) }
    sendHeartbeats()
  }

  /// Steps down: fails pending requests, and persists the entries appended as leader.
  private mutating func endLeadership() {
    writeUnwritten()
    while let read = leadership.reads.removeFirst() { answer(read.id, of: read.from, index: nil) }
    if let target = transferTarget, state.transfer?.wasTold != true { effects.events.append(.transferAborted(target)) }
    // Its own promise was part of every quorum that its read leases depend on.
    if let end = leadership.grantor?.latestEnd { timer.stick(until: end) }
    leadership = Leadership()
    state.endLeadership()
  }

  /// Updates the per-slot tables to match the configuration.
  mutating func rebuildMembership() {
    state.setMembers(
      configuration.members, witnesses: configuration.witnesses, quorum: mutant.quorum(of: configuration))
    while ballots.count < progress.count { ballots.append(.missing) }
    votes = configuration.isVoter(id)
  }
}

/// Role transitions. A node's role changes only here.
extension RaftNode {
  /// Follows `leader` in `term`, which is not lower than the node's own.
  mutating func becomeFollower(term newTerm: Term, leader newLeader: NodeID?) {
    precondition(newTerm >= term, "terms never decrease")
    if role == .leader { endLeadership() }
    let isNewTerm = newTerm > term
    if isNewTerm {
      term = newTerm
      vote = nil
      writes.isHardStateDirty = true
      seenRound = .zero
      // A new leader needs the offer to relay in reply to its first heartbeat, before its first probes return.
      enlistmentDeadline = .distantFuture
      endBacklogFetch()
      // The source of a delegated snapshot is the same under the next leader.
      if delegation.fetch == nil { dropStagedChunks() }
    }
    if role != .follower {
      // A leader has no timer running. A rejected candidate keeps its own (Raft paper, figure 2): restarting it on a
      // message that all candidates get at about the same time would keep them in lock-step.
      if role == .leader { restartElectionTimer() }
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
    term = term.next
    vote = id
    writes.isHardStateDirty = true
    seenRound = .zero
    dropStagedChunks()
    changeToCampaigner(.candidate)
    effects.events.append(.campaignStarted(campaign, term: term))
  }

  private mutating func changeToCampaigner(_ newRole: Role) {
    precondition(role != .leader, "a leader does not campaign")
    role = newRole
    endBacklogFetch()
    if leader != nil {
      leader = nil
      effects.events.append(.leaderChanged(nil, term: term))
    }
    for slot in ballots.indices { ballots[slot] = .missing }
    effects.events.append(.roleChanged(newRole, term: term))
    restartElectionTimer()
  }

  /// Becomes leader: probes every member, and appends a no-op to commit entries of earlier terms (thesis, 3.6.2).
  mutating func becomeLeader() {
    precondition(role == .candidate, "only a candidate wins")
    role = .leader
    leader = id
    isJoining = false
    leadership = Leadership()
    for slot in progress.indices {
      var fresh = Progress()
      fresh.isMember = progress[slot].isMember
      fresh.votes = progress[slot].votes
      fresh.next = log.lastIndex.next
      fresh.lastHeard = now
      progress[slot] = fresh
    }
    progress[id.slot].match = writes.durableIndex
    progress[id.slot].next = log.lastIndex.next
    recountAhead()
    effects.events.append(.roleChanged(.leader, term: term))
    effects.events.append(.leaderChanged(id, term: term))
    leadership.termStart = log.lastIndex.next
    // Whatever configuration the inherited log holds must be applied before another is proposed.
    leadership.pendingConfiguration = leadership.termStart
    appendAsLeader(.empty)
    leadership.quorumDeadline = settings.checksQuorum ? now + settings.electionTimeout.lowerBound : .distantFuture
    recordCommitProgress()
    hireKnownSecretaries()
    sendHeartbeats()
  }

  /// Steps down: fails pending requests, and persists the entries appended as leader.
  private mutating func endLeadership() {
    writeUnwritten()
    while !leadership.reads.isEmpty { answer(leadership.reads.removeFirst(), index: nil) }
    if let transfer = leadership.transfer, !transfer.wasTold {
      effects.events.append(.transferAborted(transfer.target))
    }
    // Its own promise was part of every quorum that its read leases depend on.
    if let end = leadership.grantor?.latestEnd { stickyUntil = max(stickyUntil, end) }
    leadership = Leadership()
    // A node that steps down drops its replication windows and slices.
    for slot in progress.indices { progress[slot].inflights.removeAll() }
  }

  /// Draws a new timeout and starts the election timer over.
  mutating func restartElectionTimer() {
    electionTimeout = random.next(in: settings.electionTimeout)
    electionDeadline = now + electionTimeout
  }

  /// Updates the per-slot tables to match the configuration.
  mutating func rebuildMembership() {
    quorum = quorumInForce
    let members = configuration.members
    let slots = max(members.last?.slot ?? 0, id.slot) + 1
    while progress.count < slots { progress.append(Progress()) }
    while ballots.count < slots { ballots.append(.missing) }
    for slot in progress.indices {
      progress[slot].isMember = false
      progress[slot].votes = false
    }
    for slot in quorum.incoming { progress[slot].votes = true }
    votes = configuration.isVoter(id)
    peers.removeAll(keepingCapacity: true)
    for member in members {
      progress[member.slot].isMember = true
      if member != id { peers.append(member.slot) }
    }
  }
}

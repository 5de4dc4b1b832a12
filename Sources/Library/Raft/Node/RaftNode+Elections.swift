/// Leader election, with pre-vote and leader stickiness.
extension RaftNode {
  /// Whether the node may campaign: it votes in the configuration in force, has applied every configuration that it
  /// knows to be committed, is not installing a snapshot, and can make its own vote durable.
  var isPromotable: Bool {
    guard !fetcher.arriving.isComplete, configuration.isVoter(id), storageCondition != .stalled else { return false }
    if let first = pendingConfigurations.first, first <= commitIndex, !plays(.campaignsUnderOldConfiguration) {
      return false
    }
    return true
  }

  mutating func onElectionTimeout() {
    let leavesItToOthers = storageCondition == .nearlyFull && !isAloneInQuorum && timer.skipsTimeout()
    if leavesItToOthers { timer.restart(state) } else { campaignIfPromotable() }
  }

  private mutating func campaignIfPromotable() {
    if isPromotable { campaign(settings.usesPreVote ? .preVote : .election) } else { timer.restart(state) }
  }

  /// Starts a campaign now, as if the election timeout had passed. Does nothing while the node has a leader.
  ///
  /// With leases, the campaign waits until any lease that this node may have granted has expired.
  public mutating func campaign(at now: Instant) {
    guard fault == nil, role == .follower, leader == nil else { return }
    observe(now)
    if settings.leasePromise > .zero, self.now < timer.stickyUntil {
      timer.expireWithStickiness()
    } else {
      campaignIfPromotable()
    }
  }

  mutating func campaign(_ campaign: Campaign) {
    switch campaign {
    case .preVote:
      becomePreCandidate()
      ballots[id.slot] = Ballot(isGranted: true, isProvisional: isProvisional)
      var request = PreVoteRequest(term: term.next, last: log.last)
      request.committed = configured
      for voter in configuration.members where voter != id && configuration.isVoter(voter) { send(request, to: voter) }
      settleBallots()
    case .election, .transfer:
      becomeCandidate(campaign)
      // The request is sent, and the node's own vote counts, only once term, vote and log are durable.
      var request = VoteRequest(term: term, last: log.last, isTransfer: campaign == .transfer)
      request.committed = configured
      for voter in configuration.members where voter != id && configuration.isVoter(voter) { send(request, to: voter) }
      flushHardState()
      if writes.isSettled { onOwnVoteDurable(in: term) } else { writes.gate(.ownVote(term)) }
    }
  }

  mutating func onOwnVoteDurable(in term: Term) {
    guard role == .candidate, self.term == term else { return }
    ballots[id.slot] = Ballot(isGranted: true, isProvisional: isProvisional)
    settleBallots()
  }

  private mutating func settleBallots() {
    switch state.quorum.outcome({ ballots[$0] }) {
    case .pending: break
    case .lost: becomeFollower(term: term, leader: nil)
    case .won:
      if role == .preCandidate { campaign(.election) } else { becomeLeader() }
    }
  }

  private mutating func count(_ ballot: Ballot, from: NodeID) {
    guard from.slot < ballots.count else { return }
    if ballots[from.slot] == .missing { ballots[from.slot] = ballot }
    settleBallots()
  }

  /// The last entry known to be committed.
  private var committed: LogPosition { LogPosition(index: commitIndex, term: log.term(at: commitIndex) ?? .zero) }

  /// The entry, or the snapshot, that brought the configuration in force.
  private var configured: LogPosition {
    state.earlierConfigurations.last.flatMap { log.position(at: $0.until) } ?? log.snapshot.last
  }

  /// Adopts a voter's commit position, if the log has that entry.
  ///
  /// Otherwise a candidate could keep requesting the vote of a removed member that is gone or has a longer log, not knowing
  /// that the removal is committed. And a promoted learner with the longest log would reject every candidate, but never campaign.
  private mutating func learnCommit(_ position: LogPosition) {
    guard role != .leader, position.index > commitIndex, log.contains(position) else { return }
    counters.commitsLearntFromVoters += 1
    advanceCommit(to: position.index)
    // Abandon a campaign under a configuration that is known to be superseded.
    if role != .follower, !isPromotable { becomeFollower(term: term, leader: nil) }
  }

  // MARK: Pre-votes

  /// Whether another candidate is ignored because a leader was heard recently (thesis, 4.2.3).
  private var isSticky: Bool { settings.checksQuorum && (role == .leader || now < timer.stickyUntil) }

  private mutating func ignoreCampaign(of candidate: NodeID) {
    counters.campaignsIgnored += 1
    if role == .follower, state.quorum.contains(candidate.slot) { ignoredCandidate = candidate }
  }

  /// Responds without changing the term, the vote or the election timer.
  mutating func onPreVoteRequest(_ message: PreVoteRequest, from: NodeID) {
    if !votes, message.last < log.last { learnCommit(message.committed) }
    guard message.term > term else {
      return send(PreVoteResponse(term: term, isGranted: false, committed: committed), to: from)
    }
    if isSticky { return ignoreCampaign(of: from) }
    let isGranted = message.last >= log.last || plays(.votesAlwaysGranted) || plays(.voteIgnoresLog)
    var response = PreVoteResponse(term: isGranted ? message.term : term, isGranted: isGranted, committed: committed)
    response.isProvisional = isProvisional
    send(response, to: from)
  }

  mutating func onPreVoteResponse(_ message: PreVoteResponse, from: NodeID) {
    learnCommit(message.committed)
    if message.isGranted {
      guard role == .preCandidate, message.term == term.next else { return }
      count(Ballot(isGranted: true, isProvisional: message.isProvisional), from: from)
    } else if message.term > term {
      becomeFollower(term: message.term, leader: nil)
    } else if role == .preCandidate, message.term == term {
      count(.refused, from: from)
    }
  }

  // MARK: Votes

  /// Votes for the first candidate of a term whose log is at least as up to date (thesis, 3.6.1).
  mutating func onVoteRequest(_ message: VoteRequest, from: NodeID) {
    if !votes, message.last < log.last { learnCommit(message.committed) }
    // Not even the term is taken from an ignored candidate, or a removed server could depose the leader. The term may
    // also have been raised by another message, which does not release this node from a lease.
    let isVoteOpen = message.term == term && vote == nil && leader == nil && !plays(.raisedTermEndsPromise)
    let needsNewVote = message.term > term || isVoteOpen
    if needsNewVote, isSticky, !message.isTransfer { return ignoreCampaign(of: from) }
    if message.term > term {
      if message.isTransfer { takeoverBackoff.recordTransfer(to: from) }
      becomeFollower(term: message.term, leader: nil)
    } else if message.term < term {
      return send(VoteResponse(term: term, isGranted: false, committed: committed), to: from)
    }
    let mayVote = vote == from || (vote == nil && leader == nil && role == .follower) || plays(.votesAlwaysGranted)
    let isUpToDate = message.last >= log.last || plays(.votesAlwaysGranted) || plays(.voteIgnoresLog)
    guard mayVote && isUpToDate else {
      return send(VoteResponse(term: term, isGranted: false, committed: committed), to: from)
    }
    if vote != from {
      vote = from
      writes.isHardStateDirty = true
    }
    // A node with a leader resets its timer only on new rounds, so that a duplicate request is no heartbeat.
    if leader == nil { timer.restart(state) }
    // The target of a transfer must not abandon its campaign for a configuration that it has yet to apply.
    var response = VoteResponse(term: term, isGranted: true, committed: message.isTransfer ? .zero : committed)
    response.isProvisional = isProvisional
    send(response, to: from)
  }

  mutating func onVoteResponse(_ message: VoteResponse, from: NodeID) {
    learnCommit(message.committed)
    if message.term > term {
      becomeFollower(term: message.term, leader: nil)
    } else if role == .candidate, message.term == term {
      count(Ballot(isGranted: message.isGranted, isProvisional: message.isProvisional), from: from)
    }
  }
}

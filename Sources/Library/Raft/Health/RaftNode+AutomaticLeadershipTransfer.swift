/// Automatic leadership transfer to a voter that is better suited to lead: see ``LeaderPenalty``.
extension RaftNode {
  /// Tells the node that its machine is about to be shut down, as after a spot notice.
  ///
  /// From now on it leads only while no voter that stays can take over.
  public mutating func prepareToLeave(at now: Instant) {
    guard fault == nil, !isLeaving else { return }
    observe(now)
    isLeaving = true
    transferLeadershipIfUnfit()
  }

  /// The fittest other voter among those that are `present`, with ties broken by match index; nil when there is none or
  /// this node is not the leader.
  package func fittestVoter(among present: (NodeID) -> Bool) -> NodeID? {
    guard role == .leader else { return nil }
    return configuration.voters.filter { $0 != id && present($0) }.min { isFitter($0.slot, than: $1.slot) }
  }

  /// Whether a member has replied to this leader within an election timeout. False for a member that never replied,
  /// although the quorum check initially counts it as alive.
  package func hasRecentReply(from member: NodeID) -> Bool {
    guard role == .leader, member.slot < progress.count, progress[member.slot].isMember else { return false }
    return progress[member.slot].acknowledgedRound > .zero && isAnswering(member.slot)
  }

  /// Transfers leadership if another voter is fitter; tried again with every heartbeat.
  mutating func transferLeadershipIfUnfit() {
    guard role == .leader, leadership.transfer == nil, leadership.departure == nil,
      leadership.automaticTransfers.isDue(at: now)
    else { return }
    let own = LeaderPenalty(
      storage: storageCondition, isSlow: leaderOutliers.isEjected(id, at: now), isLeaving: isLeaving)
    guard own != LeaderPenalty(), let successor = successor(fitterThan: own) else { return }
    if own.storage == .stalled {
      guard othersAreQuorum(where: { $0.storage != .stalled }) else { return }
    } else if own.isSlow {
      guard othersAreQuorum(where: { !$0.isSlow }) else { return }
    }
    leadership.automaticTransfers.record(successor, settings, at: now)
    if own.storage != .sound || own.isSlow { counters.storageHandovers += 1 }
    beginTransfer(to: successor)
  }

  /// Whether the other voters can elect a leader without this node, whose vote would not become durable in time.
  private func othersAreQuorum(where canVote: (LeaderPenalty) -> Bool) -> Bool {
    quorum.outcome { $0 != id.slot && isAnswering($0) && canVote(penalty(of: $0)) ? .granted : .refused } == .won
  }

  @inline(__always)
  func isAnswering(_ slot: Int) -> Bool {
    progress[slot].lastHeard + settings.electionTimeout.lowerBound > now
  }

  private func penalty(of slot: Int) -> LeaderPenalty {
    var penalty = progress[slot].handicap
    if hasSlowStorage(slot) { penalty.isSlow = true }
    return penalty
  }

  private func isFitter(_ left: Int, than right: Int) -> Bool {
    if penalty(of: left) != penalty(of: right) { return penalty(of: left) < penalty(of: right) }
    return progress[left].match > progress[right].match
  }

  /// The fittest of the voters that keep up. Those that did not take over before rank last.
  private func successor(fitterThan own: LeaderPenalty) -> NodeID? {
    let candidates = quorum.incoming.filter { slot in
      // It has the entry that began the term: it replies to this leader, and not to an earlier one.
      guard slot != id.slot, penalty(of: slot) < own, progress[slot].match >= leadership.termStart,
        case .replicate = progress[slot].state
      else { return false }
      return isAnswering(slot)
    }
    func attempts(_ slot: Int) -> Int { leadership.automaticTransfers.count(of: NodeID(UInt32(slot))) }
    let best = candidates.min { attempts($0) != attempts($1) ? attempts($0) < attempts($1) : isFitter($0, than: $1) }
    return best.map { NodeID(UInt32($0)) }
  }
}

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
      now >= leadership.nextLeadershipTransfer
    else { return }
    let own = LeaderPenalty(storage: storageCondition, isStorageSlow: isStorageSlow, isLeaving: isLeaving)
    guard own != LeaderPenalty(), let successor = successor(fitterThan: own) else { return }
    if own.storage == .stalled {
      guard othersAreQuorum(where: { $0.storage != .stalled }) else { return }
    } else if own.isStorageSlow {
      guard othersAreQuorum(where: { !$0.isStorageSlow }) else { return }
    }
    // Between two attempts the configuration can be changed, which a transfer forbids.
    leadership.nextLeadershipTransfer = now + settings.electionTimeout.upperBound * 2
    leadership.lastSuccessor = successor
    if own.storage != .sound || own.isStorageSlow { counters.storageHandovers += 1 }
    beginTransfer(to: successor)
  }

  /// Whether the other voters can elect a leader without this node, whose vote would not become durable in time.
  private func othersAreQuorum(where canVote: (LeaderPenalty) -> Bool) -> Bool {
    quorum.outcome { $0 != id.slot && isAnswering($0) && canVote(progress[$0].handicap) ? .granted : .refused } == .won
  }

  private func isAnswering(_ slot: Int) -> Bool {
    progress[slot].lastHeard + settings.electionTimeout.lowerBound > now
  }

  private func isFitter(_ left: Int, than right: Int) -> Bool {
    if progress[left].handicap != progress[right].handicap { return progress[left].handicap < progress[right].handicap }
    return progress[left].match > progress[right].match
  }

  /// The fittest of the voters that keep up. The target of the last transfer, which did not take over, ranks last.
  private func successor(fitterThan own: LeaderPenalty) -> NodeID? {
    let candidates = quorum.incoming.filter { slot in
      // It has the entry that began the term: it replies to this leader, and not to an earlier one.
      guard slot != id.slot, progress[slot].handicap < own, progress[slot].match >= leadership.termStart,
        case .replicate = progress[slot].state
      else { return false }
      return isAnswering(slot)
    }
    let asked = leadership.lastSuccessor?.slot
    let best = candidates.min { ($0 == asked) != ($1 == asked) ? $1 == asked : isFitter($0, than: $1) }
    return best.map { NodeID(UInt32($0)) }
  }
}

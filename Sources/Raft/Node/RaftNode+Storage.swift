/// Who should not lead: a member whose storage is nearly full, or stands still.
///
/// Such a leader would go on with its heartbeats and keep everybody from writing. The host says when little room is left;
/// that writes do not end the node sees by itself. Members tell their leader in their answers to heartbeats.
extension RaftNode {
  // Inlined, since a call would copy the whole node for every heartbeat.
  /// What this node's storage is good for now.
  @inline(__always)
  public var storageCondition: StorageCondition {
    // Longer than a slow disk takes, and short beside the time in which somebody would come to help.
    if writeStandstill > settings.electionTimeout.upperBound * 2 { return .stalled }
    return isStorageNearlyFull ? .nearlyFull : .sound
  }

  /// For how long no write has become durable although one is under way; zero when none is.
  public var writeStandstill: TimeSpan { writes.isSettled ? .zero : now - writes.lastProgress }

  /// Tells the node that its storage has only a reserve left, or has room again.
  ///
  /// A leader hands over at once if it can. A node that does not lead goes on as before, but lets others be elected first.
  public mutating func setStorageNearlyFull(_ isNearlyFull: Bool, at now: Instant) {
    guard fault == nil, isNearlyFull != isStorageNearlyFull else { return }
    observe(now)
    isStorageNearlyFull = isNearlyFull
    timeoutsPassed = 0
    handOverIfUnfit()
  }

  // MARK: Elections

  /// Whether the node lets an election timeout pass for others to campaign. Not for ever: they may be in no better state,
  /// or lack entries that are committed.
  mutating func leavesElectionToOthers() -> Bool {
    guard storageCondition == .nearlyFull, timeoutsPassed < 2, !isAloneInQuorum else { return false }
    timeoutsPassed += 1
    return true
  }

  // MARK: Leading

  /// Hands over if another voter's storage is better than this leader's; tried again with every heartbeat.
  mutating func handOverIfUnfit() {
    guard role == .leader, leadership.transfer == nil, leadership.departure == nil, now >= leadership.nextHandover
    else {
      return
    }
    let own = storageCondition
    guard own != .sound, own != .stalled || othersAreQuorum, let successor = successor(betterThan: own) else { return }
    // Between two attempts the configuration can be changed, which a transfer forbids.
    leadership.nextHandover = now + settings.electionTimeout.upperBound * 2
    leadership.lastSuccessor = successor
    counters.storageHandovers += 1
    beginTransfer(to: successor)
  }

  /// Whether the others can elect one of them without this node, whose vote would not become durable.
  private var othersAreQuorum: Bool {
    quorum.outcome { $0 != id.slot && isAnswering($0) && progress[$0].storage != .stalled ? .granted : .refused }
      == .won
  }

  private func isAnswering(_ slot: Int) -> Bool {
    progress[slot].lastHeard + settings.electionTimeout.lowerBound > now
  }

  /// Of the voters that keep up, the one with the best storage, and among equals the one with most of the log. Whoever was
  /// asked last and did not take over comes last.
  private func successor(betterThan own: StorageCondition) -> NodeID? {
    let candidates = quorum.incoming.filter { slot in
      // What began the term has come there: it answers this leader, and not an earlier one.
      guard slot != id.slot, progress[slot].storage < own, progress[slot].match >= leadership.termStart,
        case .replicate = progress[slot].state
      else { return false }
      return isAnswering(slot)
    }
    let best = candidates.min { left, right in
      let asked = leadership.lastSuccessor?.slot
      if (left == asked) != (right == asked) { return right == asked }
      if progress[left].storage != progress[right].storage { return progress[left].storage < progress[right].storage }
      return progress[left].match > progress[right].match
    }
    return best.map { NodeID(UInt32($0)) }
  }
}

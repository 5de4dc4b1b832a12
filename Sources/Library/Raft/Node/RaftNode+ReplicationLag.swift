/// How far members are behind their leader, for operators and traces.
extension RaftNode {
  /// Another member's replication progress; nil for non-members, and if this node is not the leader.
  public func memberProgress(of member: NodeID) -> MemberProgress? {
    guard role == .leader, member != id, member.slot < progress.count, progress[member.slot].isMember else {
      return nil
    }
    let known = progress[member.slot]
    var replication = Replication.probing
    if case .replicate = known.state { replication = .replicating }
    if let (last, received) = snapshotInTransit(to: member.slot) {
      replication = .snapshot(last: last, received: received)
    }
    return MemberProgress(
      member: member, match: known.match, next: known.next, behind: distance(to: member.slot), replication: replication)
  }

  private func distance(to slot: Int) -> Int {
    var last = progress[slot].match
    if last == .zero, case .probe = progress[slot].state { last = leadership.termStart.previous }
    if last == .zero, relay(of: slot) != nil { last = presumedDelivered(slot) }
    return log.lastIndex - last
  }

  /// Reports a member when its lag reaches twice the in-flight limit, each time it doubles, and when it has caught up.
  mutating func reportLag(of slot: Int) {
    let usual = max(1, settings.promotionLag)
    let (behind, told) = (distance(to: slot), progress[slot].toldBehind)
    if behind >= 2 * max(told, usual) {
      progress[slot].toldBehind = behind
    } else if told > 0, behind <= usual {
      progress[slot].toldBehind = 0
    } else {
      return
    }
    if let lag = memberProgress(of: NodeID(UInt32(slot))) { effects.lags.append(lag) }
  }
}

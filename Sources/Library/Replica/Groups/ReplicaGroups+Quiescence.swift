import Raft

/// Quiescence: an idle group has no timer and sends nothing.
///
/// A leader announces it with a ``QuiescenceNotice``. From then on its followers rely on their connection to the leader's process instead of
/// heartbeats, so every change of a connection wakes the groups that depend on it.
extension ReplicaGroups {
  /// How long an idle leader keeps sending heartbeats.
  package static var quiescenceDelay: TimeSpan { .seconds(1) }

  /// Handles a leader's announcement that a hosted group has quiesced.
  package mutating func receive(_ notice: QuiescenceNotice, of group: GroupID, from leader: NodeID) {
    let index = index(of: group)
    guard !groups[index].isQuiescent, connected.contains(leader) else { return }
    // Acted on at the end of the turn, after the heartbeat that came with it.
    groups[index].announced = (notice, leader)
    touch(index)
  }

  /// Reports a new connection to a node, which may replace another.
  package mutating func connectionOpened(to node: NodeID, at now: Instant) {
    connected.insert(node)
    guard !runs(.ignoresReconnect) else { return }
    // The node may have restarted, and forgotten its leader and commit index. A learner never campaigns, so it cannot ask.
    for index in groups.indices where groups[index].server.pointee.leader == id {
      groups[index].idle = nil
      if groups[index].server.pointee.otherMembers.contains(node) { wake(index, at: now) }
    }
  }

  /// Reports that the last connection to a node closed: the groups that it leads need a new leader unless it
  /// reconnects.
  package mutating func connectionLost(to node: NodeID, at now: Instant) {
    connected.remove(node)
    guard !runs(.ignoresLostLeader) else { return }
    for index in groups.indices where groups[index].announced?.leader == node {
      groups[index].announced = nil
      wake(index, at: now, hearsLeader: false)
    }
  }

  mutating func wake(_ index: Int, at now: Instant, hearsLeader: Bool = true) {
    guard groups[index].isQuiescent else { return }
    groups[index].isQuiescent = false
    groups[index].server.pointee.wake(at: now, hearsLeader: hearsLeader)
    touch(index)
  }

  /// Quiesces a group at the end of its turn if possible, and returns whether it is quiescent.
  mutating func quiesceIfIdle(_ index: Int, at now: Instant) -> Bool {
    let server = groups[index].server
    // The announcement stays valid after local input, such as a local read: the leader does not see that input and
    // sends no heartbeats, so a follower that stayed awake would campaign.
    if let (notice, leader) = groups[index].announced,
      server.pointee.canQuiesce(under: leader, in: notice.term, with: notice.last)
    {
      groups[index].isQuiescent = true
      return true
    }
    guard server.pointee.canQuiesce || (runs(.quiescesWithLaggingMember) && server.pointee.leader == id) else {
      groups[index].idle = nil
      return false
    }
    let idle = groups[index].idle ?? (since: now, round: server.pointee.currentRound)
    groups[index].idle = idle
    guard now - idle.since >= Self.quiescenceDelay else { return false }
    // A member that replied to a later round knows the leader and the commit index. Others are woken when they reconnect.
    let connected = connected
    guard
      server.pointee.isAcknowledged(after: idle.round, by: { connected.contains($0) }) || runs(.quiescesUnacknowledged)
    else { return false }
    groups[index].idle = nil
    groups[index].isQuiescent = true
    let notice = QuiescenceNotice(term: server.pointee.term, last: server.pointee.lastIndex)
    for member in server.pointee.otherMembers { effects.quiescenceNotices.append((group(at: index), member, notice)) }
    return true
  }
}

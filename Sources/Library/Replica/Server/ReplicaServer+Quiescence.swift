import Raft

/// Quiescence, for hosts of many servers; see `RaftNode.canQuiesce`. The queries are mutating, since a getter that is not
/// inlined copies the whole server.
extension ReplicaServer {
  /// Whether the server is the leader and is idle until the next request.
  package var canQuiesce: Bool {
    mutating get {
      writes.count == 0 && reads.count == 0 && !isSavingSnapshot && !isRestoring && node.canQuiesce
    }
  }

  /// Whether the server follows a quiescent leader and is fully caught up.
  package mutating func canQuiesce(under leader: NodeID, in term: Term, with last: LogIndex) -> Bool {
    reads.count == 0 && !isSavingSnapshot && !isRestoring && node.canQuiesce(under: leader, in: term, with: last)
  }

  /// Wakes a quiescent server, and tells it whether its leader's process is connected.
  package mutating func wake(at now: Instant, hearsLeader: Bool) {
    node.wake(at: now, hearsLeader: hearsLeader)
  }

  /// The last round that this leader started.
  var currentRound: Round { mutating get { node.currentRound } }

  /// Whether every member that `isConnected` has replied to a round after `round`.
  mutating func isAcknowledged(after round: Round, by isConnected: (NodeID) -> Bool) -> Bool {
    node.isAcknowledged(after: round, by: isConnected)
  }

  /// Whether clients are waiting for the next deadline, in which case it must not be delayed.
  package var holdsBackRequests: Bool { mutating get { node.holdsBackRequests } }
  /// The leader, as far as the server knows.
  package var leader: NodeID? { mutating get { node.leader } }
  package var term: Term { mutating get { node.term } }
  /// The last log index.
  package var lastIndex: LogIndex { mutating get { node.lastPosition.index } }
  /// The best other voter to transfer leadership to; nil if there is none or this server is not the leader.
  package mutating func successor(among present: (NodeID) -> Bool) -> NodeID? { node.successors.first(where: present) }

  /// All members but this one.
  package var otherMembers: [NodeID] {
    mutating get { node.configuration.members.filter { $0 != node.id } }
  }
}

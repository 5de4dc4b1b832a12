import Raft

/// A request from the key mover to a group's leader. The response is a ``ClientReply``.
package struct ShardRequest: Hashable, Sendable {
  /// The mover's client ID, which no client of the store uses.
  package var mover: ClientID
  /// Numbers the mover's requests; a retry has a new number.
  package var sequence: SequenceNumber
  /// The requested action.
  package var order: Order

  /// The actions that a mover can request.
  package enum Order: Hashable, Sendable {
    /// Commits a command and replies with its result.
    case commit(ShardCommand)
    /// Fetches a part of the keys that the group set aside for another group.
    case collect(part: Int, for: GroupID, by: RoutingVersion)
  }

  package init(mover: ClientID, sequence: SequenceNumber, order: Order) {
    self.mover = mover
    self.sequence = sequence
    self.order = order
  }
}

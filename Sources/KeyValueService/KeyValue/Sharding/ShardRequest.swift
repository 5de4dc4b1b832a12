import Raft

/// A request from the key mover to a group's leader. The response is a ``ClientReply``.
package struct ShardRequest: Hashable, Sendable {
  /// Who asks; no client of the store has this name.
  package var mover: ClientID
  /// Numbers the mover's requests; a retry has a new number.
  package var sequence: SequenceNumber
  /// What is asked.
  package var order: Order

  /// What can be asked.
  package enum Order: Hashable, Sendable {
    /// Commits a command and answers what it did.
    case commit(ShardCommand)
    /// Shows a part of what the group set aside for another one.
    case collect(part: Int, for: GroupID, by: RoutingVersion)
  }

  /// Makes a request.
  package init(mover: ClientID, sequence: SequenceNumber, order: Order) {
    self.mover = mover
    self.sequence = sequence
    self.order = order
  }
}

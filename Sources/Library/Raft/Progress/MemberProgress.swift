/// The leader's replication mode for a member.
public enum Replication: Sendable, Hashable {
  /// One message at a time, until the leader finds where the logs match, or while the member is unresponsive.
  case probing
  /// Entries are pipelined.
  case replicating
  /// A snapshot that ends at `last` is being sent, and `received` bytes of it have arrived.
  case snapshot(last: LogIndex, received: Int)
}

/// A member's replication progress, as known to its leader.
public struct MemberProgress: Sendable, Hashable {
  /// The member.
  public var member: NodeID
  /// The last entry known to be durable there.
  public var match: LogIndex
  /// The next entry to send.
  public var next: LogIndex
  /// How many entries of the leader's log the member is missing. If it has not responded in this term, only entries of
  /// this term are counted.
  public var behind: Int
  /// The replication mode.
  public var replication: Replication
}

/// One batch for all followers that a secretary serves, so that an entry crosses the leader's network interface once
/// per secretary instead of once per follower (elastic Raft, 4.2).
///
/// All of its content comes from the leader. The secretary slices it into one ordinary ``AppendEntries`` per target.
public struct RelayAppend: Sendable, Hashable {
  /// The batch as the leader would send it to the target that lags most. The secretary only slices it.
  public var append: AppendEntries
  /// The incarnation of the addressed secretary. Any other incarnation drops the batch.
  public var incarnation: Incarnation
  /// The sequence number of the leader's assignment. A batch with a lower number than one already seen has outdated
  /// targets.
  public var assignment: UInt32
  /// The followers to relay to, each with its first index.
  public var targets: [RelayTarget]
  /// The batch's origin, if the sender is a member that passes it down a relay tree.
  package var leader: NodeID?

  /// Creates the message.
  public init(append: AppendEntries, incarnation: Incarnation, assignment: UInt32, targets: [RelayTarget]) {
    self.append = append
    self.incarnation = incarnation
    self.assignment = assignment
    self.targets = targets
  }
}

/// A follower and the first entry of a batch that it is missing.
public struct RelayTarget: Sendable, Hashable {
  /// The follower.
  public var node: NodeID
  /// The first entry that it is to be sent.
  public var next: LogIndex
  /// In a relay tree, how many of the following targets get the batch through this one.
  package var descendants: UInt16 = 0

  /// Creates a target.
  public init(node: NodeID, next: LogIndex) {
    self.node = node
    self.next = next
  }
}

/// Tells the leader why a batch will not reach followers. Advisory: correctness does not depend on it.
public struct RelayNotice: Sendable, Hashable {
  /// The term of the batch.
  public var term: Term
  /// The incarnation of the secretary.
  public var incarnation: Incarnation
  /// What happened.
  public var reason: Reason

  /// Why a batch will not reach followers.
  public enum Reason: Sendable, Hashable {
    /// A target's next entry is not in the batch.
    case gap(NodeID)
    /// Batches arrived faster than they could be relayed, and the oldest were dropped.
    case overloaded
  }

  /// Creates the message.
  public init(term: Term, incarnation: Incarnation, reason: Reason) {
    self.term = term
    self.incarnation = incarnation
    self.reason = reason
  }
}

/// Followers' responses that a secretary relays to the leader in one message, unmodified and never aggregated.
public struct CarriedResponses: Sendable, Hashable {
  /// The responses as their senders addressed them.
  public var envelopes: [Envelope]

  /// Creates the message.
  public init(envelopes: [Envelope]) { self.envelopes = envelopes }
}

extension AppendEntries {
  /// The entries from `next` on, with the same term, round and commit index; nil unless `next` is in the batch or
  /// directly follows it.
  @inline(__always)
  func suffix(from next: LogIndex) -> AppendEntries? {
    guard next > previous.index, next <= lastIndex.next else { return nil }
    var append = self
    let skipped = next - previous.index - 1
    if skipped > 0 {
      append.previous = LogPosition(index: next.previous, term: entries[skipped - 1].term)
      append.entries = Array(entries[skipped...])
    }
    return append
  }
}

extension RelayAppend: Announcement { var wrapped: Message { .relayAppend(self) } }

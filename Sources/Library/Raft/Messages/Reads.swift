/// The ID of a batch of reads that share one read index. The requester never reuses one, not even after a restart.
@frozen
public struct ReadID: Hashable, Sendable {
  /// The raw value.
  public var rawValue: UInt64

  /// Creates an ID from a raw value.
  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Asks the leader for an index that reads at the sender must wait for (Raft thesis, 6.4).
public struct ReadIndexRequest: Sendable, Hashable {
  /// The sender's term.
  public var term: Term
  /// The batch of reads.
  public var id: ReadID
  /// If set, the message is about a read lease and asks for no index.
  package var lease: HolderMessage?

  /// Creates the message.
  public init(term: Term, id: ReadID) {
    self.term = term
    self.id = id
  }
}

/// The response with the read index. A node that has applied up to that index may serve the batch.
public struct ReadIndexResponse: Sendable, Hashable {
  /// The leader's term.
  public var term: Term
  /// The batch of reads.
  public var id: ReadID
  /// The index to wait for; nil if the leader cannot confirm it and the request must be retried.
  public var index: LogIndex?
  /// If set, the message is about a read lease and answers no request.
  package var lease: GrantorMessage?

  /// Creates the message.
  public init(term: Term, id: ReadID, index: LogIndex?) {
    self.term = term
    self.id = id
    self.index = index
  }
}

/// Requests a voter's log position. The responses of a quorum determine a read index (Charapko et al., "Linearizable
/// quorum reads in Paxos", 2019).
public struct QuorumReadRequest: Sendable, Hashable {
  /// The batch of reads.
  public var id: ReadID

  /// Creates the message.
  public init(id: ReadID) { self.id = id }
}

/// A voter's response to a quorum read.
public struct QuorumReadResponse: Sendable, Hashable {
  /// The batch of reads.
  public var id: ReadID
  /// The voter's term, an upper bound on the term of any entry that it acknowledged.
  public var term: Term
  /// The end of the voter's log, which includes every entry that it acknowledged.
  public var last: LogIndex
  /// The sender's current configuration, provided that the sender is a voter in it, it is not joint, and the log holds
  /// no other. Otherwise nil, and the response does not count.
  public var configuration: Configuration?

  /// Creates the message.
  public init(id: ReadID, term: Term, last: LogIndex, configuration: Configuration?) {
    self.id = id
    self.term = term
    self.last = last
    self.configuration = configuration
  }
}

extension QuorumReadRequest: Announcement { var wrapped: Message { .quorumReadRequest(self) } }
extension QuorumReadResponse: Announcement { var wrapped: Message { .quorumReadResponse(self) } }
extension ReadIndexRequest: Announcement { var wrapped: Message { .readIndexRequest(self) } }
extension ReadIndexResponse: Announcement { var wrapped: Message { .readIndexResponse(self) } }

/// A message with its sender and recipient within one group.
@frozen
public struct Envelope: Sendable, Hashable {
  /// The originator of the message.
  public var from: NodeID
  /// The final recipient.
  public var to: NodeID
  /// The message.
  public var message: Message
  /// The secretary's ID, or a sentinel: an optional would enlarge every envelope.
  @usableFromInline var relay: UInt32

  /// The secretary that relays the envelope, if any. It acts as part of the network and adds nothing of its own.
  @inlinable
  public var via: NodeID? { relay == UInt32.max ? nil : NodeID(relay) }

  /// Creates an envelope.
  @inlinable
  public init(from: NodeID, to: NodeID, message: Message, via: NodeID? = nil) {
    self.from = from
    self.to = to
    self.message = message
    relay = via?.rawValue ?? UInt32.max
  }

  /// The node that transmits the envelope: the secretary, if it relays it from a leader.
  @inlinable
  public var sender: NodeID {
    guard let via else { return from }
    if case .appendEntries = message { return via }
    return from
  }

  /// The next hop: the secretary, if it is to relay the envelope to a leader.
  @inlinable
  public var receiver: NodeID {
    guard let via else { return to }
    if case .appendEntries = message { return to }
    return via
  }
}

/// All messages between the members of a group and its fleet, with one type per message.
@frozen
public enum Message: Sendable, Hashable {
  case preVoteRequest(PreVoteRequest)
  case preVoteResponse(PreVoteResponse)
  case voteRequest(VoteRequest)
  case voteResponse(VoteResponse)
  case appendEntries(AppendEntries)
  case appendAccepted(AppendAccepted)
  case appendRejected(AppendRejected)
  case heartbeat(Heartbeat)
  case heartbeatResponse(HeartbeatResponse)
  case installSnapshot(InstallSnapshot)
  case snapshotReceived(SnapshotReceived)
  case timeoutNow(TimeoutNow)
  case readIndexRequest(ReadIndexRequest)
  case readIndexResponse(ReadIndexResponse)
  /// Boxed, like `carriedResponses`, so that it does not enlarge the frequent messages.
  indirect case relayAppend(RelayAppend)
  case relayNotice(RelayNotice)
  case carriedResponses(CarriedResponses)
  /// Boxed, because it is large and rare.
  indirect case enlistment(Enlistment)
  case enlistmentAnswer(EnlistmentAnswer)
  case feedRequest(FeedRequest)
  case feedEntries(FeedEntries)
  case feedSnapshot(FeedSnapshot)
  case feedRefusal(FeedRefusal)
  case quorumReadRequest(QuorumReadRequest)
  /// Boxed, because it carries a configuration and is rare.
  indirect case quorumReadResponse(QuorumReadResponse)
}

extension Message {
  /// Whether the host should send the message ahead of others in the same queue, because it is small and time-critical.
  ///
  /// Other messages keep their order. That includes an append without entries, which probes whether earlier appends
  /// arrived.
  @inlinable
  public var isUrgent: Bool {
    switch self {
    case .preVoteRequest, .preVoteResponse, .voteRequest, .voteResponse, .appendAccepted, .appendRejected, .heartbeat,
      .heartbeatResponse, .snapshotReceived, .timeoutNow, .readIndexRequest, .readIndexResponse, .relayNotice,
      .carriedResponses, .enlistment, .enlistmentAnswer, .feedRequest, .quorumReadRequest, .quorumReadResponse:
      true
    case .appendEntries, .installSnapshot, .relayAppend, .feedEntries, .feedSnapshot, .feedRefusal: false
    }
  }
}

/// A message that does not depend on durable state, so it may be sent before its sender's writes are durable.
protocol Announcement {
  var wrapped: Message { get }
}

/// A message that depends on the sender's durable state, so it is sent only after all earlier writes are durable.
///
/// These are votes, acknowledgements, and also vote requests: a candidate that advertised entries it could still lose
/// would be elected for a log it no longer has.
protocol DurablePromise {
  var wrapped: Message { get }
}

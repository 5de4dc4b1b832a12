/// All messages between the members of a group and its fleet, with one type per message.
///
/// A new message needs a line in each of the four lists in this file, and a handler.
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
  case leaseRequest(LeaseRequest)
  case leaseGrant(LeaseGrant)
  case leaseRelease(LeaseRelease)
  case leaseRecall(LeaseRecall)
  case invalidation(Invalidation)
  case invalidationAck(InvalidationAck)
  case relayOffer(RelayOffer)
  case feedCancel(FeedCancel)
  case feedKeepAlive(FeedKeepAlive)
  case delegateBusy(DelegateBusy)
  case leaderQuery(LeaderQuery)
  case leaderReply(LeaderReply)
  case transferProbe(TransferProbe)

  @inline(__always)
  func accept<Visitor: MessageVisitor>(_ visitor: inout Visitor) -> Visitor.Result {
    switch self {
    case .preVoteRequest(let body): visitor.visit(body)
    case .preVoteResponse(let body): visitor.visit(body)
    case .voteRequest(let body): visitor.visit(body)
    case .voteResponse(let body): visitor.visit(body)
    case .appendEntries(let body): visitor.visit(body)
    case .appendAccepted(let body): visitor.visit(body)
    case .appendRejected(let body): visitor.visit(body)
    case .heartbeat(let body): visitor.visit(body)
    case .heartbeatResponse(let body): visitor.visit(body)
    case .installSnapshot(let body): visitor.visit(body)
    case .snapshotReceived(let body): visitor.visit(body)
    case .timeoutNow(let body): visitor.visit(body)
    case .readIndexRequest(let body): visitor.visit(body)
    case .readIndexResponse(let body): visitor.visit(body)
    case .relayAppend(let body): visitor.visit(body)
    case .relayNotice(let body): visitor.visit(body)
    case .carriedResponses(let body): visitor.visit(body)
    case .enlistment(let body): visitor.visit(body)
    case .enlistmentAnswer(let body): visitor.visit(body)
    case .feedRequest(let body): visitor.visit(body)
    case .feedEntries(let body): visitor.visit(body)
    case .feedSnapshot(let body): visitor.visit(body)
    case .feedRefusal(let body): visitor.visit(body)
    case .quorumReadRequest(let body): visitor.visit(body)
    case .quorumReadResponse(let body): visitor.visit(body)
    case .leaseRequest(let body): visitor.visit(body)
    case .leaseGrant(let body): visitor.visit(body)
    case .leaseRelease(let body): visitor.visit(body)
    case .leaseRecall(let body): visitor.visit(body)
    case .invalidation(let body): visitor.visit(body)
    case .invalidationAck(let body): visitor.visit(body)
    case .relayOffer(let body): visitor.visit(body)
    case .feedCancel(let body): visitor.visit(body)
    case .feedKeepAlive(let body): visitor.visit(body)
    case .delegateBusy(let body): visitor.visit(body)
    case .leaderQuery(let body): visitor.visit(body)
    case .leaderReply(let body): visitor.visit(body)
    case .transferProbe(let body): visitor.visit(body)
    }
  }

  @inline(__always)
  init(_ kind: FrameKind, from reader: inout WireReader) throws(WireError) {
    switch kind {
    case .preVoteRequest: self = try PreVoteRequest(from: &reader).wrapped
    case .preVoteResponse: self = try PreVoteResponse(from: &reader).wrapped
    case .voteRequest: self = try VoteRequest(from: &reader).wrapped
    case .voteResponse: self = try VoteResponse(from: &reader).wrapped
    case .appendEntries: self = try AppendEntries(from: &reader).wrapped
    case .appendAccepted: self = try AppendAccepted(from: &reader).wrapped
    case .appendRejected: self = try AppendRejected(from: &reader).wrapped
    case .heartbeat: self = try Heartbeat(from: &reader).wrapped
    case .heartbeatResponse: self = try HeartbeatResponse(from: &reader).wrapped
    case .installSnapshot: self = try InstallSnapshot(from: &reader).wrapped
    case .snapshotReceived: self = try SnapshotReceived(from: &reader).wrapped
    case .timeoutNow: self = try TimeoutNow(from: &reader).wrapped
    case .readIndexRequest: self = try ReadIndexRequest(from: &reader).wrapped
    case .readIndexResponse: self = try ReadIndexResponse(from: &reader).wrapped
    case .relayAppend: self = try RelayAppend(from: &reader).wrapped
    case .relayNotice: self = try RelayNotice(from: &reader).wrapped
    case .carriedResponses: self = try CarriedResponses(from: &reader).wrapped
    case .enlistment: self = try Enlistment(from: &reader).wrapped
    case .enlistmentAnswer: self = try EnlistmentAnswer(from: &reader).wrapped
    case .feedRequest: self = try FeedRequest(from: &reader).wrapped
    case .feedEntries: self = try FeedEntries(from: &reader).wrapped
    case .feedSnapshot: self = try FeedSnapshot(from: &reader).wrapped
    case .feedRefusal: self = try FeedRefusal(from: &reader).wrapped
    case .quorumReadRequest: self = try QuorumReadRequest(from: &reader).wrapped
    case .quorumReadResponse: self = try QuorumReadResponse(from: &reader).wrapped
    case .leaseRequest: self = try LeaseRequest(from: &reader).wrapped
    case .leaseGrant: self = try LeaseGrant(from: &reader).wrapped
    case .leaseRelease: self = try LeaseRelease(from: &reader).wrapped
    case .leaseRecall: self = try LeaseRecall(from: &reader).wrapped
    case .invalidation: self = try Invalidation(from: &reader).wrapped
    case .invalidationAck: self = try InvalidationAck(from: &reader).wrapped
    case .relayOffer: self = try RelayOffer(from: &reader).wrapped
    case .feedCancel: self = try FeedCancel(from: &reader).wrapped
    case .feedKeepAlive: self = try FeedKeepAlive(from: &reader).wrapped
    case .delegateBusy: self = try DelegateBusy(from: &reader).wrapped
    case .leaderQuery: self = try LeaderQuery(from: &reader).wrapped
    case .leaderReply: self = try LeaderReply(from: &reader).wrapped
    case .transferProbe: self = try TransferProbe(from: &reader).wrapped
    case .hello, .helloReply, .ping, .pong, .rest, .clientRequest, .shardRequest, .clientReply, .adminRequest,
      .adminReply:
      throw reader.error(.unknownValue(.kind, found: UInt64(kind.rawValue)))
    }
  }
}

/// The type of a frame's body. The raw value is the byte on the wire.
package enum FrameKind: UInt8, Hashable, Sendable, CaseIterable {
  // Between hosts, clients and administrators. The core never sees these.
  case hello = 0x01
  case helloReply = 0x02
  case ping = 0x03
  case pong = 0x04
  case rest = 0x05
  case clientRequest = 0x10
  case shardRequest = 0x11
  case clientReply = 0x12
  case adminRequest = 0x18
  case adminReply = 0x19

  // One for each case of `Message`.
  case preVoteRequest = 0x20
  case preVoteResponse = 0x21
  case voteRequest = 0x22
  case voteResponse = 0x23
  case appendEntries = 0x24
  case appendAccepted = 0x25
  case appendRejected = 0x26
  case heartbeat = 0x27
  case heartbeatResponse = 0x28
  case installSnapshot = 0x29
  case snapshotReceived = 0x2A
  case timeoutNow = 0x2B
  case readIndexRequest = 0x2C
  case readIndexResponse = 0x2D
  case relayAppend = 0x2E
  case relayNotice = 0x2F
  case carriedResponses = 0x30
  case enlistment = 0x31
  case enlistmentAnswer = 0x32
  case feedRequest = 0x33
  case feedEntries = 0x34
  case feedSnapshot = 0x35
  case feedRefusal = 0x36
  case quorumReadRequest = 0x37
  case quorumReadResponse = 0x38
  case leaseRequest = 0x39
  case leaseGrant = 0x3A
  case leaseRelease = 0x3B
  case leaseRecall = 0x3C
  case invalidation = 0x3D
  case invalidationAck = 0x3E
  case relayOffer = 0x3F
  case feedCancel = 0x40
  case feedKeepAlive = 0x41
  case delegateBusy = 0x42
  case leaderQuery = 0x43
  case leaderReply = 0x44
  case transferProbe = 0x45
}

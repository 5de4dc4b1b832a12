/// The type of a frame's body. The raw value is the byte on the wire, and is never reused.
package enum FrameKind: UInt8, Hashable, Sendable, CaseIterable {
  /// The opener's handshake: ``Hello``.
  case hello = 0x01
  /// The handshake reply: ``HelloReply``.
  case helloReply = 0x02
  /// A keepalive: ``Ping``.
  case ping = 0x03
  /// Its reply: ``Pong``.
  case pong = 0x04
  /// Announces that a group has quiesced: ``QuiescenceNotice``.
  case rest = 0x05

  /// A client's request.
  case clientRequest = 0x10
  /// A request that moves shards between groups.
  case shardRequest = 0x11
  /// The reply to either.
  case clientReply = 0x12

  /// An administrator's request: ``AdminRequest``.
  case adminRequest = 0x18
  /// The reply: ``AdminReply``.
  case adminReply = 0x19

  // Raft messages between members and their fleet, one kind for each case of `Message`.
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

  /// Whether the body depends on the replicated state.
  package var isClientFrame: Bool { self == .clientRequest || self == .shardRequest || self == .clientReply }

  /// Whether the body is an `Envelope` with a message of the protocol.
  package var isMessage: Bool { rawValue >= FrameKind.preVoteRequest.rawValue }
}

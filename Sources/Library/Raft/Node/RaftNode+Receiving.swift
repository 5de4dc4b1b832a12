/// Message validation and dispatch. The most frequent messages are matched only once.
extension RaftNode {
  /// Processes a message from another member.
  ///
  /// Invalid messages (addressed to another node, sent by this node, or with out-of-range numbers) are dropped. If the
  /// host no longer needs the message, ``receive(consuming:at:)`` is faster.
  public mutating func receive(_ envelope: Envelope, at now: Instant) {
    guard admits(from: envelope.from, to: envelope.to) else { return drop(envelope) }
    switch envelope.message {
    case .appendEntries(let message): dispatch(message, from: envelope.from, via: envelope.via, at: now)
    case .appendAccepted(let ack): if observe(now, if: ack.isPlausible) { onAppendAccepted(ack, from: envelope.from) }
    case .heartbeat(let beat): if observe(now, if: beat.isPlausible) { onHeartbeat(beat, from: envelope.from) }
    case .heartbeatResponse(let reply):
      if observe(now, if: reply.isPlausible) { onHeartbeatResponse(reply, from: envelope.from) }
    default: dispatchRare(envelope, at: now)
    }
  }

  /// Like ``receive(_:at:)``, but consumes the message. Its entries move into the log, which avoids ARC traffic.
  public mutating func receive(consuming envelope: consuming Envelope, at now: Instant) {
    // Duplicated on purpose: calling the other overload, or a shared helper, would copy the message.
    guard admits(from: envelope.from, to: envelope.to) else { return drop(envelope) }
    switch envelope.message {
    case .appendEntries(let message): dispatch(message, from: envelope.from, via: envelope.via, at: now)
    case .appendAccepted(let ack): if observe(now, if: ack.isPlausible) { onAppendAccepted(ack, from: envelope.from) }
    case .heartbeat(let beat): if observe(now, if: beat.isPlausible) { onHeartbeat(beat, from: envelope.from) }
    case .heartbeatResponse(let reply):
      if observe(now, if: reply.isPlausible) { onHeartbeatResponse(reply, from: envelope.from) }
    default: dispatchRare(envelope, at: now)
    }
  }

  @inline(__always)
  func admits(from: NodeID, to: NodeID) -> Bool {
    fault == nil && to == id && from != id && from <= NodeID.largest
  }

  /// Does nothing, except under a mutant.
  @inline(never)
  private mutating func drop(_ envelope: Envelope) {
    #if Mutants
      if fault == nil, envelope.to == id, envelope.from == id, envelope.message.isPlausible {
        acceptOwnBatch(envelope)
      }
    #endif
  }

  // Not inlined: entries are moved only by a call that is the last use of their message.
  @inline(never)
  private mutating func dispatch(
    _ message: consuming AppendEntries, from: NodeID, via secretary: NodeID?, at now: Instant
  ) {
    guard let scan = message.scan else { return }
    observe(now)
    onAppendEntries(message, scan, from: from, via: secretary)
  }

  @inline(__always)
  private mutating func observe(_ now: Instant, if isPlausible: Bool) -> Bool {
    if isPlausible { observe(now) }
    return isPlausible
  }

  @inline(never)
  private mutating func dispatchRare(_ envelope: Envelope, at now: Instant) {
    guard observe(now, if: envelope.message.isPlausible) else { return }
    let from = envelope.from
    switch envelope.message {
    case .appendRejected(let message): onAppendRejected(message, from: from)
    case .preVoteRequest(let message): onPreVoteRequest(message, from: from)
    case .preVoteResponse(let message): onPreVoteResponse(message, from: from)
    case .voteRequest(let message): onVoteRequest(message, from: from)
    case .voteResponse(let message): onVoteResponse(message, from: from)
    case .installSnapshot(let message): onInstallSnapshot(message, from: from)
    case .snapshotReceived(let message): onSnapshotReceived(message, from: from)
    case .timeoutNow(let message): onTimeoutNow(message, from: from)
    case .transferProbe(let message): onTransferProbe(message, from: from)
    case .readIndexRequest(let message): onReadIndexRequest(message, from: from)
    case .readIndexResponse(let message): onReadIndexResponse(message, from: from)
    case .enlistment(let message): onEnlistment(message, from: from)
    case .relayAppend(let message): onRelayAppend(message, from: from)
    case .relayNotice(let message): onRelayNotice(message, from: from)
    case .carriedResponses(let message): onCarriedResponses(message)
    case .feedRequest(let message): onFeedRequest(message, from: from)
    case .feedSnapshot(let message): onFetchedChunk(message, from: from)
    case .feedEntries(let message): onFetchedEntries(message, from: from)
    case .feedRefusal(let message): fetch { fetcher, _ in fetcher.receive(message, from: from) }
    case .feedKeepAlive(let message): fetcher.receive(message, from: from)
    case .delegateBusy(let message): onDelegateBusy(message, from: from)
    case .leaderQuery: send(LeaderReply(term: term, leader: leader), to: from)
    case .quorumReadRequest(let message): if !isProvisional { onQuorumReadRequest(message, from: from) }
    case .feedCancel(let message): onFeedCancel(message, from: from)
    case .relayOffer(let message): onRelayOffer(message, from: from)
    case .leaseRequest(let message): onLeaseRequest(message, from: from)
    case .leaseRelease(let message): onLeaseRelease(message, from: from)
    case .invalidationAck(let message): onInvalidationAck(message, from: from)
    case .appendEntries, .appendAccepted, .heartbeat, .heartbeatResponse: break
    // For secretaries, observers and the host's `LeaseHolder`.
    case .enlistmentAnswer, .quorumReadResponse, .leaderReply, .leaseGrant, .leaseRecall, .invalidation: break
    }
  }
}

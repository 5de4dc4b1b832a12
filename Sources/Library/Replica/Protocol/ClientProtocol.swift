import Raft

/// How fresh a read must be.
package enum ReadConsistency: String, Hashable, Sendable, CaseIterable {
  /// Reflects every operation that completed before the read began (thesis, 6.4).
  case linearizable
  /// Reflects every operation that completed more than ``ReplicaSettings/boundedAge`` ago.
  case bounded
  /// Reads the state of the server that is asked, however stale.
  case local
}

/// A client's request to a server.
package struct ReplicaRequest<State: ReplicatedState>: Hashable, Sendable {
  /// The client that sent it.
  package var client: ClientID
  /// Its sequence number; a retry repeats it.
  package var sequence: SequenceNumber
  package var operation: State.Input
  /// The consistency level of a read; ignored for writes.
  package var consistency: ReadConsistency

  package init(client: ClientID, sequence: SequenceNumber, operation: State.Input, consistency: ReadConsistency) {
    self.client = client
    self.sequence = sequence
    self.operation = operation
    self.consistency = consistency
  }

  /// A request without a session, which is not deduplicated.
  package init(sessionless operation: State.Input, consistency: ReadConsistency) {
    self.init(client: .sessionless, sequence: SequenceNumber(0), operation: operation, consistency: consistency)
  }
}

/// A server's reply to a client.
package struct ReplicaReply<State: ReplicatedState>: Hashable, Sendable {
  /// The client of the request.
  package var client: ClientID
  /// The sequence number of the request.
  package var sequence: SequenceNumber
  package var outcome: Outcome
  /// The server's role when it replied.
  package var role: Responder
  /// The server and its host each raise it to the delay in their queues.
  package var queueing = QueueingDelay()

  /// The outcome of a request.
  package enum Outcome: Hashable, Sendable {
    /// The operation took effect once, and this is its result.
    case done(State.Output)
    /// The server is not the leader and did nothing; retry at the named server, if there is one.
    case redirect(to: NodeID?)
    /// The server's group no longer owns the data and did nothing; retry at the group that this routing names.
    indirect case moved(State.Router)
    /// The server did nothing and cannot accept the request now; retry later.
    case busy
    /// The server did nothing, since the request would queue for too long; wait at least this long before retrying.
    case overloaded(retryAfter: TimeSpan)
    /// The server did nothing now, because the session has expired: whether an earlier attempt took effect is unknown.
    /// The client continues with sequence numbers above this one.
    case sessionExpired(above: SequenceNumber)
    /// A group's reply to a request that moves shards.
    indirect case sharded(State.ShardReply)
    /// The server lost leadership while the operation was in flight: whether it takes effect is unknown.
    case unknown(leader: NodeID?)
  }

  package init(client: ClientID, sequence: SequenceNumber, outcome: Outcome, role: Responder) {
    self.client = client
    self.sequence = sequence
    self.outcome = outcome
    self.role = role
  }
}

extension ReplicaReply.Outcome {
  /// The reply to a request for data that a sharded group does not own or has not received yet; nil if it has the data.
  init?(_ place: ShardLocation<State.Router>) {
    switch place {
    case .here: return nil
    case .moved(let router): self = .moved(router)
    case .awaited: self = .busy
    }
  }
}

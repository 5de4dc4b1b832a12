import Raft

/// How fresh a read must be.
package enum ReadConsistency: String, Hashable, Sendable, CaseIterable {
  /// Reflects every operation that ended before the read began (thesis, 6.4).
  case linearizable
  /// Reflects every operation that ended before the age that ``ReplicaSettings/boundedAge`` allows.
  case bounded
  /// Answers from the state of whichever server is asked.
  case local
}

/// A client's request to a server.
package struct ReplicaRequest<State: ReplicatedState>: Hashable, Sendable {
  /// Whose request it is.
  package var client: ClientID
  /// Its number; a retry repeats it.
  package var sequence: SequenceNumber
  /// What is asked.
  package var operation: State.Input
  /// How fresh a read must be; without meaning for writes.
  package var consistency: ReadConsistency

  /// Makes a request.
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

/// A server's answer to a client.
package struct ReplicaReply<State: ReplicatedState>: Hashable, Sendable {
  /// Whose request is answered.
  package var client: ClientID
  /// Which request is answered.
  package var sequence: SequenceNumber
  /// The answer.
  package var outcome: Outcome
  /// The part that the server played when it answered.
  package var role: Responder

  /// The answer to a request.
  package enum Outcome: Hashable, Sendable {
    /// The operation took effect once, and this is its result.
    case done(State.Output)
    /// The server does not lead and did nothing; ask the server named, when one is.
    case redirect(to: NodeID?)
    /// The server's group no longer has the key and did nothing; ask the group that has it by this routing.
    indirect case moved(State.Router)
    /// The server did nothing and will not now: try again later.
    case busy
    /// The server did nothing, since the request would queue for too long: try again after this time, not before.
    case overloaded(retryAfter: TimeSpan)
    /// The server did nothing now, since it no longer knows the session: whether an earlier attempt took effect is
    /// unknown. The client goes on with numbers above the one named.
    case sessionExpired(above: SequenceNumber)
    /// What a group answers to whoever moves its keys.
    indirect case sharded(State.ShardReply)
    /// The server lost leadership while the operation was in flight: whether it takes effect is unknown.
    case unknown(leader: NodeID?)
  }

  /// Makes a reply.
  package init(client: ClientID, sequence: SequenceNumber, outcome: Outcome, role: Responder) {
    self.client = client
    self.sequence = sequence
    self.outcome = outcome
    self.role = role
  }
}

extension ReplicaReply.Outcome {
  /// The reply to a request whose data a sharded group does not have, or not yet; nil when it does.
  init?(_ place: ShardPlace<State.Router>) {
    switch place {
    case .here: return nil
    case .moved(let router): self = .moved(router)
    case .awaited: self = .busy
    }
  }
}

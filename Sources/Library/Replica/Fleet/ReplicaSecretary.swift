import Raft

/// A secretary as a host runs it: the same inputs and effects as ``ReplicaServer``, without clients and without a disk.
package struct ReplicaSecretary<State: ReplicatedState>: Sendable {
  package internal(set) var node: SecretaryNode
  /// The effects for the host to execute; messages only.
  package var effects = ReplicaEffects<State>()
  /// When ``advance(to:)`` is to be called next.
  package private(set) var nextDeadline: Instant

  /// Starts a secretary; `contacts` are the members that it may ask for the leader.
  package init(id: NodeID, incarnation: Incarnation, settings: SecretarySettings, contacts: [NodeID], now: Instant) {
    node = SecretaryNode(id: id, incarnation: incarnation, settings: settings, contacts: contacts, now: now)
    nextDeadline = node.nextDeadline
  }

  #if Mutants
    /// Runs a mutant from now on.
    package mutating func play(_ mutant: Mutant) { node.play(mutant) }
  #endif

  package mutating func receive(_ envelope: Envelope, at now: Instant) { node.receive(envelope, at: now) }

  /// Tells the secretary that time has passed ``nextDeadline``.
  package mutating func advance(to now: Instant) { node.advance(to: now) }

  /// Replaces the members that the secretary may ask for the leader.
  package mutating func setContacts(_ nodes: [NodeID]) { node.setContacts(nodes) }

  /// Tells the secretary that the connection to a member broke.
  package mutating func connectionLost(to member: NodeID, at now: Instant) {
    node.connectionLost(to: member, at: now)
  }

  /// Drops the committed entries before `first`; observers that still need them must ask a member.
  package mutating func dropEntries(before first: LogIndex) { node.dropEntries(before: first) }

  package mutating func setEgressStatus(_ status: EgressStatus) { node.setEgressStatus(status) }

  /// Starts a graceful retirement.
  package mutating func retire(at now: Instant) { node.retire(at: now) }

  /// Rejects a client's request: a secretary has no state to serve it from.
  package mutating func receive(_ request: ReplicaRequest<State>, from address: ClientAddress) {
    effects.replies.append(
      RoutedReply<State>(
        to: address,
        reply: ReplicaReply<State>(
          client: request.client, sequence: request.sequence, outcome: .redirect(to: node.leader), role: .secretary)))
  }

  /// Ends a turn, and relays what has arrived.
  package mutating func endTurn(at now: Instant) {
    node.endTurn(at: now)
    if effects.messages.isEmpty {
      swap(&effects.messages, &node.messages)
    } else {
      effects.messages.append(contentsOf: node.messages)
      node.messages.removeAll(keepingCapacity: true)
    }
    nextDeadline = node.nextDeadline
  }
}

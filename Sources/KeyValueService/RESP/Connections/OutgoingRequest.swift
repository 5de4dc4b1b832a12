import RaftKeyValue

/// What a connection wants its host to do.
package struct OutgoingRequest: Hashable, Sendable {
  /// Identifies the request in its completion.
  package var ticket: RequestID
  package var action: Action

  /// The kinds of requests.
  package enum Action: Hashable, Sendable {
    /// Executes an operation, without a session: so never twice, if the first time may have had an effect.
    case execute(Operation, ReadConsistency)
    /// Answers a question about the node.
    case answer(HostRequest)
  }

  package init(ticket: RequestID, action: Action) {
    self.ticket = ticket
    self.action = action
  }
}

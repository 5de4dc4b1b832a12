import RaftKeyValue

/// What a connection wants its host to do.
package struct OutgoingRequest: Hashable, Sendable {
  /// Names the request when it is answered.
  package var ticket: RequestID
  /// What is to be done.
  package var action: Action

  /// What is to be done.
  package enum Action: Hashable, Sendable {
    /// Executes an operation, without a session: so never twice, if the first time may have had an effect.
    case execute(Operation, ReadConsistency)
    /// Answers a question about the node.
    case answer(HostQuestion)
  }

  /// Makes a request.
  package init(ticket: RequestID, action: Action) {
    self.ticket = ticket
    self.action = action
  }
}

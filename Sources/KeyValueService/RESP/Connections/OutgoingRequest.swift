import RaftKeyValue

/// A request from a connection to its host.
package struct OutgoingRequest: Hashable, Sendable {
  /// Identifies the request in its completion.
  package var ticket: RequestID
  package var action: Action

  /// The kinds of requests.
  package enum Action: Hashable, Sendable {
    /// Executes an operation without a session, so it must not be retried if it may have taken effect.
    case execute(Operation, ReadConsistency)
    /// Answers a query about the node.
    case answer(HostRequest)
  }

  package init(ticket: RequestID, action: Action) {
    self.ticket = ticket
    self.action = action
  }
}

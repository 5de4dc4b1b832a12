/// One entry of the replicated log as the key-value store sees it: an operation, and whose it is.
///
/// Sessions need no command of their own: the first command of a client opens its session (see ``Store``).
package struct Command: Hashable, Sendable {
  /// Whose command it is.
  package var client: ClientID
  /// Its number within the client's session; a retry repeats it.
  package var sequence: SequenceNumber
  /// What is to be done.
  package var operation: Operation

  /// Makes a command.
  package init(client: ClientID, sequence: SequenceNumber, operation: Operation) {
    self.client = client
    self.sequence = sequence
    self.operation = operation
  }
}

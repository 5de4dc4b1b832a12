/// The error replies to commands, worded as in Redis.
package enum ReplyError: Error, Hashable, Sendable {
  /// No command has the name.
  case unknownCommand(name: [UInt8], arguments: [[UInt8]])
  /// The command has no such subcommand.
  case unknownSubcommand(CommandName, [UInt8])
  /// The number of arguments is wrong.
  case wrongArgumentCount(CommandName, subcommand: StaticWord?)
  /// The combination of arguments is invalid.
  case syntax
  /// An argument or a value is not a 64-bit integer.
  case notAnInteger
  /// An increment would overflow a 64-bit integer.
  case overflow
  /// Negating a decrement's amount would overflow.
  case decrementOverflow
  /// There is only database 0.
  case databaseOutOfRange
  /// Only protocol versions 2 and 3 are supported.
  case unsupportedProtocol
  /// The protocol version of `HELLO` is not an integer.
  case protocolNotAnInteger
  /// There are no passwords.
  case noPassword
  /// There is no user but the default one.
  case wrongPassword
  /// An invalid argument of `HELLO`.
  case helloSyntax([UInt8])
  /// `EXEC` after a command that could not be queued.
  case transactionDiscarded
  /// `EXEC` or `DISCARD` without `MULTI`.
  case withoutMulti(CommandName)
  /// `MULTI` or `WATCH` after `MULTI`.
  case insideMulti(CommandName)
  /// A command that cannot be part of a transaction here.
  case notInTransactions(CommandName)
  /// The queued commands and the watched keys together exceed the bounds of a request.
  case transactionTooLarge
  /// An HTTP request, such as a web page may send to this port: the connection closes without a reply.
  case webRequest
  /// A connection's name contains spaces or special characters.
  case malformedClientName
  /// An option of `CLIENT SETINFO` that does not exist.
  case unknownClientInfo([UInt8])
  /// A consistency that does not exist.
  case unknownConsistency([UInt8])
  /// The key holds a value of another type.
  case wrongType
  /// A key or a value exceeds the store's limit.
  case tooLarge
  /// Another node serves the key; `slot` is the key's Redis Cluster hash slot.
  case moved(slot: Int, ClientEndpoint)
  /// No leader is known.
  case clusterDown
  /// The node was removed from the group.
  case removed
  /// The node does not accept writes.
  case readOnly
  /// The node, or the key's group, is overloaded or not ready: nothing was done, and the client may retry.
  case tryAgain
  /// The node is still starting.
  case loading
  /// Whether the command took effect, or will, is not known.
  case unknownOutcome
}

/// A hashable string literal, for use in errors.
package struct StaticWord: Hashable, Sendable {
  /// The word.
  package let text: StaticString

  /// Wraps a literal.
  package init(_ text: StaticString) { self.text = text }

  /// Two words are equal when their bytes are.
  package static func == (left: StaticWord, right: StaticWord) -> Bool {
    left.text.description == right.text.description
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(text.description) }
}
